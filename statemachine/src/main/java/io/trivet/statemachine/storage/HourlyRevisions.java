package io.trivet.statemachine.storage;

import io.trivet.statemachine.storage.Database.Batch;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The revisions that the store had reached by full hours of the {@link ClusterTime}, in rows of {@code meta}. They tell the age of a
 * revision across restarts, and without a wall clock. Stateless. The rows exist from {@link Level#STAMPS} on.
 */
public final class HourlyRevisions {
    private static final byte HOUR = 18;
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    private HourlyRevisions() {}

    /** Notes the store's revision at a time of the cluster, unless an earlier hour has it. Earlier notes must be in the database. */
    public static void note(RowSource rows, Batch batch, long clusterMillis, StoreState state) {
        long hour = Math.ceilDiv(clusterMillis, HOUR_MILLIS);
        if (state.revision() > Math.max(state.compactedRevision(), byHour(rows, hour))) {
            Meta.putNumber(batch, Meta.rowKey(HOUR, hour), state.revision());
        }
    }

    /** A revision that the store had reached by a time of the cluster; 0 if none is known. */
    public static long reachedBy(RowSource rows, long clusterMillis) {
        return clusterMillis < 0 ? 0 : byHour(rows, clusterMillis / HOUR_MILLIS);
    }

    private static long byHour(RowSource rows, long hour) {
        RowSource.Row last = rows.lastRow(Family.META, Meta.rowKey(HOUR, 0), Meta.rowKey(HOUR, hour));
        return last == null ? 0 : ByteBuffer.wrap(last.value()).getLong();
    }

    /** Adds the deletion of the notes up to a revision to a batch. */
    public static void compact(RowSource rows, Batch batch, long revision) {
        try (Cursor hours = Meta.rows(rows, HOUR)) {
            for (; hours.hasRow() && ByteBuffer.wrap(hours.value()).getLong() <= revision; hours.next()) {
                batch.delete(Family.META, hours.key());
            }
        }
    }
}
