package io.trivet.server.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xnio.conduits.StreamSourceConduit;

/** Buffers for encrypted bytes. Each thread has two, so that the many connections that are idle need none. */
final class TlsBuffer {
    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The maximum size of a TLS record, including the free space that the JDK requires for one. */
    static final int RECORD = 17 << 10;

    /** A record's header, which ends with two bytes for the length of what follows (RFC 8446, 5.1). */
    private static final int HEADER = 5;

    private static final int RECORDS = 4;

    private static final ThreadLocal<ByteBuffer> IN =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(RECORDS * RECORD));
    private static final ThreadLocal<ByteBuffer> OUT =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(RECORDS * RECORD));

    private TlsBuffer() {}

    /** This thread's receive buffer, prefilled with these bytes and ready to be read. */
    static ByteBuffer in(ByteBuffer beginning) {
        return IN.get().clear().put(beginning).flip();
    }

    /**
     * Appends received bytes to what is left in a buffer. Returns their number, or -1 at the end of the stream. What the reader
     * cannot take stays in the socket, so that a connection keeps no more than a record.
     *
     * @param room how many bytes the reader can take. If that is less, this reads the first record and the next header
     */
    static int fill(ByteBuffer in, StreamSourceConduit from, int room) throws IOException {
        int wanted = Math.max(in.remaining(), firstRecordBytes(in)) + HEADER;
        in.compact().limit(Math.min(Math.max(room, wanted), in.capacity()));
        try {
            return from.read(in);
        } finally {
            in.flip();
        }
    }

    /** The length of the first record; 0 until its header has arrived. */
    private static int firstRecordBytes(ByteBuffer in) {
        return in.remaining() < HEADER
                ? 0
                : HEADER + Short.toUnsignedInt(in.getShort(in.position() + HEADER - Short.BYTES));
    }

    /** This thread's buffer for what the engine produces, cleared. */
    static ByteBuffer out() {
        return OUT.get().clear();
    }

    static boolean hasRoom(ByteBuffer out) {
        return out.remaining() >= RECORD;
    }
}
