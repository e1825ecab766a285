package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.transport.IoThreads;
import io.undertow.protocols.http2.Http2StreamSinkChannel;
import io.undertow.server.AbstractServerConnection;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.AttachmentKey;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.channels.StreamSinkChannel;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.ConduitStreamSourceChannel;

/** A client's connection, whatever protocol it speaks. */
public final class ClientConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

    private static final AttachmentKey<ClientConnection> KEY = AttachmentKey.create(ClientConnection.class);

    /** How long requests may still come that a client sent before it heard that the connection ends. */
    private static final Duration FAREWELL = Duration.ofSeconds(1);

    private static final String HTTPS = "https";

    private final Scheduler scheduler;
    private final StreamConnection channel;
    private final Duration bodyTimeout;
    private final Activity activity;
    private final Http2Streams streams;
    private volatile @Nullable Http2Start http2Start;
    private @Nullable Http2Source http2Source;
    private @Nullable Http2Sink http2Sink;
    private @Nullable MalformedRequests malformed;
    private volatile boolean isEncrypted;
    private volatile @Nullable String certificateName;
    private volatile boolean isEnding;
    private volatile boolean isCutOff;
    private volatile boolean isGrpc;
    private volatile boolean isSentAway;
    private volatile boolean isAskedWhetherItKnows;

    /** When the client was last known to be there. */
    private long heardAt;

    /** Whether it was asked since, and when. */
    private boolean isAsked;

    private long askedAt;
    private long checkedAt;

    /** @param bodyTimeout how long a client may go on with a body after the answer */
    ClientConnection(Scheduler scheduler, StreamConnection channel, Duration bodyTimeout) {
        this.scheduler = scheduler;
        this.channel = channel;
        this.bodyTimeout = bodyTimeout;
        this.activity = new Activity(scheduler);
        this.streams = new Http2Streams(scheduler, activity);
        this.heardAt = scheduler.nanoTime();
        this.checkedAt = heardAt;
    }

    /**
     * Must be called when TLS is agreed on, before {@link #prepare}.
     *
     * @param name the common name of the client's certificate, null without one
     */
    void setEncrypted(@Nullable String name) {
        isEncrypted = true;
        certificateName = name;
    }

    @Nullable String certificateName() {
        return certificateName;
    }

    /**
     * Adds what Undertow lacks, between it and the socket or TLS. Must be called before anything is read or written.
     *
     * @param isServed whether clients of gRPC may use this node
     * @param http2 has Undertow read HTTP/2 from the connection
     */
    void prepare(BooleanSupplier isServed, Consumer<StreamConnection> http2) {
        ConduitStreamSinkChannel sink = channel.getSinkChannel();
        ConduitStreamSourceChannel source = channel.getSourceChannel();
        Http2Sink frames = new Http2Sink(sink.getConduit(), streams, this::endRequest);
        http2Sink = frames;
        sink.setConduit(frames);
        http2Start = new Http2Start(source.getConduit(), channel.getIoThread(), isServed, () -> {
            http2.accept(channel);
            if (!isServed.getAsBoolean()) { // it may have changed meanwhile
                sendAway();
            }
        });
        http2Source = new Http2Source(http2Start, frames, streams, new BandwidthPings(channel.getIoThread(), frames));
        source.setConduit(http2Source);
        malformed = MalformedRequests.answerOn(channel);
        ReadEventFilter.add(channel, LazyReadSuspension::new);
        ReadEventFilter.add(channel, next -> new DepartureMonitor(next, this));
    }

    /**
     * Undertow goes on to read the request, and drops it: some clients take note of the answer only once they have sent all. A client that is
     * not done in time is told to stop (RFC 9113, 8.1), and Undertow too, after all that has come.
     */
    private void endRequest(int stream) {
        IoThreads.after(channel.getIoThread(), bodyTimeout, () -> reset(stream, Http2Frame.NO_ERROR));
    }

    /** Ends a stream for the client, and for Undertow after all that has come of it. */
    private void reset(int stream, int code) {
        if (http2Source == null || http2Sink == null || !streams.close(stream)) {
            return;
        }
        ByteBuffer reset = Http2Frame.of(Http2Frame.RST_STREAM, stream, code);
        try {
            http2Source.add(reset.duplicate());
            http2Sink.add(reset);
            channel.getSourceChannel().wakeupReads();
        } catch (IOException e) {
            LOG.debug("a client has left in the middle of a request", e);
        }
    }

    /** The connection of a request over HTTP/1; null over HTTP/2. */
    private static @Nullable ClientConnection of(HttpServerExchange exchange) {
        return exchange.getConnection() instanceof AbstractServerConnection http1
                        && http1.getOriginalSourceConduit() instanceof DepartureMonitor source
                ? source.client
                : null;
    }

    /** Both ends of a connection, which no other open connection has: clients use a port for several connections. */
    record Ends(SocketAddress client, SocketAddress node) {}

    /** The connection of a request; null if it has ended. */
    static @Nullable ClientConnection of(HttpServerExchange exchange, Map<Ends, ClientConnection> open) {
        ClientConnection http1 = of(exchange);
        return http1 == null ? ofHttp2(exchange, open) : http1;
    }

    /** The connection of a request over HTTP/2; null if it has ended. */
    static @Nullable ClientConnection ofHttp2(HttpServerExchange exchange, Map<Ends, ClientConnection> open) {
        ServerConnection connection = exchange.getConnection();
        ClientConnection known = connection.getAttachment(KEY);
        if (known == null) {
            known = open.get(new Ends(connection.getPeerAddress(), connection.getLocalAddress()));
            if (known != null) {
                connection.putAttachment(KEY, known);
            }
        }
        return known;
    }

    /** Must be called when a request has come. */
    public static void requestBegins(HttpServerExchange exchange) {
        ClientConnection client = of(exchange);
        if (client != null) {
            client.activity.begins();
            if (client.isEncrypted) {
                exchange.setRequestScheme(
                        HTTPS); // Undertow does not know our TLS; over HTTP/2 the client names the scheme
            }
        }
    }

    /** Must be called when a request is answered. */
    public static void requestEnds(HttpServerExchange exchange) {
        ClientConnection client = of(exchange);
        if (client != null) {
            client.activity.ends();
            if (client.malformed != null) {
                client.malformed.expectNext();
            }
        }
    }

    /**
     * Ends an answer that is not whole: closes the connection over HTTP/1.1, and resets the stream over HTTP/2. The channel must be closed first: an
     * HTTP/2 stream that waits for the client's window would otherwise end normally, as if it were complete.
     */
    public static void cutOff(HttpServerExchange exchange, @Nullable StreamSinkChannel channel) {
        IoUtils.safeClose(channel);
        IoUtils.safeClose(exchange.getConnection());
        exchange.endExchange();
    }

    /**
     * Must be called before a request is answered that asks for HTTP/2, with which the client then goes on if the answer agrees.
     *
     * @return what the client sends, which tells when it has done so; null if the request has come over HTTP/2
     */
    static @Nullable Http2Source awaitHttp2(HttpServerExchange exchange) {
        ClientConnection client = of(exchange);
        if (client == null || client.http2Source == null || client.http2Sink == null) {
            return null;
        }
        client.http2Source.awaitPreface();
        client.http2Sink.beginAfterAnswer();
        return client.http2Source;
    }

    /** As {@link KeepAlive#start}. */
    void probe() {
        KeepAlive.start(channel);
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** As {@link Activity#idleNanos}. */
    long idleNanos(long now) {
        return isEnding ? 0 : activity.idleNanos(now);
    }

    /** The client keeps its connection for as long as it lives, and closes it itself when it is asked to go. */
    void speaksGrpc() {
        if (!isGrpc) {
            isGrpc = true;
        }
    }

    /** How many requests over HTTP/2 are not answered to their end. */
    int unanswered() {
        return streams.unanswered();
    }

    /** Has a WebSocket, or the HTTP/2 connection of a request, write as much as its socket takes now. */
    public static void tryWrite(HttpServerExchange exchange) {
        ClientConnection http1 = of(exchange);
        ClientConnection client =
                http1 != null ? http1 : exchange.getConnection().getAttachment(KEY);
        if (client != null && client.channel.getSinkChannel().isWriteResumed()) {
            client.channel.getSinkChannel().wakeupWrites();
        }
    }

    /**
     * Stops opening the flow-control window of a request's body. What is under way must still be read, or it would hold up the other streams.
     *
     * @return lets the client send so many more bytes, and must be called; null if the connection did not begin with HTTP/2
     */
    public static @Nullable IntConsumer pauseRequest(HttpServerExchange exchange) {
        return !(exchange.getConnection() instanceof HttpServerConnection)
                        && response(exchange).getChannel() instanceof Http2Requests requests
                ? requests.pause(stream(exchange))
                : null;
    }

    /** Whether a request is a stream of HTTP/2 on which nothing may be sent any more. */
    public static boolean isStreamClosed(HttpServerExchange exchange) {
        ClientConnection client = exchange.getConnection() instanceof HttpServerConnection
                ? null
                : exchange.getConnection().getAttachment(KEY);
        return client != null && !client.streams.isUnanswered(stream(exchange));
    }

    /** Whether a request is a stream of HTTP/2 whose own flow-control window is used up. */
    public static boolean isWindowClosed(HttpServerExchange exchange) {
        return !(exchange.getConnection() instanceof HttpServerConnection)
                && (int) field(Http2StreamSinkChannel.class, "flowControlWindow", response(exchange)) <= 0;
    }

    /** How many requests over HTTP/2 were cancelled of late; 0 once the connection ends. */
    int resets(long now) {
        return isCutOff || !channel.isOpen() ? 0 : streams.resets(now);
    }

    /** Closes the connection because too many requests were cancelled on it. */
    void endForResets(long now) {
        LOG.warn(
                "the connection of {} was closed: {} requests were cancelled on it within two minutes",
                channel.getPeerAddress(),
                resets(now));
        cutOff();
    }

    private void cutOff() {
        isCutOff = true;
        Threads.execute(channel.getIoThread(), () -> IoUtils.safeClose(channel));
    }

    /** Ends a request of which nothing was done, and says so. */
    void refuse(HttpServerExchange exchange) {
        int stream = stream(exchange);
        exchange.dispatch(SameThreadExecutor.INSTANCE, () -> reset(stream, Http2Frame.REFUSED_STREAM));
    }

    /** The same for a request that has been handled, and the client is to make it at another node. */
    void sendOn(HttpServerExchange exchange) {
        sendAway();
        streams.refuse(stream(exchange));
        cutOff(exchange, exchange.getResponseChannel());
    }

    /** Undertow hides on which stream a request has come. */
    private static int stream(HttpServerExchange exchange) {
        return response(exchange).getStreamId();
    }

    private static Http2StreamSinkChannel response(HttpServerExchange exchange) {
        ServerConnection connection = exchange.getConnection();
        return (Http2StreamSinkChannel) field(connection.getClass(), "responseChannel", connection);
    }

    private static Object field(Class<?> type, String name, Object of) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Undertow has no such field", e);
        }
    }

    /**
     * Closes the connection if nothing was asked for too long, or if a client of HTTP/2 gives no sign of life: it answers a ping, whatever else it
     * does. It has half of the time for that, also after this node itself stood still. Called by one thread.
     *
     * @param now by {@link Scheduler#nanoTime}
     */
    void checkPresence(long now, Duration idleTimeout) {
        if (isEnding) {
            return;
        }
        Http2Sink http2 = http2Sink != null && http2Sink.isHttp2() ? http2Sink : null;
        if (http2 == null || (http2Source != null && http2Source.wasHeard())) {
            heardAt = now;
            isAsked = false;
        }
        long timeout = idleTimeout.toNanos();
        if (now - checkedAt > timeout / 2) { // this node stood still, and may not have read the answer yet
            askedAt = now;
        }
        checkedAt = now;
        boolean isSilent = isAsked && now - askedAt > timeout / 2;
        if (idleNanos(now) > timeout && (isSilent || !isGrpc)) {
            closeIdle();
        } else if (http2 != null && isSilent) {
            cutOff();
        } else if (http2 != null && !isAsked && now - heardAt > timeout / 2) {
            isAsked = true;
            askedAt = now;
            ping(http2);
        }
    }

    private static void ping(Http2Sink client) {
        try {
            client.ping();
        } catch (IOException e) {
            LOG.debug("a client has left", e);
        }
    }

    /** Clients of gRPC may use this node now: the connection begins if that was held back. */
    void beginHttp2() {
        Http2Start start = http2Start;
        if (start != null) {
            IoThreads.after(channel.getIoThread(), Duration.ZERO, start::beginIfDue);
        }
    }

    /**
     * Asks a client that speaks gRPC, or may do so, to make no further calls on this connection. Those that are under way go on, and the client
     * closes the connection behind them.
     */
    void sendAway() {
        if (mayBeGrpc() && !isSentAway && http2Sink != null) {
            isSentAway = true;
            goAway(http2Sink, Integer.MAX_VALUE);
        }
    }

    /** A client that has asked nothing yet may be about to. */
    private boolean mayBeGrpc() {
        return isGrpc || (http2Sink != null && http2Sink.isHttp2() && streams.latest() == 0);
    }

    /** Whether the client knows that it is to make no further calls here, if it speaks gRPC. The first call tells it. */
    boolean knowsOfStop() {
        if (!mayBeGrpc() || http2Sink == null || !channel.isOpen()) {
            return true;
        } else if (!isAskedWhetherItKnows) {
            isAskedWhetherItKnows = true;
            sendAway();
            ping(http2Sink);
        }
        return http2Sink.isPingAnswered();
    }

    /** Tells a client that speaks gRPC that this node handles nothing more of it. */
    void bidFarewell() {
        if (isGrpc && http2Sink != null) {
            goAway(http2Sink, streams.latest());
        }
    }

    private static void goAway(Http2Sink client, int latest) {
        try {
            client.goAway(latest);
        } catch (IOException e) {
            LOG.debug("a client has left", e);
        }
    }

    /** Closes the connection, on its I/O thread, unless a request comes before. */
    void closeIdle() {
        isEnding = true;
        try {
            if (http2Sink != null && http2Sink.isHttp2()) {
                http2Sink.goAway(Integer.MAX_VALUE);
                IoThreads.after(channel.getIoThread(), FAREWELL, this::closeHttp2);
            } else {
                channel.getIoThread().execute(this::closeHttp1);
            }
        } catch (IOException | RejectedExecutionException e) {
            LOG.debug("an idle connection has ended already", e);
            IoUtils.safeClose(channel);
        }
    }

    private void closeHttp1() {
        isEnding = false;
        if (activity.idleNanos(scheduler.nanoTime()) > 0) {
            IoUtils.safeClose(channel);
        }
    }

    private void closeHttp2() {
        isEnding = false;
        if (activity.idleNanos(scheduler.nanoTime()) > 0 && http2Sink != null) {
            goAway(http2Sink, streams.latest());
            IoUtils.safeClose(channel);
        }
    }
}
