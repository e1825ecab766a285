package io.trivet.statemachine.cache;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Caches the most recently written or read long values in a ring buffer off the heap. It allocates its memory as it
 * fills. See decision 0030.
 *
 * <p>The value of a change is immutable, so a write invalidates nothing. Whenever a {@link ValueRef} may come to name
 * another value, as after a snapshot is installed, a new {@link Generation} must begin. It sees nothing of the earlier
 * ones.
 *
 * <p>A <i>position</i> counts all bytes that have passed through the ring, so it is never reused. A writer raises
 * {@link #end} before it overwrites anything. A reader copies a value out, and then checks that the end has not wrapped
 * around to it. So readers take no lock. A writer that finds another one at work does not cache its value. Any thread.
 */
public final class ValueCache {
    private static final int MAX_CHUNK_BYTES = 256 << 10;

    /**
     * The size of the {@link ValueRef} that precedes each value. Entries are aligned to this size, so a header lies
     * within one chunk.
     */
    private static final int HEADER_BYTES = 16;

    private static final int ORDINAL_AT = Long.BYTES;
    private static final int LENGTH_AT = ORDINAL_AT + Integer.BYTES;

    /** A value that would take more than this fraction (1/n) of the ring is not cached. */
    private static final int LARGEST_PART = 8;

    /** The number of index slots in which a value may be. */
    private static final int WAYS = 4;

    /** The ring's bytes per index slot: half the size of the shortest value. */
    private static final int BYTES_PER_SLOT = 512;

    private final int chunkBytes;
    private final long capacity;
    private final int slotCount;
    private final @Nullable ByteBuffer[] chunks;
    private final ReentrantLock writing = new ReentrantLock();
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();

    /** The positions of entries, by the hash of their headers. Null until the first is written. */
    private volatile @Nullable AtomicLongArray index;

    /** The position after the last entry. It begins above 0, which marks an empty slot. */
    private volatile long end;

    private volatile Generation current;

    /**
     * How much of the ring is usable: less than its capacity once the JVM has refused memory. Guarded by
     * {@link #writing}.
     */
    private long usable;

    /** @param bytes the maximum direct memory; the index takes a 64th of that on the heap. With 0, nothing is cached */
    public ValueCache(long bytes) {
        chunkBytes = (int) Math.max(HEADER_BYTES, Math.min(MAX_CHUNK_BYTES, bytes - bytes % HEADER_BYTES));
        chunks = new ByteBuffer[Math.toIntExact(bytes / chunkBytes)];
        capacity = (long) chunks.length * chunkBytes;
        slotCount = WAYS * Math.toIntExact(1 + capacity / BYTES_PER_SLOT / WAYS);
        usable = capacity;
        end = capacity;
        current = new Generation(capacity);
    }

    /** Starts a new, empty generation, and keeps the memory. Earlier generations find and add nothing from now on. */
    public Generation renew() {
        writing.lock();
        try {
            current = new Generation(end);
            return current;
        } finally {
            writing.unlock();
        }
    }

    public long hits() {
        return hits.sum();
    }

    public long misses() {
        return misses.sum();
    }

    /** The cache during a period in which each {@link ValueRef} names exactly one value. */
    public final class Generation {
        private final long start;

        private Generation(long start) {
            this.start = start;
        }

        /** See {@link #renew}. */
        public Generation next() {
            return renew();
        }

        /**
         * Copies a value into an array at an offset. Returns false on a miss; that part of the array may then hold
         * anything.
         */
        public boolean read(ValueRef ref, byte[] into, int at) {
            long position = find(ref);
            if (position != 0) {
                copyOut(position + HEADER_BYTES, into, at, ref.length());
                VarHandle.acquireFence();
            }
            boolean isFound = position != 0 && isIntact(position) && current == this;
            (isFound ? hits : misses).increment();
            return isFound;
        }

        /** Returns a value, or null on a miss. */
        public byte @Nullable [] get(ValueRef ref) {
            if (find(ref) == 0) {
                misses.increment();
                return null;
            }
            byte[] value = new byte[ref.length()];
            return read(ref, value, 0) ? value : null;
        }

        /** Caches a value, which must be in the database. Best effort: it may do nothing. */
        public void put(ValueRef ref, byte[] value) {
            if (value.length == ref.length() && value.length < capacity / LARGEST_PART && writing.tryLock()) {
                try {
                    if (current == this && find(ref) == 0) {
                        append(ref, value);
                    }
                } finally {
                    writing.unlock();
                }
            }
        }

        /** The position of a value's entry, or 0. It is valid only if the entry is still intact afterwards. */
        private long find(ValueRef ref) {
            AtomicLongArray slots = index;
            if (slots == null) {
                return 0;
            }
            int first = firstSlot(slots, ref);
            for (int slot = first; slot < first + WAYS; slot++) {
                long position = slots.get(slot);
                if (position >= start && isIntact(position) && hasHeader(position, ref)) {
                    return position;
                }
            }
            return 0;
        }
    }

    private boolean isIntact(long position) {
        return end - position <= capacity;
    }

    private boolean hasHeader(long position, ValueRef ref) {
        ByteBuffer chunk = chunks[chunk(position)];
        int at = offset(position);
        return chunk != null
                && chunk.getLong(at) == ref.revision()
                && chunk.getInt(at + ORDINAL_AT) == ref.ordinal()
                && chunk.getInt(at + LENGTH_AT) == ref.length();
    }

    private void copyOut(long position, byte[] into, int at, int length) {
        for (int done = 0; done < length; ) {
            ByteBuffer chunk = chunks[chunk(position + done)];
            int offset = offset(position + done);
            int bytes = Math.min(length - done, chunkBytes - offset);
            if (chunk != null) { // else the header was being overwritten, which the caller detects
                chunk.get(offset, into, at + done, bytes);
            }
            done += bytes;
        }
    }

    private void append(ValueRef ref, byte[] value) {
        int size = HEADER_BYTES + ((value.length + HEADER_BYTES - 1) & -HEADER_BYTES);
        long position = end % capacity + size <= usable ? end : end - end % capacity + capacity;
        if (size > usable || !allocate(position, size)) {
            return;
        }
        end = position + size;
        VarHandle.storeStoreFence();
        int at = offset(position);
        allocated(position)
                .putLong(at, ref.revision())
                .putInt(at + ORDINAL_AT, ref.ordinal())
                .putInt(at + LENGTH_AT, ref.length());
        for (int done = 0; done < value.length; ) {
            long next = position + HEADER_BYTES + done;
            int bytes = Math.min(value.length - done, chunkBytes - offset(next));
            allocated(next).put(offset(next), value, done, bytes);
            done += bytes;
        }
        addToIndex(ref, position);
    }

    /** Allocates the chunks that an entry needs. Returns whether it succeeded. */
    private boolean allocate(long position, int size) {
        for (int chunk = chunk(position); chunk <= chunk(position + size - 1); chunk++) {
            try {
                chunks[chunk] = chunks[chunk] != null ? chunks[chunk] : ByteBuffer.allocateDirect(chunkBytes);
            } catch (OutOfMemoryError e) { // the JVM was given a lower limit for direct memory
                usable = (long) chunk * chunkBytes;
                return false;
            }
        }
        return true;
    }

    /** Indexes an entry, replacing the oldest one in its slots. */
    private void addToIndex(ValueRef ref, long position) {
        AtomicLongArray slots = index;
        if (slots == null) {
            slots = new AtomicLongArray(slotCount);
            index = slots;
        }
        int first = firstSlot(slots, ref);
        int oldest = first;
        for (int slot = first + 1; slot < first + WAYS; slot++) {
            oldest = slots.get(slot) < slots.get(oldest) ? slot : oldest;
        }
        slots.set(oldest, position);
    }

    private static int firstSlot(AtomicLongArray slots, ValueRef ref) {
        long hash = (ref.revision() * 0x9E3779B97F4A7C15L + ref.ordinal() * 0xC2B2AE3D27D4EB4FL) >>> Integer.SIZE;
        return WAYS * (int) ((hash * (slots.length() / WAYS)) >>> Integer.SIZE);
    }

    private ByteBuffer allocated(long position) {
        return Objects.requireNonNull(chunks[chunk(position)]);
    }

    private int chunk(long position) {
        return (int) (position % capacity / chunkBytes);
    }

    private int offset(long position) {
        return (int) (position % chunkBytes);
    }
}
