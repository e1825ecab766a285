package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds the revision that the store had at a time, from the {@link Stamp}s of its revisions. It decides nothing in the store.
 *
 * <p>Stamps ascend, except where a leader's wall clock was set back, or was behind that of the leader before. Each such step has a row
 * in {@code meta}, so a binary search between two steps is exact, and other writes pay for no index. The revisions after a
 * step count as no earlier than the one before it, unless that one is still to come at the time in question. So a clock that was far off
 * for a while misplaces only its own revisions, and a time after all stamps has the newest revision.
 *
 * <p>Stateless. The rows exist from {@link Level#STAMPS} on.
 */
public final class RevisionTimes {
    private static final byte[] OLDEST = "oldest-time".getBytes(StandardCharsets.US_ASCII);
    private static final byte STEP_BACK = 17;

    private RevisionTimes() {}

    /** The store had this revision at this time. */
    public record Moment(long revision, long millis) {}

    /** Stores the oldest moment that is known. All later revisions must have stamps. */
    public static void beginAt(Batch batch, Moment oldest) {
        batch.put(
                Family.META,
                OLDEST,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(oldest.revision())
                        .putLong(oldest.millis())
                        .array());
    }

    /** The oldest moment that is known; null before {@link Level#STAMPS}. */
    public static @Nullable Moment oldest(RowSource rows) {
        byte[] row = rows.get(Family.META, OLDEST);
        return row == null
                ? null
                : new Moment(
                        ByteBuffer.wrap(row).getLong(), ByteBuffer.wrap(row).getLong(Long.BYTES));
    }

    /** Notes that the stamp of the next revision may be earlier than that of this one. */
    public static void stepBackAfter(Batch batch, long revision) {
        batch.put(Family.META, Meta.rowKey(STEP_BACK, revision), new byte[0]);
    }

    /** Adds to a batch what a compaction up to a revision changes. That revision must still be in the database. */
    public static void compact(RowSource rows, Batch batch, long revision) {
        Moment oldest = oldest(rows);
        if (oldest != null && revision > oldest.revision()) {
            beginAt(batch, moment(rows, revision));
            try (Cursor steps =
                    rows.rows(Family.META, Meta.rowKey(STEP_BACK, 0), Meta.rowKey(STEP_BACK, revision + 1))) {
                for (; steps.hasRow(); steps.next()) {
                    batch.delete(Family.META, steps.key());
                }
            }
        }
    }

    /** The revision that the store had at a time; empty if that time is before the {@link #oldest} moment. */
    public static OptionalLong revisionAt(View view, long millis) {
        Moment best = oldest(view);
        if (best == null || millis < best.millis()) {
            return OptionalLong.empty();
        }
        long newest = Meta.state(view).revision();
        long after = best.revision();
        try (Cursor steps =
                view.rows(Family.META, Meta.rowKey(STEP_BACK, after + 1), Meta.rowKey(STEP_BACK, newest + 1))) {
            for (; steps.hasRow(); steps.next()) {
                long last = ByteBuffer.wrap(steps.key()).getLong(1);
                best = search(view, after, last, millis, best);
                after = last;
            }
        }
        return OptionalLong.of(search(view, after, newest, millis, best).revision());
    }

    /** Searches the revisions after one, up to another, whose stamps ascend. Returns {@code best} unless it finds one as late, or
     * these revisions follow it directly. */
    private static Moment search(View view, long after, long last, long millis, Moment best) {
        Moment found = best;
        long low = after + 1;
        long high = last;
        for (long next = high; low <= high; next = low + (high - low) / 2) { // most runs end before the time
            Moment moment = moment(view, next);
            if (moment.millis() > millis) {
                high = next - 1;
            } else {
                low = next + 1;
                if (best.revision() == after || moment.millis() >= best.millis()) {
                    found = new Moment(next, Math.max(best.millis(), moment.millis()));
                }
            }
        }
        return found;
    }

    private static Moment moment(RowSource rows, long revision) {
        Stamp stamp = Stamp.of(rows, revision);
        if (stamp == null) {
            throw new StoreException("the store has lost the time of revision " + revision);
        }
        return new Moment(revision, stamp.millis());
    }
}
