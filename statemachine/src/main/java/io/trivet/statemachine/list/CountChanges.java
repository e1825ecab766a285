package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.StoreState;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Caches the creations and deletions of a run of consecutive revisions. A range's count at an earlier revision is its
 * current count, minus the net additions since. Counts load them from {@code changes} on demand, each change once, so
 * writes pay nothing. A change above the compacted revision is the same in each view that has it. Thread-safe; for the
 * views of one database.
 */
final class CountChanges {
    /** The maximum number of changes read at once. Other counts at past revisions block meanwhile. */
    private static final int MAX_CHANGES = 50_000;

    /**
     * How many changes a count may read per key in its range. That takes a few times as long as walking the keys, but
     * serves later counts too.
     */
    private static final int CHANGES_PER_KEY = 4;

    private static final int FEW_CHANGES = 64;
    private static final long MAX_BYTES = 4 << 20;

    /** The approximate memory of a step, excluding its key. */
    private static final int STEP_BYTES = 56;

    /** The creations and deletions after revision {@link #from} and up to {@link #to}, in order. */
    private final Deque<Step> steps = new ArrayDeque<>();

    private long from;
    private long to;
    private long bytes;

    /** @param more 1 for a creation, -1 for a deletion */
    private record Step(long revision, byte[] key, int more) {
        int bytes() {
            return STEP_BYTES + key.length;
        }
    }

    /**
     * How many more records a range has in a view than at an earlier revision, which must be readable in the view.
     *
     * @param keys how many records the range has in the view
     * @return null if that would take too long; what was read meanwhile helps the next call
     */
    synchronized @Nullable Long addedSince(long revision, View view, StoreState state, KeyRange range, long keys) {
        long affordable = FEW_CHANGES + CHANGES_PER_KEY * keys;
        boolean isOfUse = revision < to; // then the view has all changes after the run
        long unread = isOfUse
                ? Math.max(0, from - revision) + Math.max(0, state.revision() - to)
                : state.revision() - revision;
        if (unread > affordable || from > state.revision()) {
            return null;
        } else if (!isOfUse) {
            steps.clear();
            bytes = 0;
            from = state.revision();
            to = from;
        }
        long max = Math.min(affordable, MAX_CHANGES);
        readLater(view, state.revision(), max);
        readEarlier(view, revision, max);
        if (from > revision || to < state.revision()) {
            return null;
        }
        long added = 0;
        for (Step step : steps) {
            if (step.revision() > revision && step.revision() <= state.revision() && range.contains(step.key())) {
                added += step.more();
            }
        }
        return added;
    }

    /** Extends the run towards a later revision. The oldest steps are evicted to make room. */
    private void readLater(View view, long revision, long max) {
        if (to < revision) {
            Deque<Step> found = new ArrayDeque<>();
            try (Cursor changes = changes(view, to, revision)) {
                Long next = read(changes, false, max, found);
                to = next == null ? revision : next - 1;
            }
            for (Step step : found) {
                steps.addLast(step);
                bytes += step.bytes();
            }
            while (!steps.isEmpty()
                    && (bytes > 2 * MAX_BYTES || steps.getFirst().revision() <= from)) {
                from = steps.getFirst().revision();
                bytes -= steps.removeFirst().bytes();
            }
        }
    }

    /** Extends the run towards an earlier revision, while there is room. */
    private void readEarlier(View view, long revision, long max) {
        if (from > revision && bytes < MAX_BYTES) {
            Deque<Step> found = new ArrayDeque<>();
            try (Cursor changes = changes(view, revision, from)) {
                changes.toLast();
                Long next = read(changes, true, max, found);
                from = next == null ? revision : next;
            }
            for (Step step : found) {
                steps.addFirst(step);
                bytes += step.bytes();
            }
        }
    }

    private static Cursor changes(View view, long after, long upTo) {
        return view.rows(Family.CHANGES, Keys.change(after + 1, 0), Keys.change(upTo + 1, 0));
    }

    /**
     * Reads the complete revisions among the next {@code max} changes: a single revision may not fit into memory. Returns
     * the first revision that it has not read; null for none.
     */
    private static @Nullable Long read(Cursor changes, boolean reverse, long max, Deque<Step> found) {
        long left = max;
        long foundBytes = 0;
        for (; changes.hasRow(); changes.step(reverse)) {
            long revision = ByteBuffer.wrap(changes.key()).getLong();
            if (left <= 0 || foundBytes > MAX_BYTES) {
                found.removeIf(step -> step.revision() == revision);
                return revision;
            }
            byte[] row = changes.value();
            Change change = Change.decode(row);
            if (change.keyDelta() != 0) {
                found.addLast(new Step(revision, change.key(), change.keyDelta()));
                foundBytes += found.getLast().bytes();
            }
            left -= 1 + row.length / LongValues.MIN_BYTES; // below level 8, long values are in the rows
        }
        return null;
    }
}
