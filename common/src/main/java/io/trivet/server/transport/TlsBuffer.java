package io.trivet.server.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xnio.conduits.StreamSourceConduit;

/** Buffers for encrypted bytes. Each thread has two, so that the many connections that are idle need none. */
final class TlsBuffer {
    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The longest record of TLS, and what the JDK wants to have free for one. */
    private static final int RECORD = 17 << 10;

    private static final int RECORDS = 4;

    private static final ThreadLocal<ByteBuffer> IN =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(RECORDS * RECORD));
    private static final ThreadLocal<ByteBuffer> OUT =
            ThreadLocal.withInitial(() -> ByteBuffer.allocate(RECORDS * RECORD));

    private TlsBuffer() {}

    /** This thread's buffer for what is received; it begins with these bytes, and is ready to be read from. */
    static ByteBuffer in(ByteBuffer beginning) {
        return IN.get().clear().put(beginning).flip();
    }

    /** Receives more behind what is left in a buffer; returns how much, or -1 at the end. */
    static int fill(ByteBuffer in, StreamSourceConduit from) throws IOException {
        in.compact();
        try {
            return from.read(in);
        } finally {
            in.flip();
        }
    }

    /** This thread's buffer for what is to be sent, empty. */
    static ByteBuffer out() {
        return OUT.get().clear();
    }

    static boolean hasRoom(ByteBuffer out) {
        return out.remaining() >= RECORD;
    }

    /** A buffer with room for what any record holds. */
    static ByteBuffer forRecord() {
        return ByteBuffer.allocate(RECORD);
    }

    /** What is left in a thread's buffer, for the connection to keep. */
    static ByteBuffer rest(ByteBuffer buffer) {
        return buffer.hasRemaining()
                ? ByteBuffer.allocate(buffer.remaining()).put(buffer).flip()
                : EMPTY;
    }
}
