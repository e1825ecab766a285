package io.trivet.statemachine.quota;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RowSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All quotas, in memory and in rows of {@code meta}. Every change of a row of {@code latest} must be reported to {@link #replaced}, so that
 * their usage is exact. The apply thread owns it.
 */
public final class Quotas {
    /** The limit on the number of quotas. Each has series in the metrics. */
    public static final int MAX_QUOTAS = 1_000;

    private static final byte QUOTA = 16;

    private final NavigableMap<byte[], Quota> byPrefix = new TreeMap<>(Arrays::compareUnsigned);

    /** The prefixes whose rows are out of date. */
    private final Set<byte[]> unwritten = new TreeSet<>(Arrays::compareUnsigned);

    public Quotas(RowSource rows) {
        all(rows).forEach(quota -> byPrefix.put(quota.prefix(), quota));
    }

    /** Reads the stored quotas, in the order of their prefixes. Any thread. */
    public static List<Quota> all(RowSource source) {
        List<Quota> all = new ArrayList<>();
        try (Cursor rows = Meta.rows(source, QUOTA)) {
            for (; rows.hasRow(); rows.next()) {
                ByteReader in = new ByteReader(rows.value(), "quota");
                all.add(Quota.read(Arrays.copyOfRange(rows.key(), 1, rows.key().length), in));
                in.end();
            }
        }
        return all;
    }

    public boolean isEmpty() {
        return byPrefix.isEmpty();
    }

    /** The quotas whose prefixes a key has, innermost first. */
    List<Quota> over(byte[] key) {
        List<Quota> found = new ArrayList<>();
        Map.Entry<byte[], Quota> next = byPrefix.floorEntry(key);
        while (next != null) {
            byte[] prefix = next.getKey();
            int common = Arrays.mismatch(prefix, key);
            if (common < 0 || common == prefix.length) {
                found.add(next.getValue());
                next = byPrefix.lowerEntry(prefix);
            } else {
                next = byPrefix.floorEntry(Arrays.copyOf(key, common));
            }
        }
        return found;
    }

    /** Counts a change of a key's row. */
    public void replaced(byte[] key, byte @Nullable [] previous, byte @Nullable [] row) {
        if (isEmpty()) {
            return;
        }
        long bytes = RecordCodec.size(key, row) - RecordCodec.size(key, previous);
        int keys = keyDelta(previous, row);
        if (bytes != 0 || keys != 0) {
            over(key).forEach(quota -> put(quota.plus(bytes, keys)));
        }
    }

    static int keyDelta(byte @Nullable [] previous, byte @Nullable [] row) {
        return (row == null ? 0 : 1) - (previous == null ? 0 : 1);
    }

    private void put(Quota quota) {
        byPrefix.put(quota.prefix(), quota);
        unwritten.add(quota.prefix());
    }

    /**
     * Sets the limits of a prefix. A new quota counts the records that it has, so all of them must be in the database.
     *
     * @param progress is called for each record
     * @return null if there are too many quotas
     */
    public @Nullable Quota set(Command.SetQuota limits, RowSource rows, Runnable progress) {
        Quota known = byPrefix.get(limits.prefix());
        if (known == null && byPrefix.size() == MAX_QUOTAS) {
            return null;
        }
        Quota unused = new Quota(limits.prefix(), limits.maxBytes(), limits.maxKeys(), 0, 0);
        Quota quota = known == null ? counted(unused, rows, progress) : unused.plus(known.bytes(), known.keys());
        put(quota);
        return quota;
    }

    private static Quota counted(Quota unused, RowSource source, Runnable progress) {
        long bytes = 0;
        long keys = 0;
        try (Cursor rows = source.rows(Family.LATEST, unused.prefix(), KeyRange.prefixEnd(unused.prefix()))) {
            for (; rows.hasRow(); rows.next(), keys++) {
                bytes += RecordCodec.size(rows.key(), rows.value());
                progress.run();
            }
        }
        return unused.plus(bytes, keys);
    }

    /** Removes the quota of a prefix, and returns it; null if there is none. */
    public @Nullable Quota remove(byte[] prefix) {
        unwritten.add(prefix);
        return byPrefix.remove(prefix);
    }

    /** Adds the quotas that have changed since the last call to a batch. */
    public void write(Batch batch) {
        for (byte[] prefix : unwritten) {
            Quota quota = byPrefix.get(prefix);
            if (quota == null) {
                batch.delete(Family.META, Meta.rowKey(QUOTA, prefix));
            } else {
                ByteWriter out = new ByteWriter(1 + 4 * Long.BYTES);
                quota.write(out);
                batch.put(Family.META, Meta.rowKey(QUOTA, prefix), out.toBytes());
            }
        }
        unwritten.clear();
    }

    /** @throws StoreException when the usage of a quota is not that of its records */
    public static void audit(RowSource rows) {
        for (Quota quota : all(rows)) {
            Quota actual = counted(new Quota(quota.prefix(), 0, 0, 0, 0), rows, () -> {});
            if (actual.bytes() != quota.bytes() || actual.keys() != quota.keys()) {
                throw new StoreException(
                        "the store contradicts itself: the usage of a quota is not that of its records");
            }
        }
    }
}
