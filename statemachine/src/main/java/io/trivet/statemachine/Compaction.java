package io.trivet.statemachine;

import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.CompactedDeletions;
import io.trivet.statemachine.storage.CompactedDeletions.Deletion;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.SupersededValues;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Deletes the history that no readable revision needs. A change and the record that it superseded are needed only for
 * reads at an earlier revision. They share one row, and the compacted rows are adjacent, so one range deletion removes
 * them. Their notes in {@code history} and their long values are deleted one by one. So the cost grows with the number
 * of those and of deletions, and hardly with other writes. Runs on the apply thread.
 */
final class Compaction {
    private static final long MAX_REVISIONS = 2_000;
    private static final int MAX_NOTES = 20_000;

    /** The maximum total size of the keys in the notes of one step. */
    private static final int MAX_NOTE_BYTES = 8 << 20;

    private Compaction() {}

    /**
     * The revision at which the next step stops: at most the target, with a bounded number of notes and long values
     * before it. It advances by at least one revision.
     */
    static long step(View view, long target) {
        long first = Meta.state(view).compactedRevision() + 1;
        long last = lastWithFewNotes(view, first, Math.min(target, first + MAX_REVISIONS), Keys::note);
        return lastWithFewNotes(view, first, last, revision -> Keys.supersededValue(revision, 0));
    }

    /** @param notes maps a revision to the row key at which its notes begin */
    private static long lastWithFewNotes(View view, long first, long last, LongFunction<byte[]> notes) {
        try (Cursor rows = view.rows(Family.HISTORY, notes.apply(first), notes.apply(last + 1))) {
            for (long count = 0, bytes = 0; rows.hasRow() && count < MAX_NOTES && bytes < MAX_NOTE_BYTES; count++) {
                bytes += rows.value().length;
                rows.next();
            }
            return rows.hasRow() ? Math.max(first, Keys.notedRevision(rows.key()) - 1) : last;
        }
    }

    /**
     * Adds the deletions of the revisions from {@code first} to {@code end} (exclusive) to the store's
     * {@link CompactedDeletions}. Every deletion has a note in {@code history}.
     */
    static void summarize(Database database, ApplyBatch pending, long first, long end) {
        int atOnce = pending.level() >= Level.LARGE_DELETIONS ? MAX_NOTES : Integer.MAX_VALUE;
        CompactedDeletions summary = CompactedDeletions.of(database);
        List<Deletion> deletions = new ArrayList<>();
        try (Cursor notes = database.rows(Family.HISTORY, Keys.note(first), Keys.note(end))) {
            for (; notes.hasRow(); notes.next()) {
                long revision = Keys.notedRevision(notes.key());
                byte[] row = database.get(Family.CHANGES, Keys.change(revision, Keys.notedOrdinal(notes.key())));
                if (row == null) {
                    throw new StoreException("the store has lost the change of revision " + revision);
                }
                Change change = Change.decode(row);
                if (change.kind() != Change.Kind.PUT) {
                    if (deletions.size() == atOnce) {
                        summary = summary.with(deletions);
                        deletions.clear();
                    }
                    deletions.add(Deletion.of(change.key(), revision));
                }
                pending.reportProgress();
            }
        }
        if (!deletions.isEmpty() || summary.entries().isEmpty()) { // an empty one may not be stored yet
            summary.with(deletions).put(pending.batch());
        }
    }

    /**
     * Deletes all changes from revision {@code first} to the batch's compacted revision. One revision may have more notes
     * than fit into memory, so this may write {@linkplain ApplyBatch#writeStep steps}. The notes by revision go last: after
     * a crash, they lead to the same rows again.
     */
    static void delete(Database database, ApplyBatch pending, long first) {
        Batch batch = pending.batch();
        long end = pending.state().compactedRevision() + 1;
        Runnable step = () -> {
            pending.reportProgress();
            if (pending.level() >= Level.LARGE_DELETIONS && pending.isStepFull()) {
                Meta.putNumber(batch, Meta.COMPACTING, first);
                pending.writeStep();
            }
        };
        try (View view = database.view();
                Cursor notes = view.rows(Family.HISTORY, Keys.note(first), Keys.note(end))) {
            for (; notes.hasRow(); notes.next()) {
                batch.delete(Family.HISTORY, Keys.history(notes.value(), Keys.notedRevision(notes.key())));
                step.run();
            }
            SupersededValues.delete(view, batch, first, end, step);
        }
        batch.delete(Family.HISTORY, Keys.note(first), Keys.note(end));
        batch.delete(Family.CHANGES, Keys.change(first - 1, 0), Keys.change(end, 0)); // also a recalled revision
        batch.delete(Family.META, Meta.COMPACTING);
    }
}
