package io.trivet.server.memory;

import static io.trivet.testing.RawHttp2.header;

import io.trivet.testing.RawHttp2;
import io.trivet.testing.RawHttp2.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/** A client of HTTP/2 that obeys the node's windows, and accepts only one byte of each response. */
final class Http2Client implements Client {
    private static final int CONTINUATION = 9;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int FRAME_BYTES = 16 << 10;

    private final Wire wire;
    private final RawHttp2 http;
    private final AtomicLong writes = new AtomicLong();
    private int stream = -1;
    private long connectionWindow = RawHttp2.INITIAL_WINDOW;
    private long initialWindow;

    /** The window of the latest stream, less the initial one. */
    private long credit;

    private boolean isGrpc;
    private boolean isReset;
    private Frame firstResponse;

    Http2Client(Wire wire) throws IOException {
        this.wire = wire;
        http = new RawHttp2(wire.socket());
        http.send(
                RawHttp2.SETTINGS,
                0,
                0,
                "\0" + (char) INITIAL_WINDOW_SIZE + "\0\0\0\1"); // with 0, not even headers come
    }

    @Override
    public void send(Request request, Runnable beforeLastByte) throws IOException {
        stream += 2;
        credit = 0;
        isReset = false;
        isGrpc = request.headers().containsValue(Load.GRPC);
        String body = request.body();
        String head = head(request);
        if (body.isEmpty()) {
            write(head.substring(0, head.length() - 1));
            beforeLastByte.run();
            write(head.substring(head.length() - 1));
        } else {
            write(head);
            data(body.substring(0, body.length() - 1), 0);
            beforeLastByte.run();
            data(body.substring(body.length() - 1), request.staysOpen() ? 0 : RawHttp2.END_STREAM);
        }
    }

    private String head(Request request) {
        StringBuilder block = new StringBuilder(header(":method", request.method())
                + header(":scheme", "http")
                + header(":authority", "x")
                + header(":path", request.target()));
        request.headers().forEach((name, value) -> block.append(header(name, value)));
        if (!isGrpc) {
            block.append(header("content-length", String.valueOf(request.body().length())));
        }
        StringBuilder frames = new StringBuilder();
        for (int at = 0; at < block.length(); at += FRAME_BYTES) {
            int end = Math.min(block.length(), at + FRAME_BYTES);
            int flags = (at == 0 && request.body().isEmpty() ? RawHttp2.END_STREAM : 0)
                    | (end == block.length() ? RawHttp2.END_HEADERS : 0);
            int type = at == 0 ? RawHttp2.HEADERS : CONTINUATION;
            frames.append(RawHttp2.frame(type, flags, stream, block.substring(at, end)));
        }
        return frames.toString();
    }

    private void data(String bytes, int lastFlags) throws IOException {
        for (int at = 0; at < bytes.length() && !isReset; ) {
            long window = Math.min(connectionWindow, initialWindow + credit);
            if (window <= 0 || http.hasMore()) {
                receive();
                continue;
            }
            int length = (int) Math.min(Math.min(window, FRAME_BYTES), bytes.length() - at);
            int end = at + length;
            write(RawHttp2.frame(
                    RawHttp2.DATA, end == bytes.length() ? lastFlags : 0, stream, bytes.substring(at, end)));
            connectionWindow -= length;
            credit -= length;
            at = end;
        }
    }

    private void write(String bytes) throws IOException {
        http.send(bytes);
        writes.incrementAndGet();
    }

    private void receive() throws IOException {
        Frame frame = http.next();
        ByteBuffer payload = ByteBuffer.wrap(frame.payload());
        if (frame.type() == RawHttp2.WINDOW_UPDATE) {
            connectionWindow += frame.stream() == 0 ? payload.getInt() : 0;
            credit += frame.stream() == stream ? payload.getInt() : 0;
        } else if (frame.type() == RawHttp2.SETTINGS && frame.flags() != RawHttp2.ACK) {
            while (payload.hasRemaining()) {
                boolean isWindow = payload.getShort() == INITIAL_WINDOW_SIZE;
                int value = payload.getInt();
                initialWindow = isWindow ? value : initialWindow;
            }
            http.send(RawHttp2.SETTINGS, RawHttp2.ACK, 0, "");
        } else if (frame.type() == RawHttp2.HEADERS || frame.type() == RawHttp2.RST_STREAM) {
            isReset |= frame.type() == RawHttp2.RST_STREAM && frame.stream() == stream;
            firstResponse = firstResponse == null ? frame : firstResponse;
        }
    }

    @Override
    public boolean isServed() throws IOException {
        while (firstResponse == null) {
            receive();
        }
        return isGrpc ? firstResponse.isOk() && !firstResponse.endsStream() : hasStatus2xx(firstResponse);
    }

    /** HPACK's static table has 200 and 204. Undertow writes any other status with the name of entry 8. */
    private static boolean hasStatus2xx(Frame frame) {
        byte[] block = frame.payload();
        return frame.type() == RawHttp2.HEADERS
                && (frame.isOk() || block[0] == (byte) 0x89 || (block[0] > 0 && block[2] == '2'));
    }

    @Override
    public long progress() {
        return writes.get();
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
