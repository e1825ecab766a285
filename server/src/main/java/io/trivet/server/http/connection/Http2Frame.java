package io.trivet.server.http.connection;

import java.nio.ByteBuffer;

/**
 * The header of an HTTP/2 frame (RFC 9113, 4.1).
 *
 * @param length the size of the payload in bytes
 * @param stream 0 for the whole connection
 */
record Http2Frame(int length, int type, int flags, int stream) {
    static final int HEADER_BYTES = 9;
    private static final int FLAGS_INDEX = 4;

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int PRIORITY = 2;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;

    /** The flag of a {@link #PING} that acknowledges one from the peer. */
    static final int ACK = 1;

    static final int END_STREAM = 1;
    static final int END_HEADERS = 4;

    static final int NO_ERROR = 0;

    private static final short INITIAL_WINDOW_SIZE = 4;

    /** Reads a header without moving the buffer's position. */
    static Http2Frame at(ByteBuffer bytes, int index) {
        int lengthAndType = bytes.getInt(index);
        return new Http2Frame(
                lengthAndType >>> 8,
                lengthAndType & 0xFF,
                bytes.get(index + FLAGS_INDEX),
                bytes.getInt(index + 5) & Integer.MAX_VALUE);
    }

    /** A whole frame whose payload is these numbers. */
    static ByteBuffer of(int type, int stream, int... payload) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + payload.length * Integer.BYTES);
        frame.putInt(((payload.length * Integer.BYTES) << 8) | type)
                .put((byte) 0)
                .putInt(stream);
        for (int number : payload) {
            frame.putInt(number);
        }
        return frame.flip();
    }

    /** The whole frame that acknowledges a ping. */
    static ByteBuffer pingAck(long payload) {
        return of(PING, 0, (int) (payload >>> Integer.SIZE), (int) payload).put(FLAGS_INDEX, (byte) ACK);
    }

    /** The whole frame that sets the flow-control window of each stream (RFC 9113, 6.9.2). */
    static ByteBuffer initialWindow(int bytes) {
        int length = Short.BYTES + Integer.BYTES;
        return ByteBuffer.allocate(HEADER_BYTES + length)
                .putInt((length << 8) | SETTINGS)
                .put((byte) 0)
                .putInt(0)
                .putShort(INITIAL_WINDOW_SIZE)
                .putInt(bytes)
                .flip();
    }

    /** Whether a CONTINUATION frame must come next. */
    boolean expectsContinuation() {
        return (type == HEADERS || type == CONTINUATION) && (flags & END_HEADERS) == 0;
    }

    boolean isPingAck() {
        return type == PING && (flags & ACK) != 0;
    }

    boolean endsStream() {
        return (type == DATA || type == HEADERS) && (flags & END_STREAM) != 0;
    }
}
