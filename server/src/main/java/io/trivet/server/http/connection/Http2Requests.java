package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.flow.FlowLimits;
import io.undertow.connector.PooledByteBuffer;
import io.undertow.protocols.http2.AbstractHttp2StreamSourceChannel;
import io.undertow.protocols.http2.ConnectionErrorException;
import io.undertow.protocols.http2.Http2Channel;
import io.undertow.protocols.http2.Http2StreamSourceChannel;
import io.undertow.protocols.http2.Internals;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.framed.AbstractFramedStreamSourceChannel;
import io.undertow.server.protocol.framed.FrameHeaderData;
import io.undertow.server.protocol.http.HttpOpenListener;
import io.undertow.server.protocol.http2.Http2ServerConnection;
import io.undertow.util.HeaderMap;
import io.undertow.util.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.channels.StreamSourceChannel;

/**
 * Undertow's HTTP/2 on one connection, with these changes:
 *
 * <ul>
 *   <li>{@link Http2Streams} decides which frames Undertow handles.
 *   <li>A reset closes only its stream, and frees all that the stream held.
 *   <li>A header may span frames, as the path with a long key does.
 *   <li>Header compression stays correct after 2^31 entries. A GOAWAY before that would fail all open requests of Java 17's HttpClient.
 *   <li>The reader of a body decides when its flow-control window opens.
 *   <li>{@code :authority} is not checked for gRPC, whose clients put there what they were given to find the servers, such as {@code
 *       #initially=[10.0.0.1:8001;10.0.0.2:8001]}.
 *   <li>A call's message that has arrived with its headers is parsed before the call is handled, so that it needs no
 *       listener and no timer.
 * </ul>
 *
 * <p>Used by the I/O thread, except for resets.
 */
public final class Http2Requests extends Http2Channel {
    private static final String GRPC = "application/grpc";

    /** A frame that Undertow skips. */
    private record Ignored(long getFrameLength) implements FrameHeaderData {
        @Override
        public @Nullable AbstractFramedStreamSourceChannel<?, ?, ?> getExistingChannel() {
            return null;
        }
    }

    final ClientConnection client;

    private final Http2Streams streams;
    private final Http2Sink sink;
    private final BandwidthPings pings;

    /** The frame after the one that was parsed last, if its header has arrived. */
    private @Nullable Http2Frame following;

    /** The task that waits for the first frame; null if there is none. */
    private @Nullable Runnable whenBegun;

    /** How much has arrived of the frame, or the block of headers, that is being parsed. */
    private int unfinishedBytes;

    private boolean hasBegun;
    private boolean keepsWindow;
    private int waitingBodies;

    /** @param upgrade the settings of a client that has asked for HTTP/2 by an {@code Upgrade} header; otherwise null */
    Http2Requests(
            StreamConnection connection,
            HttpOpenListener undertow,
            ClientConnection client,
            Http2Sink sink,
            @Nullable ByteBuffer upgrade) {
        super(
                connection,
                null,
                undertow.getBufferPool(),
                null,
                false,
                upgrade != null,
                true,
                upgrade,
                undertow.getUndertowOptions());
        this.client = client;
        this.streams = client.streams;
        this.sink = sink;
        this.pings = new BandwidthPings(getIoThread(), sink);
        addCloseTask(closed -> client.head.release());
    }

    /** The connection of a request; null over HTTP/1. */
    public static @Nullable Http2Requests of(HttpServerExchange exchange) {
        return exchange.getConnection() instanceof Http2ServerConnection stream
                ? (Http2Requests) Internals.response(stream).getChannel()
                : null;
    }

    /** The number of a request's stream. */
    static int stream(HttpServerExchange exchange) {
        return Internals.response(exchange.getConnection()).getStreamId();
    }

    /** Runs a task once the client has sent its first frame. */
    void whenBegun(Runnable task) {
        whenBegun = task;
    }

    boolean hasBegun() {
        return hasBegun;
    }

    @Override
    public synchronized @Nullable AbstractHttp2StreamSourceChannel receive() throws IOException {
        AbstractHttp2StreamSourceChannel received = super.receive();
        if (received instanceof Http2StreamSourceChannel request) {
            Internals.rewindHeaderCount(this);
            HeaderMap headers = request.getHeaders();
            String type = headers.getFirst(Headers.CONTENT_TYPE);
            if (type != null && type.startsWith(GRPC)) {
                headers.remove(AUTHORITY);
                if (isFollowedByItsBody(request)) {
                    super.receive();
                }
            }
        }
        return received;
    }

    /**
     * Whether the next frame is the request's DATA. False with a Content-Length: Undertow would reset a request with a
     * wrong length before it is handled.
     */
    private boolean isFollowedByItsBody(Http2StreamSourceChannel request) {
        return following != null
                && following.type() == Http2Frame.DATA
                && following.stream() == request.getStreamId()
                && !request.getHeaders().contains(Headers.CONTENT_LENGTH)
                && request.isOpen();
    }

    @Override
    protected @Nullable FrameHeaderData parseFrame(ByteBuffer received) throws IOException {
        client.frameReceived();
        following = null;
        int start = received.position();
        FrameHeaderData parsed = super.parseFrame(received);
        while (parsed == null && Internals.passSplitHeader(this) && received.hasRemaining()) {
            parsed = super.parseFrame(received);
        }
        unfinishedBytes += received.position() - start;
        // If a read ends between two frames of a block, Undertow would treat the headers so far as complete.
        if (parsed == null || Internals.expectsContinuation(parsed)) {
            if (!client.head.arrived(unfinishedBytes)) { // it cannot wait, as all other streams would wait too
                throw new ConnectionErrorException(ERROR_ENHANCE_YOUR_CALM);
            }
            return null;
        } else if (FlowLimits.headBytes(unfinishedBytes) > 0) {
            Internals.trimHeaderBuffer(this);
        }
        unfinishedBytes = 0;
        client.head.release();
        if (parsed.getFrameLength() == 0 && received.remaining() >= Http2Frame.HEADER_BYTES) {
            following = Http2Frame.at(received, received.position()); // only DATA leaves its payload unparsed
        }
        client.socket.turn.spend(FlowLimits.FRAME_COST);
        begin();
        return isForUndertow(Internals.header(parsed, Http2Frame::new), parsed)
                ? parsed
                : new Ignored(parsed.getFrameLength());
    }

