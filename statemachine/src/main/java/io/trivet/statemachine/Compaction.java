package io.trivet.statemachine;

import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.Family;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.StoreState;

/**
 * Forgets what no readable revision can see. A change and the record that it superseded are needed only to read at an earlier
 * revision; they are one row, and all that go lie together, so they go at once. What {@code history} notes of them goes one by
 * one: the cost follows the number of deletions, and hardly that of writes. Runs on the apply thread.
 */
final class Compaction {
    private static final long MAX_REVISIONS = 2_000;
    private static final int MAX_NOTES = 20_000;

    private final Database database;
    private final PublishedState published;

    Compaction(Database database, PublishedState published) {
        this.database = database;
        this.published = published;
    }

    /** The last revision up to the target that has few deletions before it; at least the next one. */
    static long step(View view, long target) {
        long first = Meta.state(view).compactedRevision() + 1;
        long last = Math.min(target, first + MAX_REVISIONS);
        int notes = 0;
        try (Cursor rows = view.rows(Family.HISTORY, Keys.note(first), Keys.note(last + 1))) {
            for (; rows.hasRow(); rows.next()) {
                if (++notes > MAX_NOTES) {
                    return Math.max(first, Keys.notedRevision(rows.key()) - 1);
                }
            }
        }
        return last;
    }

    /**
     * Compacts. Readers learn of the new compacted revision before the first row disappears.
     *
     * @param goal the state to end in; everything but the applied index, the term, the clock and the compacted revision
     *     is as published
     */
    void run(StoreState goal) {
        StoreState start = published.state();
        published.publish(start.withCompactedRevision(goal.compactedRevision()));
        long first = start.compactedRevision() + 1;
        long end = goal.compactedRevision() + 1;
        try (Batch batch = database.batch();
                Cursor notes = database.rows(Family.HISTORY, Keys.note(first), Keys.note(end))) {
            for (; notes.hasRow(); notes.next()) {
                batch.delete(Family.HISTORY, Keys.history(notes.value(), Keys.notedRevision(notes.key())));
            }
            batch.delete(Family.HISTORY, Keys.note(first), Keys.note(end));
            batch.delete(Family.CHANGES, Keys.change(first, 0), Keys.change(end, 0));
            Meta.putState(batch, goal);
            database.write(batch);
        }
        published.publish(goal);
    }
}
