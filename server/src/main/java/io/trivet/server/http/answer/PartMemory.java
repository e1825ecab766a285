package io.trivet.server.http.answer;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.http.connection.TransferMemory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The memory of all {@link KeptParts} of a node. It is outside the heap: there, parts that outlive a collection make the heap grow by ten times
 * their size. It is allocated when it is first needed, and then used again. Thread-safe.
 */
public final class PartMemory {
    static final int BLOCK_BYTES = 16 << 10;

    private final TransferMemory transfers;
    private final Deque<ByteBuffer> free = new ArrayDeque<>();

    /** How many more blocks may be allocated. */
    private long unallocated;

    /** @param limit in bytes */
    public PartMemory(Scheduler scheduler, long limit) {
        this.transfers = new TransferMemory(scheduler, limit);
        this.unallocated = limit / BLOCK_BYTES;
    }

    /**
     * Takes room for a part.
     *
     * @param giveUp asks for the room back when it was held for long and others need it; must not block
     * @return null if others have too much
     */
    synchronized @Nullable Room tryTake(int length, Runnable giveUp) {
        int count = (length + BLOCK_BYTES - 1) / BLOCK_BYTES;
        TransferMemory.Share share = transfers.tryTake((long) count * BLOCK_BYTES, giveUp);
        if (share == null) {
            return null;
        }
        allocate(count);
        if (free.size() < count) { // a slow client's blocks are not back yet, or the part is larger than the limit
            share.giveBack();
            return null;
        }
        ByteBuffer[] blocks = new ByteBuffer[count];
        for (int i = 0; i < count; i++) {
            blocks[i] = free.pop();
        }
        return new Room(share, blocks, length);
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

    /** The blocks of one part. One thread at a time, and not after it was given back. */
    final class Room {
        private final TransferMemory.Share share;
        private final ByteBuffer[] blocks;
        private final int length;

        private Room(TransferMemory.Share share, ByteBuffer[] blocks, int length) {
            this.share = share;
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

        void giveBack() {
            synchronized (PartMemory.this) {
                for (ByteBuffer block : blocks) {
                    free.push(block);
                }
                share.giveBack();
            }
        }
    }
}
