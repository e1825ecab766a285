package io.trivet.server.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xnio.conduits.StreamSourceConduit;

/** Buffers for encrypted bytes. Each thread has two, so that the many connections that are idle need none. */
final class TlsBuffer {
    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The maximum size of a TLS record, including the free space that the JDK requires for one. */
    private static final int RECORD = 17 << 10;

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

    /** Appends received bytes to what is left in a buffer. Returns their number, or -1 at the end of the stream. */
    static int fill(ByteBuffer in, StreamSourceConduit from) throws IOException {
        in.compact();
        try {
            return from.read(in);
        } finally {
            in.flip();
        }
    }

    /** This thread's send buffer, cleared. */
    static ByteBuffer out() {
        return OUT.get().clear();
    }

    static boolean hasRoom(ByteBuffer out) {
        return out.remaining() >= RECORD;
    }

    /** Allocates a buffer that can hold the content of any record. */
    static ByteBuffer forRecord() {
        return ByteBuffer.allocate(RECORD);
    }

    /** Copies the remaining bytes of a thread's buffer, for the connection to keep. */
    static ByteBuffer rest(ByteBuffer buffer) {
        return buffer.hasRemaining()
                ? ByteBuffer.allocate(buffer.remaining()).put(buffer).flip()
                : EMPTY;
    }
}
