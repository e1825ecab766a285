package io.trivet.statemachine.storage;

import io.trivet.statemachine.storage.DeletedRanges.DeletedRange;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over rows in ascending or descending key order, as they were when the cursor was created. Starts at the
 * first row. One thread.
 *
 * <p>A plain {@link Scan} steps over every deleted row that RocksDB has not compacted yet, also on the apply thread,
 * where writes wait for it. So a cursor skips the family's {@link DeletedRanges}, and adds a range where it had to step
 * over many deleted rows.
 */
public final class Cursor implements AutoCloseable {
    /** After stepping over more consecutive deleted rows than this, a cursor looks for a deleted range, or adds one. */
    private static final int MAX_SKIPPED = 200;

    private final Database database;
    private final Family family;
    private final byte[] from;
    private final byte @Nullable [] before;
    private final Scan.Source scans;
    private final long sequence;
    private final DeletedRanges deletedRanges;

    /** A scan that gives up after {@link #MAX_SKIPPED} deleted rows. */
    private final Scan quick;

    /** A scan without that limit, used where {@link #quick} gave up. */
    private @Nullable Scan thorough;

    /** The scan that is positioned at the current row; null when there is no row. */
    private @Nullable Scan here;

    /** The key of the row found last. */
    private byte[] key = {};

    /**
     * @param scans opens scans of the state that the cursor is to see
     * @param sequence the sequence number of the last write that it sees
     */
    Cursor(Database database, Family family, Scan.Source scans, byte[] from, byte @Nullable [] before, long sequence) {
        this.database = database;
        this.family = family;
        this.from = from;
        this.before = before;
        this.scans = scans;
        this.sequence = sequence;
        this.deletedRanges = database.deletedRanges(family);
        this.quick = scans.open(from, before, MAX_SKIPPED);
        seek(from);
    }

    /** Whether the cursor is at a row. False means the end, never an error. */
    public boolean hasRow() {
        return here != null;
    }

    public byte[] key() {
        return key;
    }

    public byte[] value() {
        return Objects.requireNonNull(here).value();
    }

    /** The start of a record's row, which is enough for {@link Version#of}. */
    public byte[] version() {
        byte[] start = new byte[RecordCodec.VERSION_BYTES];
        Objects.requireNonNull(here).value(start);
        return start;
    }

    public void next() {
        if (here == quick) {
            quick.next();
            if (isSettled(quick)) {
                return;
            }
        }
        seek(successor(key));
    }

    /**
     * Advances by up to {@code max} rows without reading their keys. Returns the number of rows skipped, which is less
     * at the end.
     */
    public int skip(int max) {
        int skipped = 0;
        while (hasRow() && skipped < max) {
            int rows = 1;
            if (here == quick) {
                for (quick.next(); skipped + rows < max && quick.hasRow(); quick.next()) {
                    rows++;
                }
                if (isSettled(quick)) {
                    return skipped + rows;
                }
                seek(key); // skipping deleted rows needs the last key before them, so repeat these steps
            }
            for (int i = 0; i < rows; i++) {
                next();
            }
            skipped += rows;
        }
        return skipped;
    }

    public void previous() {
        if (here == quick) {
            quick.previous();
            if (isSettled(quick)) {
                return;
            }
        }
        seekBefore(key);
    }

    /** Goes to the next row, or in reverse to the previous one. */
    public void step(boolean reverse) {
        if (reverse) {
            previous();
        } else {
            next();
        }
    }

    /** Moves to a scan's current row, if it has one. Returns false if the scan gave up. */
    private boolean isSettled(Scan scan) {
        here = scan.hasRow() ? scan : null;
        if (here != null) {
            key = scan.key();
        }
        return here != null || scan.isAtEnd();
    }

    /** Goes to the first row at or after a key. */
    public void seek(byte[] target) {
        here = null;
        byte[] at = Arrays.compareUnsigned(target, from) < 0 ? from : target;
        while (at != null && (before == null || Arrays.compareUnsigned(at, before) < 0)) {
            DeletedRange deleted = deletedRanges.at(at, sequence);
            if (deleted != null) {
                at = deleted.end();
                continue;
            }
            quick.seek(at);
            if (isSettled(quick)) {
                return;
            }
            byte[] next = deletedRanges.nextStart(at, sequence);
            byte[] end = next == null || (before != null && Arrays.compareUnsigned(before, next) < 0) ? before : next;
            scan(at, end).toFirst();
            if (hasSettledThoroughly()) {
                database.addDeletedRange(family, at, key, sequence);
                return;
            }
            database.addDeletedRange(family, at, end, sequence);
            at = end;
        }
    }

    /** Goes to the last row before a key. */
    public void seekBefore(byte[] target) {
        seekBackwards(before != null && Arrays.compareUnsigned(before, target) < 0 ? before : target);
    }

    public void toLast() {
        seekBackwards(before);
    }

    /** @param target null for the end of the family */
    private void seekBackwards(byte @Nullable [] target) {
        here = null;
        byte[] to = target;
        while (to == null || Arrays.compareUnsigned(from, to) < 0) {
            DeletedRange deleted = deletedRanges.before(to, sequence);
            if (deleted != null) {
                to = deleted.start();
                continue;
            }
            quickBefore(to);
            if (isSettled(quick)) {
                return;
            }
            byte[] previous = deletedRanges.previousEnd(to, sequence);
            byte[] start = previous == null || Arrays.compareUnsigned(previous, from) < 0 ? from : previous;
            scan(start, to).toLast();
            if (hasSettledThoroughly()) {
                database.addDeletedRange(family, successor(key), to, sequence);
                return;
            }
            database.addDeletedRange(family, start, to, sequence);
            to = start;
        }
    }

    private void quickBefore(byte @Nullable [] to) {
        if (to == null) {
            quick.toLast();
            return;
        }
        quick.seekBackTo(to);
        if (quick.hasRow() && Arrays.equals(quick.key(), to)) {
            quick.previous();
        }
    }

    private Scan scan(byte[] start, byte @Nullable [] end) {
        if (thorough != null) {
            thorough.close();
        }
        thorough = scans.open(start, end, 0);
        return thorough;
    }

    private boolean hasSettledThoroughly() {
        return isSettled(Objects.requireNonNull(thorough)) && here != null;
    }

    /** Goes past the last row. */
    public void toEnd() {
        here = null;
    }

    @Override
    public void close() {
        if (thorough != null) {
            thorough.close();
        }
        quick.close();
    }

    private static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
