package io.trivet.server.http.response;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The memory of all {@link KeptParts} of a node. It is off-heap, because on the heap, parts that survive a collection
 * make it grow by ten times their size. It is allocated when first needed, and then reused. Thread-safe.
 */
public final class PartMemory {
    static final int BLOCK_BYTES = 16 << 10;

    private final Deque<ByteBuffer> free = new ArrayDeque<>();

    /** How many more blocks may be allocated. */
    private long unallocated;

    /** @param limit in bytes */
    public PartMemory(long limit) {
        this.unallocated = limit / BLOCK_BYTES;
    }

    /**
     * Allocates the blocks for a part.
     *
     * @return null if too few are free
     */
    synchronized @Nullable Blocks tryTake(int length) {
        int count = (length + BLOCK_BYTES - 1) / BLOCK_BYTES;
        allocate(count);
        if (free.size() < count) {
            return null;
        }
        ByteBuffer[] blocks = new ByteBuffer[count];
        for (int i = 0; i < count; i++) {
            blocks[i] = free.pop();
        }
        return new Blocks(blocks, length);
    }

    private void allocate(int count) {
        try {
            for (; free.size() < count && unallocated > 0; unallocated--) {
                free.push(ByteBuffer.allocateDirect(BLOCK_BYTES));
            }
        } catch (OutOfMemoryError e) { // the JVM was given a lower limit for direct memory
            unallocated = 0;
        }
    }

    /** The blocks of one part. Used by one thread at a time, and never after it is released. */
    final class Blocks {
        private final ByteBuffer[] blocks;
        private final int length;

        private Blocks(ByteBuffer[] blocks, int length) {
            this.blocks = blocks;
            this.length = length;
        }

        void write(byte[] part) {
            for (int at = 0; at < length; at += BLOCK_BYTES) {
                blocks[at / BLOCK_BYTES].put(0, part, at, Math.min(BLOCK_BYTES, length - at));
            }
        }

        byte[] read() {
            byte[] part = new byte[length];
            for (int at = 0; at < length; at += BLOCK_BYTES) {
                blocks[at / BLOCK_BYTES].get(0, part, at, Math.min(BLOCK_BYTES, length - at));
            }
            return part;
        }

        void release() {
            synchronized (PartMemory.this) {
                for (ByteBuffer block : blocks) {
                    free.push(block);
                }
            }
        }
    }
}
