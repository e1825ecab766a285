package io.trivet.server.http.connection;

import io.trivet.server.transport.IoThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioIoThread;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Holds back the preface of an HTTP/2 connection until this node is ready to serve it. gRPC clients send no call before
 * they have the server's settings, and use their other connections meanwhile, so to them a node that cannot serve
 * appears absent. A client that sends a request without waiting, as curl does, is served at once. Passes HTTP/1 through
 * unchanged. Used by the I/O thread only.
 */
final class Http2Start extends AbstractStreamSourceConduit<StreamSourceConduit> {
    static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    /** The buffer size: more than the settings, window updates and pings that a client sends while it waits. */
    private static final int MAX_BYTES = 1024;

    private final XnioIoThread thread;
    private final BooleanSupplier isServed;
    private final Runnable begin;

    private boolean isFirst = true;

    /** The preface and what has arrived after it; null over HTTP/1, and once Undertow has read it. */
    private @Nullable ByteBuffer held;

    private boolean hasBegun;

    /**
     * @param isServed whether gRPC clients may use this node
     * @param begin starts Undertow's HTTP/2 on this connection
     */
    Http2Start(StreamSourceConduit next, XnioIoThread thread, BooleanSupplier isServed, Runnable begin) {
        super(next);
        this.thread = thread;
        this.isServed = isServed;
        this.begin = begin;
    }

    /**
     * Starts HTTP/2 if the node is ready or a request has arrived. Must not be called during a read of the connection.
     */
    void beginIfDue() {
        if (held != null && !hasBegun && isDue(held)) {
            hasBegun = true;
            held.flip();
            begin.run();
        }
    }

    private boolean isDue(ByteBuffer bytes) {
        return isServed.getAsBoolean() || hasRequest(bytes);
    }

    @Override
    public void resumeReads() {
        if (hasBegun && held != null) {
            next.wakeupReads();
        } else {
            next.resumeReads();
        }
    }

    /** Undertow reads the heads of requests, and HTTP/2, only through this method. */
    @Override
    public int read(ByteBuffer into) throws IOException {
        ByteBuffer bytes = held;
        if (bytes == null) {
            int start = into.position();
            int count = next.read(into);
            if (isFirst && count > 0) {
                isFirst = false;
                return hold(into, start) ? 0 : count;
            }
            return count;
        }
        return hasBegun ? passOn(bytes, into) : holdMore(bytes);
    }

    /**
     * Holds back the first bytes if they begin with the preface, and returns whether it did. A client sends the preface
     * in one piece, so the first read decides.
     */
    private boolean hold(ByteBuffer read, int start) {
        ByteBuffer first = read.duplicate().flip().position(start);
        if (first.remaining() < PREFACE.length
                || !first.slice().limit(PREFACE.length).equals(ByteBuffer.wrap(PREFACE))) {
            return false;
        }
        held = ByteBuffer.allocate(Math.max(MAX_BYTES, first.remaining())).put(first);
        read.position(start);
        IoThreads.after(thread, Duration.ZERO, this::beginIfDue);
        return true;
    }

    private int holdMore(ByteBuffer bytes) throws IOException {
        if (isDue(bytes)) {
            return 0; // HTTP/2 is about to start
        } else if (!bytes.hasRemaining()) {
            throw new IOException("a client has sent too much before it had the settings of HTTP/2");
        }
        int count = next.read(bytes);
        IoThreads.after(thread, Duration.ZERO, this::beginIfDue);
        return Math.min(count, 0);
    }

    private int passOn(ByteBuffer bytes, ByteBuffer into) {
        int count = Math.min(bytes.remaining(), into.remaining());
        into.put(bytes.slice().limit(count));
        bytes.position(bytes.position() + count);
        if (!bytes.hasRemaining()) {
            held = null;
        }
        if (next.isReadResumed()) {
            next.wakeupReads(); // this event did not reach TLS, which may have buffered more
        }
        return count;
    }

    private static boolean hasRequest(ByteBuffer bytes) {
        int at = PREFACE.length;
        while (at + Http2Frame.HEADER_BYTES <= bytes.position()) {
            Http2Frame frame = Http2Frame.at(bytes, at);
            if (frame.type() == Http2Frame.HEADERS) {
                return true;
            }
            at += Http2Frame.HEADER_BYTES + frame.length();
        }
        return false;
    }
}
