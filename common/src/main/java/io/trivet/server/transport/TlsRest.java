package io.trivet.server.transport;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** What a connection keeps of a {@link TlsBuffer} until its next read or write. Not thread-safe. */
final class TlsRest {
    private final LongConsumer memory;
    private ByteBuffer bytes = TlsBuffer.EMPTY;

    /** @param memory receives each change of the memory that this holds, in bytes */
    TlsRest(LongConsumer memory) {
        this.memory = memory;
    }

    ByteBuffer bytes() {
        return bytes;
    }

    boolean hasRemaining() {
        return bytes.hasRemaining();
    }

    /** Replaces the bytes with a copy of what remains in a buffer. */
    void keep(ByteBuffer buffer) {
        int growth = buffer.remaining() - bytes.capacity();
        bytes = buffer.hasRemaining()
                ? ByteBuffer.allocate(buffer.remaining()).put(buffer).flip()
                : TlsBuffer.EMPTY;
        if (growth != 0) {
            memory.accept(growth);
        }
    }

    void clear() {
        keep(TlsBuffer.EMPTY);
    }
}
