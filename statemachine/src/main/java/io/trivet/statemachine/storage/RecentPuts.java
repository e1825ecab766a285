package io.trivet.statemachine.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the rows that were written most recently. A {@link Cursor} finds a deleted range in its snapshot, and a
 * row may have been written there since. The database checks here before it adds the range to {@link DeletedRanges},
 * and truncates it at the first such row, because later cursors would skip that row otherwise. Not thread-safe.
 */
final class RecentPuts {
    /** The size limit. It covers some tenths of a second of writes, or far longer under light load. */
    private static final int MAX_BYTES = 256 << 10;

    private static final int BYTES_PER_KEY = 32;

    private final Deque<Write> writes = new ArrayDeque<>();
    private int bytes;

    /** The sequence number of the last write that was evicted. */
    private long lastEvicted;

    /** The key of a row that was written. */
    record Put(Family family, byte[] key) {}

    private record Write(long sequence, List<Put> puts, int bytes) {}

    /** @param sequence the first snapshot that sees these puts */
    void add(List<Put> puts, long sequence) {
        int size = BYTES_PER_KEY * puts.size();
        for (Put put : puts) {
            size += put.key.length;
        }
        writes.add(new Write(sequence, puts, size));
        bytes += size;
        while (bytes > MAX_BYTES) {
            Write oldest = writes.remove();
            bytes -= oldest.bytes;
            lastEvicted = oldest.sequence;
        }
    }

    /** Whether all writes after a snapshot are known. */
    boolean hasAllSince(long snapshot) {
        return snapshot >= lastEvicted;
    }

    /** The first key of a range that was written after a snapshot, or else the range's end. */
    byte @Nullable [] first(Family family, byte[] start, byte @Nullable [] end, long snapshot) {
        byte[] first = end;
        for (Write write : writes) {
            for (Put put : write.sequence > snapshot ? write.puts : List.<Put>of()) {
                if (put.family == family
                        && Arrays.compareUnsigned(start, put.key) <= 0
                        && (first == null || Arrays.compareUnsigned(put.key, first) < 0)) {
                    first = put.key;
                }
            }
        }
        return first;
    }
}
