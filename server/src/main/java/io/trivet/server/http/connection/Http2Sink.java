package io.trivet.server.http.connection;

import io.trivet.server.flow.FlowLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.StreamSinkConduit;

/**
 * The outgoing side of a connection. Inserts the HTTP/2 frames that Undertow does not send, and passes HTTP/1 through
 * unchanged. Thread-safe.
 */
final class Http2Sink extends AbstractStreamSinkConduit<StreamSinkConduit> {
    private static final Logger LOG = LoggerFactory.getLogger(Http2Sink.class);

    /** How many bytes a client may send at first, over all streams (RFC 9113, 6.9.2). */
    private static final int FIRST_WINDOW = 65_535;

    private final Http2Streams streams;
    private final IntConsumer respondedEarly;

    /** Frames that are written at the next boundary between Undertow's frames. */
    private final Queue<ByteBuffer> added = new ArrayDeque<>();

    private volatile boolean isHttp2;

    /** The header of the frame that Undertow is writing. */
    private final ByteBuffer header = ByteBuffer.allocate(Http2Frame.HEADER_BYTES);

    /** The frame that Undertow is writing, once its header is written; null before. */
    private @Nullable Http2Frame frame;

    /** The bytes of the current frame's payload that remain to be written. */
    private int payload;

    /** Whether a frame may be added: not before the first one, nor within the headers of a response. */
    private boolean isBetweenFrames;

    private int window = FIRST_WINDOW;

    private volatile long sentBytes;

    /** How many pings the client has not acknowledged yet. */
    private int pings;

    /** The last stream ID in the latest GOAWAY. */
    private int lastStreamId = Integer.MAX_VALUE;

    /** @param respondedEarly receives each stream whose response has completed before its request */
    Http2Sink(StreamSinkConduit next, Http2Streams streams, IntConsumer respondedEarly) {
        super(next);
        this.streams = streams;
        this.respondedEarly = respondedEarly;
    }

    boolean isHttp2() {
        return isHttp2;
    }

    /** How many bytes of HTTP/2 Undertow has sent. */
    long sentBytes() {
        return sentBytes;
    }

    /** Treats all further output as HTTP/2. */
    void begin() {
        isHttp2 = true;
    }

    /**
     * Reopens the connection's window for received DATA. Undertow would not do so for data that it leaves unread, so a
     * client that cancels uploads could eventually send nothing.
     */
    synchronized void received(Http2Frame data) throws IOException {
        window -= data.length();
        if (window < FlowLimits.CONNECTION_WINDOW_BYTES / 2) {
            add(Http2Frame.of(Http2Frame.WINDOW_UPDATE, 0, FlowLimits.CONNECTION_WINDOW_BYTES - window));
            window = FlowLimits.CONNECTION_WINDOW_BYTES;
        }
    }

    /**
     * Asks the client to open no more streams on this connection. A GOAWAY must not name a newer stream than the one
     * before (RFC 9113, 6.8): etcd's client in Go then fails all calls of the connection.
     *
     * @param latest the newest stream that is still served, unless an earlier GOAWAY has named an older one
     */
    synchronized void goAway(int latest) throws IOException {
        lastStreamId = Math.min(lastStreamId, latest);
        add(Http2Frame.of(Http2Frame.GOAWAY, 0, lastStreamId, Http2Frame.NO_ERROR));
    }

    synchronized void ping() {
        pings++;
        offer(Http2Frame.of(Http2Frame.PING, 0, 0, 0));
    }

    synchronized void pingAcknowledged() {
        pings--;
    }

    /** Whether the client has received all that was sent before the latest ping. */
    synchronized boolean isPingAcknowledged() {
        return pings <= 0;
    }

    /** Sends a short frame as soon as that is possible. */
    synchronized void add(ByteBuffer whole) throws IOException {
        added.add(whole);
        if (!writeAdded()) {
            next.resumeWrites(); // Undertow then flushes
        }
    }

    /** Like {@link #add}, for a frame that does not matter if the client has left. */
    void offer(ByteBuffer whole) {
        try {
            add(whole);
        } catch (IOException e) {
            LOG.debug("a client has left", e);
        }
    }

    /** Writes the inserted frames. Returns false if the socket is full, and Undertow has to wait. */
    private boolean writeAdded() throws IOException {
        while (isBetweenFrames && !added.isEmpty()) {
            ByteBuffer first = added.element();
            next.write(first);
            if (first.hasRemaining()) {
                return false;
            }
            added.remove();
        }
        return true;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        return isHttp2 ? (int) write(new ByteBuffer[] {from}, 0, 1) : next.write(from);
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        if (!isHttp2) {
            return next.write(from, offset, length);
        }
        synchronized (this) {
            if (!writeAdded()) {
                return 0;
            }
            ByteBuffer[] sent = new ByteBuffer[length];
            for (int i = 0; i < length; i++) {
                sent[i] = from[offset + i].duplicate();
            }
            long written = next.write(from, offset, length);
            sentBytes += written;
            for (int i = 0; i < length; i++) {
                follow(sent[i].limit(from[offset + i].position()));
            }
            writeAdded();
            return written;
        }
    }

    @Override
    public int writeFinal(ByteBuffer from) throws IOException {
        return isHttp2 ? write(from) : next.writeFinal(from);
    }

    @Override
    public long writeFinal(ByteBuffer[] from, int offset, int length) throws IOException {
        return isHttp2 ? write(from, offset, length) : next.writeFinal(from, offset, length);
    }

    @Override
    public boolean flush() throws IOException {
        if (!isHttp2) {
            return next.flush();
        }
        synchronized (this) {
            return writeAdded() && next.flush();
        }
    }

    private void follow(ByteBuffer sent) {
        while (sent.hasRemaining()) {
            if (frame == null) {
                isBetweenFrames = false;
                header.put(sent.get());
                if (header.hasRemaining()) {
                    continue;
                }
                frame = Http2Frame.at(header.clear(), 0);
                payload = frame.length();
            } else {
                int count = Math.min(payload, sent.remaining());
                sent.position(sent.position() + count);
                payload -= count;
            }
            if (payload == 0) {
                end(frame);
                frame = null;
            }
        }
    }

    private void end(Http2Frame whole) {
        isBetweenFrames = !whole.expectsContinuation();
        if (streams.sent(whole)) {
            respondedEarly.accept(whole.stream());
        }
    }
}
