package io.trivet.statemachine.storage;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of a family's keys that hold deleted rows only. RocksDB steps over each deleted row until it has compacted them, so looking at an
 * empty queue would cost as much as was ever in it. A {@link Cursor} that has passed many of them adds their range here, and the
 * cursors after it skip that range. RocksDB's own options for this (compacting such files early, flushing after long scans) do not help
 * while rows come and go, because the deleted rows that cost are those in memory, up to 32 MiB of them.
 *
 * <p>A range holds for the snapshots from its sequence number on: before a row is written into it, it is cut there. Lookups may come from
 * any thread; everything else happens under the lock of the database's writes.
 */
final class DeletedRanges {
    /** More ranges than this cost more than they save, so all are dropped then. */
    private static final int MAX_RANGES = 1_000;

    /**
     * How often the parts of a range are cut before the part behind the new row is dropped. New names mostly rise, as in a queue, and then
     * that part holds nothing; but they may be random.
     */
    private static final int MAX_CUTS = 6;

    private final ConcurrentSkipListMap<byte[], DeletedRange> ranges =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /**
     * A range without rows.
     *
     * @param start the first key
     * @param end the key behind the last, null for no end
     * @param sequence the first snapshot for which it holds
     * @param cuts how often it was cut
     */
    record DeletedRange(byte[] start, byte @Nullable [] end, long sequence, int cuts) {
        /** Whether it goes up to a key, null for the end of the family. */
        private boolean reaches(byte @Nullable [] key) {
            return end == null || (key != null && Arrays.compareUnsigned(end, key) >= 0);
        }

        private DeletedRange joined(DeletedRange other) {
            return new DeletedRange(
                    Arrays.compareUnsigned(start, other.start) <= 0 ? start : other.start,
                    reaches(other.end) ? end : other.end,
                    Math.max(sequence, other.sequence),
                    0);
        }
    }

    /** The range that a key lies in, for a snapshot; null when there is none. */
    @Nullable DeletedRange at(byte[] key, long snapshot) {
        DeletedRange range = value(ranges.floorEntry(key));
        return range != null && range.sequence <= snapshot && isBefore(key, range.end) ? range : null;
    }

    /** The range in which the keys right before this one lie, null for the end of the family. */
    @Nullable DeletedRange before(byte @Nullable [] key, long snapshot) {
        DeletedRange range = value(key == null ? ranges.lastEntry() : ranges.lowerEntry(key));
        return range != null && range.reaches(key) && range.sequence <= snapshot ? range : null;
    }

    /** Where the next range behind a key begins; null when there is none. */
    byte @Nullable [] nextStart(byte[] key, long snapshot) {
        DeletedRange range = value(ranges.higherEntry(key));
        while (range != null && range.sequence > snapshot) {
            range = value(ranges.higherEntry(range.start));
        }
        return range == null ? null : range.start;
    }

    /** Where the last range before a key ends, which does not reach the key; null when there is none. */
    byte @Nullable [] previousEnd(byte @Nullable [] key, long snapshot) {
        DeletedRange range = value(key == null ? ranges.lastEntry() : ranges.lowerEntry(key));
        while (range != null && (range.sequence > snapshot || range.reaches(key))) {
            range = value(ranges.lowerEntry(range.start));
        }
        return range == null ? null : range.end;
    }

    private static @Nullable DeletedRange value(Map.@Nullable Entry<byte[], DeletedRange> entry) {
        return entry == null ? null : entry.getValue();
    }

    private static boolean isBefore(byte[] key, byte @Nullable [] end) {
        return end == null || Arrays.compareUnsigned(key, end) < 0;
    }

    /**
     * Adds a range that has no rows, neither in a snapshot nor since.
     *
     * @param end null for no end
     */
    void add(byte[] start, byte @Nullable [] end, long snapshot) {
        if (!isBefore(start, end)) {
            return;
        }
        DeletedRange range = new DeletedRange(start, end, snapshot, 0);
        for (DeletedRange other = touching(range); other != null; other = touching(range)) {
            ranges.remove(other.start);
            range = range.joined(other);
        }
        if (ranges.size() >= MAX_RANGES) {
            ranges.clear();
        }
        ranges.put(range.start, range);
    }

    private @Nullable DeletedRange touching(DeletedRange range) {
        DeletedRange other = value(range.end == null ? ranges.lastEntry() : ranges.floorEntry(range.end));
        return other != null && other.reaches(range.start) ? other : null;
    }

    /** Cuts a range where a row is about to be written. */
    void cut(byte[] key) {
        DeletedRange range = at(key, Long.MAX_VALUE);
        if (range == null) {
            return;
        }
        int cuts = range.cuts + 1;
        if (Arrays.equals(range.start, key)) {
            ranges.remove(key);
        } else {
            ranges.put(range.start, new DeletedRange(range.start, key, range.sequence, cuts));
        }
        byte[] behind = Arrays.copyOf(key, key.length + 1);
        if (cuts <= MAX_CUTS && isBefore(behind, range.end)) {
            ranges.put(behind, new DeletedRange(behind, range.end, range.sequence, cuts));
        }
    }
}
