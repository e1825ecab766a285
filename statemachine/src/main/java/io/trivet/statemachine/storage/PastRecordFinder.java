package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.RowSource.Row;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the record that a key had at an earlier revision. It walks back along the chain of versions, from the key's
 * first noted change after that revision, or else from the current record.
 */
public final class PastRecordFinder {
    private final RowSource rows;
    private final LongSupplier compactedRevision;

    /**
     * @param rows the database, or a view of it
     * @param compactedRevision the revision up to which changes may be missing; called after one was found missing
     */
    public PastRecordFinder(RowSource rows, LongSupplier compactedRevision) {
        this.rows = rows;
        this.compactedRevision = compactedRevision;
    }

    /**
     * The key's row at a revision, null when it had none. It may also be null, or wrong, when the revision is
     * compacted.
     *
     * @param current the key's current row, null when it has none
     */
    public byte @Nullable [] rowAt(byte[] key, byte @Nullable [] current, long revision) {
        return rowAt(
                current,
                revision,
                () -> rows.lastRow(Family.HISTORY, Keys.newestHistory(key), Keys.history(key, revision + 1)));
    }

    /**
     * Finds a row like {@link #rowAt(byte[], byte[], long)}, for a caller that has a cheaper way to the key's notes.
     *
     * @param firstNote finds the row of the key's first noted change after the revision; null if there is none
     */
    public byte @Nullable [] rowAt(byte @Nullable [] current, long revision, Supplier<@Nullable Row> firstNote) {
        byte[] row = current;
        if (row == null || isAfter(row, revision)) {
            Row noted = firstNote.get();
            row = noted == null ? row : supersededBy(Keys.historyRevision(noted.key()), Change.ordinal(noted.value()));
        }
        while (row != null && isAfter(row, revision)) {
            Version version = Version.of(row);
            row = supersededBy(version.modRevision(), version.ordinal());
        }
        return row;
    }

    private static boolean isAfter(byte[] row, long revision) {
        return Version.of(row).modRevision() > revision;
    }

    /** The row that a change superseded, null when there was none; null also when the change is compacted. */
    private byte @Nullable [] supersededBy(long revision, int ordinal) {
        byte[] change = rows.get(Family.CHANGES, Keys.change(revision, ordinal));
        if (change != null) {
            return Change.decode(change).previous();
        } else if (revision > compactedRevision.getAsLong()) {
            throw new StoreException("the store has lost the change of revision " + revision);
        }
        return null;
    }
}
