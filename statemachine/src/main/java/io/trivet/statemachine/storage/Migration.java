package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.storage.Database.Batch;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A migration from etcd that is in progress: a row of {@code meta}. While it exists, clients cannot write and no lease
 * expires.
 *
 * @param source the id of etcd's cluster; {@link #ABORTED} once the records are being deleted
 * @param nextKey the first key that is not copied yet: empty at the start, null once all are copied
 * @param longValues the number of long values copied. etcd does not report a record's position in its revision, so this
 *     counter gives them distinct ordinals
 */
public record Migration(long source, byte @Nullable [] nextKey, long longValues) {
    public static final long ABORTED = 0;

    private static final byte[] ROW = "migration".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FINISHED = "migrated".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;

    /** Reads the migration in progress; null when there is none. */
    public static @Nullable Migration of(RowSource rows) {
        byte[] row = rows.get(Family.META, ROW);
        if (row == null) {
            return null;
        }
        ByteReader in = new ByteReader(row, "migration");
        in.version(VERSION);
        Migration migration = new Migration(in.number(), in.bool() ? in.bytes() : null, in.counter());
        in.end();
        return migration;
    }

    /** The revision at which the last migration was finished; 0 if it was not, or there was none. */
    public static long finishedAt(RowSource rows) {
        return Meta.number(rows, FINISHED, 0);
    }

    public static void putFinished(Batch batch, long revision) {
        Meta.putNumber(batch, FINISHED, revision);
    }

    /** Whether there is a migration, and it has not copied all keys yet. */
    public static boolean isPartial(@Nullable Migration migration) {
        return migration != null && migration.nextKey != null;
    }

    /** @param migration null for none */
    public static void put(Batch batch, @Nullable Migration migration) {
        if (migration == null) {
            batch.delete(Family.META, ROW);
            return;
        }
        ByteWriter out = new ByteWriter(32).unsignedByte(VERSION).number(migration.source);
        out.optionalBytes(migration.nextKey).counter(migration.longValues);
        batch.put(Family.META, ROW, out.toBytes());
    }
}
