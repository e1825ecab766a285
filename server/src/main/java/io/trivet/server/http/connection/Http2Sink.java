package io.trivet.server.http.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.StreamSinkConduit;

/** What is sent to a client, with the HTTP/2 frames that Undertow does not send. Passes HTTP/1 on as it is. Thread-safe. */
final class Http2Sink extends AbstractStreamSinkConduit<StreamSinkConduit> {
    /** How many bytes a client may send at first, over all streams (RFC 9113, 6.9.2). */
    private static final int FIRST_WINDOW = 65_535;

    /**
     * How many it may send after that. Undertow does not open the window again for what it leaves unread of a request, so a client that
     * cancels uploads could send nothing in the end. Each stream has a window of its own.
     */
    private static final int WINDOW = 16 << 20;

    private static final String SWITCHED = "HTTP/1.1 101 ";

    /** The size of a whole {@link Http2Frame#RST_STREAM}, and how it begins. */
    private static final int RESET_BYTES = Http2Frame.HEADER_BYTES + Integer.BYTES;

    private static final int RESET = (Integer.BYTES << 8) | Http2Frame.RST_STREAM;

    /** Undertow writes each frame from so many buffers, the first of which begins with the frame's header. */
    private static final int BUFFERS_PER_FRAME = 3;

    private final Http2Streams streams;
    private final IntConsumer answeredEarly;

    /** Frames that are written as soon as one of Undertow's has ended. */
    private final Queue<ByteBuffer> added = new ArrayDeque<>();

    private volatile boolean isHttp2;

    /** Whether the client has asked for HTTP/2 by an {@code Upgrade} header; the answer decides. */
    private boolean isAsked;

    private boolean isGranted;

    /** The header of the frame that Undertow is writing. */
    private final ByteBuffer header = ByteBuffer.allocate(Http2Frame.HEADER_BYTES);

    /** That frame, once its header is written; null before. */
    private @Nullable Http2Frame frame;

    /** What is still to be written of its payload. */
    private int payload;

    /** Its latest bytes, which are the whole of a window update. */
    private int number;

    /** Whether a frame may be added: not before the first one, nor within the headers of an answer. */
    private boolean isBetweenFrames;

    private int window = FIRST_WINDOW;

    private volatile long sentBytes;

    /** How many pings the client has not answered yet. */
    private int pings;

    /** The stream that the latest GOAWAY has named. */
    private int farewell = Integer.MAX_VALUE;

    /** @param answeredEarly receives each stream whose answer has ended before the request */
    Http2Sink(StreamSinkConduit next, Http2Streams streams, IntConsumer answeredEarly) {
        super(next);
        this.streams = streams;
        this.answeredEarly = answeredEarly;
    }

    boolean isHttp2() {
        return isHttp2;
    }

    /** How many bytes of HTTP/2 Undertow has sent. */
    long sentBytes() {
        return sentBytes;
    }

    /** From now on all that is written is HTTP/2. */
    void begin() {
        isHttp2 = true;
    }

    /** The same once the next answer, which says so, is written. */
    void beginAfterAnswer() {
        isAsked = true;
    }

    private int writeHttp1(ByteBuffer from) throws IOException {
        if (!isAsked) {
            return next.write(from);
        }
        isGranted |=
                StandardCharsets.US_ASCII.decode(from.duplicate()).toString().startsWith(SWITCHED);
        int written = next.write(from);
        if (!from.hasRemaining()) {
            isAsked = false;
            if (isGranted) {
                streams.upgraded();
                begin();
            }
        }
        return written;
    }

    /** Takes note of what the client has sent, and lets it send more. */
    synchronized void received(Http2Frame data) throws IOException {
        window -= data.length();
        if (window < WINDOW / 2) {
            add(Http2Frame.of(Http2Frame.WINDOW_UPDATE, 0, WINDOW - window));
            window = WINDOW;
        }
    }

    /**
     * Tells the client to ask no more on this connection. A GOAWAY must not name a newer stream than the one before (RFC 9113, 6.8): etcd's
     * client in Go then fails all calls of the connection.
     *
     * @param latest the newest stream that is still answered, unless an earlier GOAWAY has named an older one
     */
    synchronized void goAway(int latest) throws IOException {
        farewell = Math.min(farewell, latest);
        add(Http2Frame.of(Http2Frame.GOAWAY, 0, farewell, Http2Frame.NO_ERROR));
    }

    /** Asks the client for a sign of life. */
    synchronized void ping() throws IOException {
        pings++;
        add(Http2Frame.of(Http2Frame.PING, 0, 0, 0));
    }

    synchronized void pingAnswered() {
        pings--;
    }

    /** Whether the client has received all that was sent before the latest ping. */
    synchronized boolean isPingAnswered() {
        return pings <= 0;
    }

    /**
     * Undertow resets what was cut off as if it were cancelled. Clients of gRPC take that for their own wish: etcd's would end all its watches
     * for good. Only the error code may change, and only in a reset of which no byte is written yet. That needs the whole reset in the first of
     * its frame's {@link #BUFFERS_PER_FRAME} buffers: the others hold payload, which may look like a reset and must stay as it is.
     */
    private void correctResets(ByteBuffer[] from, int offset, int length) {
        for (int i = offset; i < offset + length; i += BUFFERS_PER_FRAME) {
            ByteBuffer frame = from[i];
            if (frame.position() == 0 && frame.limit() == RESET_BYTES && frame.getInt(0) == RESET) {
                int code = frame.getInt(Http2Frame.HEADER_BYTES);
                if (code == Http2Frame.CANCEL || code == Http2Frame.STREAM_CLOSED) {
                    frame.putInt(Http2Frame.HEADER_BYTES, streams.resetCode(Http2Frame.at(frame, 0).stream()));
                }
            }
        }
    }

    /** Sends a short frame as soon as that is possible. */
    synchronized void add(ByteBuffer whole) throws IOException {
        added.add(whole);
        if (!writeAdded()) {
            next.resumeWrites(); // Undertow then flushes
        }
    }

    /** Returns false if the socket takes no more, and Undertow has to wait. */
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
        return isHttp2 ? (int) write(new ByteBuffer[] {from}, 0, 1) : writeHttp1(from);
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
            correctResets(from, offset, length);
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
            } else if (frame.type() == Http2Frame.WINDOW_UPDATE) {
                number = (number << Byte.SIZE) | (sent.get() & 0xFF);
                payload--;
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
        isBetweenFrames = !whole.isFollowed();
        if (whole.type() == Http2Frame.WINDOW_UPDATE && whole.stream() == 0) {
            window += number;
        } else if (streams.sent(whole)) {
            answeredEarly.accept(whole.stream());
        }
    }
}
