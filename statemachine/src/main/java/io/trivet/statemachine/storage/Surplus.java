package io.trivet.statemachine.storage;

import io.trivet.statemachine.storage.Database.View;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Estimates what a store's files hold besides its current data: garbage, which this node can reclaim, and history, which
 * becomes garbage when it is compacted. Long values count uncompressed, so the estimates are rather too high. They fall to
 * nothing once all is reclaimed. One thread, while the view is open.
 */
public final class Surplus {
    /** Bounds the time of an estimate. Later history is looked at once this part is compacted. */
    private static final int MAX_NOTES = 50_000;

    /** RocksDB estimates the size of a range of rows in whole blocks. */
    private static final long INACCURACY_BYTES = 64 << 10;

    private final DatabaseFiles files;
    private final View view;
    private final StoreState state;
    private final long garbageBytes;
    private final long replacingBytes;
    private final long fileBytes;

    /** The size of the history's tables, for each byte of its changes. */
    private final double withNotes;

    private int notesRead;

    /** The garbage is measured before the files. What is reclaimed meanwhile thus never counts as data. */
    public Surplus(Database database, GarbageCollector collector, View view) {
        this.files = database.files();
        this.view = view;
        this.state = Meta.state(view);
        this.withNotes = 1 + (double) files.tableBytes(Family.HISTORY) / Math.max(1, files.tableBytes(Family.CHANGES));
        this.garbageBytes = changeBytes(0, state.compactedRevision()) + collector.garbageBytes();
        this.replacingBytes = files.newTableBytes(Family.LATEST) + files.newTableBytes(Family.META);
        this.fileBytes = files.figures().tableBytes();
    }

    public long garbageBytes() {
        return garbageBytes;
    }

    /** How many notes of long values the estimates have read so far, which is most of their work. */
    public int notesRead() {
        return notesRead;
    }

    /**
     * Whether the files may shrink to a size without the loss of current data.
     *
     * @param keptBytes how much of the newest history stays in any case
     */
    public boolean mayShrinkTo(long bytes, long keptBytes) {
        long missing = fileBytes - garbageBytes - replacingBytes + INACCURACY_BYTES - bytes;
        return missing <= 0 || (bytes > 0 && new History(missing + keptBytes).exceeds(missing + keptBytes));
    }

    /** Like {@link #mayShrinkTo}, but counts only on the garbage, and on the history that it has looked at. */
    public boolean willShrinkTo(long bytes, long keptBytes) {
        long missing = fileBytes - garbageBytes - bytes;
        return missing <= 0 || new History(missing + keptBytes).bytesBefore(keptBytes) >= missing;
    }

    /**
     * The lowest revision up to which the store has to be compacted for its files to shrink to a size; 0 if they can do that
     * already.
     *
     * @param keptBytes about how much of the newest history stays in any case
     */
    public long compactionFor(long bytes, long keptBytes) {
        long missing = fileBytes - garbageBytes - bytes;
        if (missing <= 0) {
            return 0;
        }
        History history = new History(missing + keptBytes);
        long freed = Math.min(missing, history.bytesBefore(keptBytes));
        return freed <= 0 ? 0 : history.firstWith(freed);
    }

    private long changeBytes(long first, long last) {
        return (long) (withNotes * files.tableBytes(Family.CHANGES, Keys.change(first, 0), Keys.change(last + 1, 0)));
    }

    /** The oldest part of the history. */
    private final class History {
        /** The total length of the long values that were superseded up to a revision. */
        private final NavigableMap<Long, Long> values = new TreeMap<>();

        /** The last revision of this part. */
        private final long last;

        /** Reads until the long values alone exceed {@code enough} bytes. */
        History(long enough) {
            long bytes = 0;
            try (Cursor notes = SupersededValues.notes(view)) {
                for (int count = 0; notes.hasRow() && bytes <= enough && count < MAX_NOTES; count++) {
                    bytes += SupersededValues.bytes(notes.value());
                    values.put(Keys.notedRevision(notes.key()), bytes);
                    notes.next();
                    notesRead++;
                }
                last = notes.hasRow() ? values.lastKey() : state.revision();
            }
        }

        boolean isWhole() {
            return last == state.revision() && values.size() < MAX_NOTES;
        }

        boolean exceeds(long bytes) {
            return !isWhole() || bytesUpTo(last) > bytes;
        }

        /** The size of this part, without what it has of the newest {@code keptBytes} of the history. */
        long bytesBefore(long keptBytes) {
            return bytesUpTo(last) - (isWhole() ? keptBytes : 0);
        }

        long bytesUpTo(long revision) {
            Map.Entry<Long, Long> superseded = values.floorEntry(revision);
            return changeBytes(state.compactedRevision() + 1, revision)
                    + (superseded == null ? 0 : superseded.getValue());
        }

        /** The first revision up to which the history has a size. */
        long firstWith(long bytes) {
            long low = state.compactedRevision() + 1;
            long high = last;
            while (low < high) {
                long middle = (low + high) >>> 1;
                if (bytesUpTo(middle) >= bytes) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return high;
        }
    }
}
