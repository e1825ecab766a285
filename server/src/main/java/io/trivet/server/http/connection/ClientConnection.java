package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.flow.HeadMemory;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.flow.RequestMemory;
import io.trivet.server.flow.Transfers;
import io.trivet.server.transport.IoThreads;
import io.undertow.UndertowOptions;
import io.undertow.protocols.http2.Http2Channel;
import io.undertow.protocols.http2.Internals;
import io.undertow.server.AbstractServerConnection;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.undertow.server.protocol.http2.Http2ReceiveListener;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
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

    /** How long after a GOAWAY requests may still arrive that the client sent before it received the GOAWAY. */
    private static final Duration GOAWAY_GRACE = Duration.ofSeconds(1);

    private static final String HTTPS = "https";

    final SocketSource socket;
    final Http2Streams streams;
    final Transfers transfers;
    final HeadMemory head;

    /** The memory of the connection while it is idle. */
    final ConnectionMemory ownMemory;

    /** The memory of the records that TLS buffers, which is part of {@link Transfers#heldBytes}. */
    final ConnectionMemory recordMemory;

    private final Scheduler scheduler;
    private final StreamConnection channel;
    private final HttpOpenListener undertow;
    private final Duration bodyTimeout;
    private final ConnectionActivity activity;
    private volatile @Nullable Http2Start http2Start;
    private @Nullable Http2Source http2Source;
    private @Nullable Http2Sink http2Sink;
    private @Nullable Http2Requests http2;
    private @Nullable HeadSource headSource;
    private @Nullable MalformedRequests malformed;
    private volatile boolean isEncrypted;
    private volatile @Nullable String certificateName;
    private volatile boolean isClosing;
    private volatile boolean hasReceived;
    private volatile boolean isGrpc;
    private volatile boolean isSentAway;
    private volatile boolean isStopAnnounced;

    /** When the client was last known to be alive. */
    private long lastSeenAt;

    /** Whether the client was pinged since then, and when. */
    private boolean isPinged;

    private long pingedAt;
    private long checkedAt;

    /** Must be called before anything is read. */
    ClientConnection(
            Scheduler scheduler,
            StreamConnection channel,
            HttpOpenListener undertow,
            NodeMemory memory,
            Transfers.Timeouts timeouts) {
        this.scheduler = scheduler;
        this.channel = channel;
        this.undertow = undertow;
        this.bodyTimeout = timeouts.body();
        this.activity = new ConnectionActivity(scheduler);
        this.socket = SocketSource.of(channel);
        this.streams = new Http2Streams(activity);
        this.transfers = new Transfers(scheduler, memory, timeouts, new Link());
        this.ownMemory = new ConnectionMemory(memory.lasting());
        this.recordMemory = new ConnectionMemory(transfers.lasting());
        int maxHeadBytes = undertow.getUndertowOptions()
                .get(UndertowOptions.MAX_HEADER_SIZE, UndertowOptions.DEFAULT_MAX_HEADER_SIZE);
        this.head = new HeadMemory(transfers, maxHeadBytes, this::headStalled);
        this.lastSeenAt = scheduler.nanoTime();
        this.checkedAt = lastSeenAt;
    }

    private final class Link implements Transfers.Link {
        @Override
        public void execute(Runnable task) {
            try {
                channel.getIoThread().execute(task);
            } catch (RejectedExecutionException e) {
                LOG.debug("the node stops, and a connection was closed with its thread", e);
            }
        }

        @Override
        public void later(Duration time, Runnable task) {
            IoThreads.after(channel.getIoThread(), time, () -> TurnBudget.afterPoll(task));
        }

        @Override
        public void flush() {
            if (isSocketFull()) {
                channel.getSinkChannel().wakeupWrites();
            }
        }

        /**
         * The unread bytes may include the client's window updates. Those would change nothing while the socket is
         * full.
         */
        @Override
        public boolean isNodeBehind() {
            return socket.isBehind() && !isSocketFull();
        }
    }

    private boolean isSocketFull() {
        return channel.getSinkChannel().isWriteResumed();
    }

    /**
     * Must be called after the TLS handshake, before {@link #prepare}.
     *
     * @param name the common name of the client's certificate, null without one
     */
    void setEncrypted(@Nullable String name) {
        isEncrypted = true;
        certificateName = name;
    }

    /** The common name of the client certificate of a request; null if the client presented none. */
    public static @Nullable String certificateName(HttpServerExchange exchange) {
        return of(exchange).certificateName;
    }

    /**
     * Installs the conduits that add what Undertow lacks, between it and the socket or TLS. Must be called before
     * anything is read or written.
     *
     * @param isServed whether gRPC clients may use this node
     */
    void prepare(BooleanSupplier isServed) {
        ConduitStreamSinkChannel sink = channel.getSinkChannel();
        ConduitStreamSourceChannel source = channel.getSourceChannel();
        Http2Sink frames = new Http2Sink(sink.getConduit(), streams, this::endRequest);
        http2Sink = frames;
        sink.setConduit(frames);
        http2Start = new Http2Start(source.getConduit(), channel.getIoThread(), isServed, () -> {
            serveHttp2(channel, null).resumeReceives();
            if (!isServed.getAsBoolean()) { // it may have changed meanwhile
                sendAway();
            }
        });
        http2Source = new Http2Source(http2Start, socket.turn);
        source.setConduit(http2Source);
        malformed = MalformedRequests.install(channel);
        ReadEventFilter.add(channel, LazyReadSuspension::new);
        headSource = new HeadSource(channel, head);
        source.setConduit(headSource);
        ReadEventFilter.add(channel, next -> new DepartureMonitor(next, this));
    }

    private Http2Requests serveHttp2(StreamConnection connection, @Nullable ByteBuffer upgrade) {
        Http2Sink sink = Objects.requireNonNull(http2Sink);
        sink.begin();
        Objects.requireNonNull(http2Source).begin();
        Http2Requests requests = new Http2Requests(connection, undertow, this, sink, upgrade);
        requests.getReceiveSetter().set(listener());
        http2 = requests;
        return requests;
    }

    private Http2ReceiveListener listener() {
        int bufferBytes = undertow.getBufferPool().getBufferSize();
        return new Http2ReceiveListener(undertow.getRootHandler(), undertow.getUndertowOptions(), bufferBytes, null);
    }

    /** Switches to HTTP/2. The request that asked for the upgrade becomes the first stream. */
    void upgrade(StreamConnection connection, HttpServerExchange first, ByteBuffer settings) {
        streams.upgraded();
        Http2Requests requests = serveHttp2(connection, settings);
        Internals.handleUpgraded(listener(), first, requests);
        requests.resumeReceives();
    }

    /**
     * Handles a response that completed before its request. Undertow keeps reading the request, and discards it: some
     * clients look at the response only once they have sent everything. If the client does not finish in time, the
     * stream is reset (RFC 9113, 8.1).
     */
    private void endRequest(int stream) {
        // The timer must not keep a closed connection, whose streams and buffers are no longer counted.
        WeakReference<ClientConnection> self = new WeakReference<>(this);
        IoThreads.after(channel.getIoThread(), bodyTimeout, () -> {
            ClientConnection client = self.get();
            if (client != null) {
                client.reset(stream, Http2Channel.ERROR_NO_ERROR);
            }
        });
    }

    private void reset(int stream, int code) {
        Objects.requireNonNull(http2).sendRstStream(stream, code);
    }

    /** The connection of a request. */
    static ClientConnection of(HttpServerExchange exchange) {
        return exchange.getConnection() instanceof AbstractServerConnection http1
                ? ((DepartureMonitor) http1.getOriginalSourceConduit()).client
                : Objects.requireNonNull(Http2Requests.of(exchange)).client;
    }

    static boolean isHttp1(HttpServerExchange exchange) {
        return exchange.getConnection() instanceof AbstractServerConnection;
    }

    /** Records that the client has sent something over HTTP/2. */
    void frameReceived() {
        if (!hasReceived) {
            hasReceived = true;
        }
    }

    /** Must be called when a request has arrived, after {@link Flow#begin}. */
    public static void requestBegins(HttpServerExchange exchange) {
        if (isHttp1(exchange)) {
            ClientConnection client = of(exchange);
            client.activity.begins();
            if (client.isEncrypted) {
                exchange.setRequestScheme(
                        HTTPS); // Undertow does not know our TLS; over HTTP/2 the client names the scheme
            }
        }
    }

    /** Must be called when a request's head is complete. */
    void headEnds(RequestMemory request, boolean isLong) {
        head.handOver(request);
        if (isLong && headSource != null) {
            headSource.trimBuffers();
        }
    }

    private void headStalled() {
        if (http2 == null && headSource != null) {
            headSource.refuse();
        } else {
            IoUtils.safeClose(channel);
        }
    }

    /** Must be called when a request has completed. */
    public static void requestEnds(HttpServerExchange exchange) {
        if (isHttp1(exchange)) {
            ClientConnection client = of(exchange);
            client.activity.ends();
            exchange.setDispatchExecutor(exchange.getIoThread()); // or a pipelined request would begin on this thread
            if (client.malformed != null) {
                client.malformed.expectNext();
            }
        }
    }

    /**
     * Aborts an incomplete response: closes the connection over HTTP/1.1, and resets the stream over HTTP/2.
     *
     * @param response null if the response has not begun
     */
    public static void abortResponse(HttpServerExchange exchange, @Nullable StreamSinkChannel response) {
        if (isHttp1(exchange)) {
            IoUtils.safeClose(response);
            IoUtils.safeClose(exchange.getConnection());
        } else {
            of(exchange).reset(Http2Requests.stream(exchange), Http2Channel.ERROR_CANCEL);
        }
        exchange.endExchange();
    }

    /**
     * Closes the connection of a request if its socket is full: no reset would get through, and the queued data would
     * stay in memory.
     */
    public static void closeIfFull(HttpServerExchange exchange) {
        ClientConnection client = of(exchange);
        if (client.isSocketFull()) {
            client.abort();
        }
    }

    /** See {@link KeepAlive#start}. */
    void probe() {
        KeepAlive.start(channel);
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** See {@link ConnectionActivity#idleNanos}. */
    long idleNanos(long now) {
        return isClosing ? 0 : activity.idleNanos(now);
    }

    /**
     * Marks the client as a gRPC client. It keeps its connection for as long as it is alive, and closes it itself after
     * a GOAWAY.
     */
    void markGrpc() {
        if (!isGrpc) {
            isGrpc = true;
        }
    }

    /** Closes the connection on its thread, whatever is in progress. */
    CompletableFuture<Void> abort() {
        return CompletableFuture.runAsync(
                () -> IoUtils.safeClose(channel), task -> Threads.execute(channel.getIoThread(), task));
    }

    /** Refuses a request that has had no effect, with REFUSED_STREAM. */
    void refuse(HttpServerExchange exchange) {
        int stream = Http2Requests.stream(exchange);
        exchange.dispatch(SameThreadExecutor.INSTANCE, () -> reset(stream, Http2Channel.ERROR_REFUSED_STREAM));
    }

    /**
     * Refuses a request that is already dispatched but has had no effect, so that the client retries it at another
     * node.
     */
    void redirect(HttpServerExchange exchange) {
        sendAway();
        reset(Http2Requests.stream(exchange), Http2Channel.ERROR_REFUSED_STREAM);
        exchange.endExchange();
    }

    /**
     * Closes the connection if it has been idle for too long, or if an HTTP/2 client gives no sign of life: a live
     * client acknowledges a ping, whatever else it does. It has half of the timeout for that, which starts again if
     * this node itself was paused. Called by one thread.
     *
     * @param now the time from {@link Scheduler#nanoTime}
     */
    void checkLiveness(long now, Duration idleTimeout) {
        if (isClosing) {
            return;
        }
        Http2Sink frames = http2Sink != null && http2Sink.isHttp2() ? http2Sink : null;
        if (frames == null || hasReceived) {
            hasReceived = false;
            lastSeenAt = now;
            isPinged = false;
        }
        long timeout = idleTimeout.toNanos();
        if (now - checkedAt > timeout / 2) { // this node was paused, and may not have read the ack yet
            pingedAt = now;
        }
        checkedAt = now;
        boolean isSilent = isPinged && now - pingedAt > timeout / 2;
        if (idleNanos(now) > timeout && (isSilent || !isGrpc)) {
            closeIdle();
        } else if (frames != null && isSilent) {
            abort();
        } else if (frames != null && !isPinged && now - lastSeenAt > timeout / 2) {
            isPinged = true;
            pingedAt = now;
            frames.ping();
        }
    }

    /** Starts HTTP/2 if that was held back. Called once gRPC clients may use this node. */
    void beginHttp2() {
        Http2Start start = http2Start;
        if (start != null) {
            IoThreads.after(channel.getIoThread(), Duration.ZERO, start::beginIfDue);
        }
    }

    /**
     * Sends a GOAWAY to a client that speaks gRPC, or may do so, so that it makes no further calls on this connection.
     * Calls in flight continue, and the client closes the connection after them.
     */
    void sendAway() {
        if (mayBeGrpc() && !isSentAway && http2Sink != null) {
            isSentAway = true;
            goAway(http2Sink, Integer.MAX_VALUE);
        }
    }

    /** Whether the client speaks gRPC, or has sent no HTTP/2 request yet and so may be about to. */
    private boolean mayBeGrpc() {
        return isGrpc || (http2Sink != null && http2Sink.isHttp2() && streams.latest() == 0);
    }

    /** Whether the client, if it speaks gRPC, has received the GOAWAY. The first call sends it, followed by a ping. */
    boolean hasAcknowledgedStop() {
        if (!mayBeGrpc() || http2Sink == null || !channel.isOpen()) {
            return true;
        } else if (!isStopAnnounced) {
            isStopAnnounced = true;
            sendAway();
            http2Sink.ping();
        }
        return http2Sink.isPingAcknowledged();
    }

    /** Sends a gRPC client the GOAWAY that names the last stream that this node handles. */
    void sendFinalGoAway() {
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

    /** Closes the connection, on its I/O thread, unless a request arrives first. */
    void closeIdle() {
        isClosing = true;
        try {
            if (http2Sink != null && http2Sink.isHttp2()) {
                http2Sink.goAway(Integer.MAX_VALUE);
                IoThreads.after(channel.getIoThread(), GOAWAY_GRACE, this::closeHttp2);
            } else {
                channel.getIoThread().execute(this::closeHttp1);
            }
        } catch (IOException | RejectedExecutionException e) {
            LOG.debug("an idle connection is already closed", e);
            IoUtils.safeClose(channel);
        }
    }

    private void closeHttp1() {
        isClosing = false;
        if (activity.idleNanos(scheduler.nanoTime()) > 0) {
            IoUtils.safeClose(channel);
        }
    }

    private void closeHttp2() {
        isClosing = false;
        if (activity.idleNanos(scheduler.nanoTime()) > 0 && http2Sink != null) {
            goAway(http2Sink, streams.latest());
            IoUtils.safeClose(channel);
        }
    }
}
