package io.trivet.statemachine.storage;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of a family's keys that hold deleted rows only. RocksDB steps over each deleted row until it has compacted
 * them, so listing an empty queue would cost as much as everything that was ever in it. A {@link Cursor} that has
 * stepped over many of them adds their range here, and the cursors after it skip that range. RocksDB's own options for
 * this (compacting such files early, flushing after long scans) do not help while rows come and go, because the costly
 * deleted rows are those in memory, up to 32 MiB of them.
 *
 * <p>A range is valid for the snapshots from its sequence number on, so it is split at a key before a row is written
 * there. Lookups may come from any thread; everything else happens under the database's write lock.
 */
final class DeletedRanges {
    /** The maximum number of ranges. More would cost more than they save, so all are dropped at this limit. */
    private static final int MAX_RANGES = 1_000;

    /**
     * How often a range may be split before the part after the new row is dropped. New keys mostly ascend, as in a
     * queue, and then that part is worthless; but they may be random.
     */
    private static final int MAX_CUTS = 6;

    private final ConcurrentSkipListMap<byte[], DeletedRange> ranges =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /**
     * A range without rows.
     *
     * @param start the first key
     * @param end the exclusive end, null for no end
     * @param sequence the first snapshot for which it is valid
     * @param cuts how often it was split
     */
    record DeletedRange(byte[] start, byte @Nullable [] end, long sequence, int cuts) {
        /** Whether the range extends to a key; a null key means the end of the family. */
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

    /** The range that contains a key and is valid for a snapshot; null when there is none. */
    @Nullable DeletedRange at(byte[] key, long snapshot) {
        DeletedRange range = value(ranges.floorEntry(key));
        return range != null && range.sequence <= snapshot && isBefore(key, range.end) ? range : null;
    }

    /** The range that covers the keys right before this one, or null. A null key means the end of the family. */
    @Nullable DeletedRange before(byte @Nullable [] key, long snapshot) {
        DeletedRange range = value(key == null ? ranges.lastEntry() : ranges.lowerEntry(key));
        return range != null && range.reaches(key) && range.sequence <= snapshot ? range : null;
    }

    /** The start of the next range after a key; null when there is none. */
    byte @Nullable [] nextStart(byte[] key, long snapshot) {
        DeletedRange range = value(ranges.higherEntry(key));
        while (range != null && range.sequence > snapshot) {
            range = value(ranges.higherEntry(range.start));
        }
        return range == null ? null : range.start;
    }

    /** The end of the last range that ends before a key; null when there is none. */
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
     * Adds a range that has had no rows since a snapshot.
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

    /** Splits the range, if any, that contains the key of a row about to be written. */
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
        byte[] after = Arrays.copyOf(key, key.length + 1);
        if (cuts <= MAX_CUTS && isBefore(after, range.end)) {
            ranges.put(after, new DeletedRange(after, range.end, range.sequence, cuts));
        }
    }
}
