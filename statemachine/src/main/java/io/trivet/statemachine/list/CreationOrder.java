package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one range, in the order of their creation. etcd's locks and elections are such ranges, and each client in
 * one asks for the oldest key, or for the one before its own. This finds it without a scan. Not thread-safe.
 */
public final class CreationOrder {
    /** The memory limit of one order, and of a cache of them: enough for 35,000 clients of a lock. */
    static final long MAX_BYTES = 4 << 20;

    /** A shorter range is scanned quickly, and so is not cached. */
    static final int MIN_KEYS = 16;

    /** The approximate memory of a key, excluding its bytes. */
    private static final int KEY_BYTES = 96;

    /** A scan for an order gives up after reading this much. */
    private static final long MAX_SCANNED_BYTES = 64 << 20;

    private static final byte[] NONE = {};

    private final KeyRange range;

    /** The length of the prefix that all keys of the range share. It is not kept for each. */
    private final int shared;

    private final NavigableSet<Created> keys = new TreeSet<>(
            Comparator.comparingLong(Created::revision).thenComparing(Created::suffix, Arrays::compareUnsigned));

    private long memoryBytes;

    private record Created(long revision, byte[] suffix) {}

    /**
     * The first keys in a filter's order.
     *
     * @param count how many keys the range has, selected or not
     */
    public record First(List<byte[]> keys, int count) {}

    /** The total size of some records: of their keys and rows, and of the values that are stored apart. */
    public static final class Size {
        private long rowBytes;
        private long apartBytes;

        public long bytes(boolean withValues) {
            return rowBytes + (withValues ? apartBytes : 0);
        }

        /** @param sign 1 to add a record, -1 to subtract it */
        void add(byte[] key, byte[] row, int sign) {
            rowBytes += (long) sign * (key.length + row.length);
            apartBytes += (long) sign * (RecordCodec.wholeBytes(row) - row.length);
        }
    }

    private CreationOrder(KeyRange range) {
        this.range = range;
        this.shared = range.end() == null ? 0 : Arrays.mismatch(range.start(), range.end());
        this.memoryBytes = KEY_BYTES + range.start().length + range.boundBytes();
    }

    /** Whether a filter selects the first or last created record of a range, and so can use an order. */
    public static boolean serves(KeyRange range, RangeFilter filter) {
        return filter.target() == Target.CREATE
                && filter.limit() == 1
                && !filter.countOnly()
                && filter.minModRevision() == 0
                && filter.maxModRevision() == 0
                && !range.isEmpty();
    }

    /**
     * Reads the rows of a range, and closes the cursor. Returns null if they are too many.
     *
     * @param size receives their size
     * @param progress called for each row
     */
    static @Nullable CreationOrder scan(KeyRange range, Cursor rows, Size size, Runnable progress) {
        try (rows) {
            CreationOrder order = new CreationOrder(range);
            for (; rows.hasRow(); rows.next()) {
                byte[] row = rows.value();
                order.add(rows.key(), Version.of(row).createRevision());
                size.add(rows.key(), row, 1);
                if (order.memoryBytes > MAX_BYTES || size.bytes(false) > MAX_SCANNED_BYTES) {
                    return null;
                }
                progress.run();
            }
            return order;
        }
    }

    KeyRange range() {
        return range;
    }

    int count() {
        return keys.size();
    }

    long memoryBytes() {
        return memoryBytes;
    }

    void add(byte[] key, long createRevision) {
        keys.add(created(key, createRevision));
        memoryBytes += KEY_BYTES + key.length - shared;
    }

    void remove(byte[] key, long createRevision) {
        keys.remove(created(key, createRevision));
        memoryBytes -= KEY_BYTES + key.length - shared;
    }

    private Created created(byte[] key, long revision) {
        return new Created(revision, Arrays.copyOfRange(key, shared, key.length));
    }

    /** Finds up to {@code max} keys. Those of one revision are in ascending order in both directions, as in a sort. */
    First first(RangeFilter filter, int max) {
        long oldest = filter.minCreateRevision();
        long newest = filter.maxCreateRevision() == 0 ? Long.MAX_VALUE : filter.maxCreateRevision();
        List<byte[]> found = new ArrayList<>();
        if (filter.order() != Order.DESCENDING) {
            collect(oldest, newest, max, found);
            return new First(found, count());
        }
        Created last = before(newest == Long.MAX_VALUE ? newest : newest + 1);
        for (; last != null && last.revision() >= oldest && found.size() < max; last = before(last.revision())) {
            collect(last.revision(), last.revision(), max, found);
        }
        return new First(found, count());
    }

    private @Nullable Created before(long revision) {
        return keys.lower(new Created(revision, NONE));
    }

    /** Appends the keys from one revision to another (inclusive), until the list has {@code max}. */
    private void collect(long from, long to, int max, List<byte[]> found) {
        for (Created next : keys.tailSet(new Created(from, NONE))) {
            if (next.revision() > to || found.size() == max) {
                return;
            }
            byte[] key = Arrays.copyOf(range.start(), shared + next.suffix().length);
            System.arraycopy(next.suffix(), 0, key, shared, next.suffix().length);
            found.add(key);
        }
    }
}