    private void begin() {
        Runnable task = whenBegun;
        whenBegun = null; // or its request would stay in memory as long as the connection
        hasBegun = true;
        if (task != null) {
            task.run();
        }
    }

    private boolean isForUndertow(Http2Frame frame, FrameHeaderData parsed) throws IOException {
        if (frame.isPingAck()) {
            sink.pingAcknowledged();
            return false;
        } else if (frame.type() == Http2Frame.PING) {
            return !pings.intercepts(ByteBuffer.wrap(Internals.ping(parsed)).getLong());
        } else if (frame.type() == Http2Frame.DATA) {
            sink.received(frame);
        }
        return switch (streams.received(frame)) {
            case HANDLE -> true;
            case IGNORE -> false;
            case STREAM_CLOSED -> {
                streams.reset(frame.stream());
                sendReset(frame.stream(), ERROR_STREAM_CLOSED);
                yield false;
            }
            case STREAM_REUSED -> throw new ConnectionErrorException(ERROR_STREAM_CLOSED);
            case PROTOCOL_ERROR -> throw new ConnectionErrorException(ERROR_PROTOCOL_ERROR);
        };
    }

    @Override
    protected @Nullable AbstractHttp2StreamSourceChannel createChannel(FrameHeaderData parsed, PooledByteBuffer payload)
            throws IOException {
        if (parsed instanceof Ignored) {
            return null;
        }
        Http2Frame frame = Internals.header(parsed, Http2Frame::new);
        if (frame.type() == Http2Frame.DATA) { // its stream was reset since it was parsed
            return null;
        }
        AbstractHttp2StreamSourceChannel created = super.createChannel(parsed, payload);
        if (frame.type() == Http2Frame.RST_STREAM) {
            releaseStream(frame.stream());
        } else if (frame.type() == Http2Frame.SETTINGS) {
            recalculateHeldFrames(); // Undertow does not notice that new settings may have opened windows
        }
        return created;
    }

    /**
     * Resets a stream, once. Undertow resets an aborted stream as if it were cancelled. gRPC clients treat that as
     * their own cancellation, and etcd's client would close all its watches permanently. So an abort must go out as
     * INTERNAL_ERROR, or as NO_ERROR if the response is complete.
     */
    @Override
    public void sendRstStream(int stream, int code) {
        boolean isAbort = code == ERROR_CANCEL || code == ERROR_STREAM_CLOSED;
        int corrected = !isAbort ? code : streams.isResponseOpen(stream) ? ERROR_INTERNAL_ERROR : ERROR_NO_ERROR;
        if (streams.reset(stream) || code == ERROR_PROTOCOL_ERROR) {
            sendReset(stream, corrected);
        }
    }

    private void sendReset(int stream, int code) {
        super.sendRstStream(stream, code);
        releaseStream(stream);
    }

    /**
     * Frees the frames held for a stream that was reset. A frame that is queued for the socket must stay: Undertow
     * closes its stream once it is sent, and closing that earlier closes the connection.
     */
    private void releaseStream(int stream) {
        Threads.execute(getIoThread(), () -> {
            Internals.removeHeldFrames(this, stream).forEach(IoUtils::safeClose);
            Internals.clearResets(this);
        });
    }

    /**
     * Undertow reopens the window of a stream when half of this size is read, which must also work while windows are
     * narrow.
     */
    @Override
    public int getInitialReceiveWindowSize() {
        return FlowLimits.NARROW_WINDOW_BYTES;
    }

    /** {@link Http2Sink} opens the connection's window. */
    @Override
    public void sendUpdateWindowSize(int stream, int bytes) throws IOException {
        if (stream != 0 && !keepsWindow) {
            super.sendUpdateWindowSize(stream, bytes);
        }
    }

    /** Reads a body without opening its window. Data in flight must be read, or it would block the other streams. */
    public int readWithinWindow(StreamSourceChannel body, ByteBuffer into) throws IOException {
        keepsWindow = true;
        try {
            return body.read(into);
        } finally {
            keepsWindow = false;
        }
    }

    /** Lets the client of a request send more of its body. */
    public void openWindow(HttpServerExchange exchange, int bytes) {
        try {
            if (isOpen() && streams.isResponseOpen(stream(exchange))) {
                super.sendUpdateWindowSize(stream(exchange), bytes);
            }
        } catch (IOException e) {
            IoUtils.safeClose(this);
        }
    }

    /**
     * Counts the bodies that wait for memory. While there are any, all windows are narrow, or each further body would
     * bring a full window of data.
     */
    public void countWaitingBodies(int change) {
        boolean wasNarrow = waitingBodies > 0;
        waitingBodies += change;
        try {
            if (wasNarrow != waitingBodies > 0 && isOpen()) {
                sink.add(Http2Frame.initialWindow(
                        wasNarrow ? FlowLimits.STREAM_WINDOW_BYTES : FlowLimits.NARROW_WINDOW_BYTES));
            }
        } catch (IOException e) {
            IoUtils.safeClose(this);
        }
    }
}
