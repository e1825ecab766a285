package io.trivet.statemachine.expiry;

import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RowSource;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of {@code meta} that track expiry:
 *
 * <ul>
 *   <li>leases, by their id
 *   <li>the keys of each lease
 *   <li>the deadline index of leases, and of records with a TTL of their own
 * </ul>
 */
public final class ExpiryRows {
    static final byte[] TIME = {'t', 'i', 'm', 'e'};
    static final byte[] LAST_LEASE = {'l', 'e', 'a', 's', 'e'};

    static final byte DUE = 3;
    private static final byte LEASE = 4;
    static final byte KEY_OF_LEASE = 5;

    private static final byte RECORD = 0;
    private static final byte WHOLE_LEASE = 1;
    private static final int SUBJECT_AT = 2 + Long.BYTES;

    /** The limit on the size of the keys found at once, so that the log entry that expires them stays small. */
    private static final int MAX_KEY_BYTES = 1 << 20;

    /**
     * What has expired by the cluster's time in the log.
     *
     * @param keys the keys of records with a TTL of their own
     * @param time the cluster's time in the log
     * @param next when something else may expire; {@link Long#MAX_VALUE} when nothing can
     */
    public record Due(List<byte[]> keys, List<Long> leases, long time, long next) {
        /** Returns a copy whose {@link #next} is no later than this time. */
        public Due orAt(long end) {
            return end < next ? new Due(keys, leases, time, end) : this;
        }

        public boolean isEmpty() {
            return keys.isEmpty() && leases.isEmpty();
        }
    }

    private ExpiryRows() {}

    /** A cursor over the expiry rows from a row key on; null starts at the first. */
    static Cursor all(RowSource rows, byte @Nullable [] from) {
        return rows.rows(Family.META, from == null ? new byte[] {DUE} : from, new byte[] {KEY_OF_LEASE + 1});
    }

    /** The key of the record that an expiry row refers to; null if it refers to a lease. */
    static byte @Nullable [] recordKey(byte[] rowKey) {
        if (rowKey[0] == KEY_OF_LEASE) {
            return leasedKey(rowKey);
        }
        boolean isRecord = rowKey[0] == DUE && rowKey[SUBJECT_AT - 1] == RECORD;
        return isRecord ? Arrays.copyOfRange(rowKey, SUBJECT_AT, rowKey.length) : null;
    }

    static byte[] lease(long id) {
        return Meta.rowKey(LEASE, id);
    }

    static byte[] keyOfLease(long id, byte[] key) {
        return ByteBuffer.allocate(1 + Long.BYTES + key.length)
                .put(KEY_OF_LEASE)
                .putLong(id)
                .put(key)
                .array();
    }

    /** The reverse of {@link #keyOfLease}. */
    private static byte[] leasedKey(byte[] rowKey) {
        return Arrays.copyOfRange(rowKey, 1 + Long.BYTES, rowKey.length);
    }

    static byte[] dueKey(ExpiryTime expiry, byte[] key) {
        return dueKey(expiry.deadline(), RECORD, key);
    }

    static byte[] dueKey(ExpiryTime expiry, long lease) {
        return dueKey(expiry.deadline(), WHOLE_LEASE, Keys.number(lease));
    }

    private static byte[] dueKey(long deadline, byte kind, byte[] subject) {
        return ByteBuffer.allocate(SUBJECT_AT + subject.length)
                .put(DUE)
                .putLong(deadline)
                .put(kind)
                .put(subject)
                .array();
    }

    static byte[] ttl(ExpiryTime expiry) {
        return Keys.number(expiry.ttlMillis());
    }

    /** The lease with this id, or null. */
    public static @Nullable Lease find(RowSource rows, long id) {
        byte[] row = rows.get(Family.META, lease(id));
        return row == null ? null : Lease.decode(id, row);
    }

    /** Lists up to {@code max} leases with ids above {@code after}. */
    public static List<Lease> leases(View view, long after, int max) {
        List<Lease> leases = new ArrayList<>();
        try (Cursor rows = view.rows(Family.META, lease(after + 1), new byte[] {LEASE + 1})) {
            for (; rows.hasRow() && leases.size() < max; rows.next()) {
                leases.add(Lease.decode(ByteBuffer.wrap(rows.key()).getLong(1), rows.value()));
            }
        }
        return leases;
    }

    /** Passes all leases to a visitor, in the order of their ids. */
    public static void forEachLease(View view, Consumer<Lease> visitor) {
        try (Cursor rows = Meta.rows(view, LEASE)) {
            for (; rows.hasRow(); rows.next()) {
                visitor.accept(Lease.decode(ByteBuffer.wrap(rows.key()).getLong(1), rows.value()));
            }
        }
    }

    /** Lists up to {@code max} keys of a lease from {@code start} on, in order. */
    public static List<byte[]> keys(RowSource source, long lease, byte[] start, int max, long maxBytes) {
        List<byte[]> keys = new ArrayList<>();
        try (Cursor rows = keyRows(source, lease, start)) {
            for (long bytes = 0; rows.hasRow() && keys.size() < max && bytes < maxBytes; rows.next()) {
                keys.add(leasedKey(rows.key()));
                bytes += keys.getLast().length;
            }
        }
        return keys;
    }

    private static Cursor keyRows(RowSource rows, long lease, byte[] start) {
        return rows.rows(Family.META, keyOfLease(lease, start), KeyRange.prefixEnd(Meta.rowKey(KEY_OF_LEASE, lease)));
    }

    /** Receives the keys of leases. */
    @FunctionalInterface
    public interface KeyVisitor {
        /** Returns false to stop. */
        boolean visit(byte[] key, long lease);
    }

    /** Passes the keys of all leases to a visitor; returns false if the visitor stopped early. */
    public static boolean visitKeysOfLeases(View view, KeyVisitor visitor) {
        try (Cursor rows = Meta.rows(view, KEY_OF_LEASE)) {
            for (; rows.hasRow(); rows.next()) {
                byte[] row = rows.key();
                if (!visitor.visit(leasedKey(row), ByteBuffer.wrap(row).getLong(1))) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Passes the keys of records with a TTL of their own to a visitor, earliest deadline first. Returns false if it
     * stopped early.
     *
     * @param maxLeases it also stops after this many rows of leases, which the visitor cannot count
     */
    public static boolean visitKeysWithTtl(View view, long maxLeases, Predicate<byte[]> visitor) {
        long leases = 0;
        try (Cursor rows = Meta.rows(view, DUE)) {
            for (; rows.hasRow(); rows.next()) {
                byte[] row = rows.key();
                boolean continues = row[SUBJECT_AT - 1] == WHOLE_LEASE
                        ? ++leases < maxLeases
                        : visitor.test(Arrays.copyOfRange(row, SUBJECT_AT, row.length));
                if (!continues) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Whether each key of a lease lies in one of the ranges. Takes at most one seek per range, however many keys there
     * are.
     */
    public static boolean areKeysWithin(View view, long lease, List<KeyRange> ranges) {
        try (Cursor rows = keyRows(view, lease, new byte[0])) {
            while (rows.hasRow()) {
                byte[] key = leasedKey(rows.key());
                KeyRange range = ranges.stream()
                        .filter(one -> one.contains(key))
                        .findFirst()
                        .orElse(null);
                if (range == null) {
                    return false;
                } else if (range.end() == null) {
                    return true;
                }
                rows.seek(keyOfLease(lease, range.end()));
            }
        }
        return true;
    }

    /** Whether a lease can be looked up without reading a file. */
    public static boolean isInMemory(Database database, long id) {
        return database.tryGet(Family.META, lease(id)) != null;
    }

    /** The record with its effective expiry: its own, or that of its lease while the lease exists. */
    public static KeyRecord withExpiry(RowSource rows, ClusterTime time, KeyRecord record) {
        if (record.lease() == 0) {
            ExpiryTime expiry = record.expiryAt(time);
            return Objects.equals(expiry, record.expiry()) ? record : record.withExpiry(expiry);
        }
        Lease lease = find(rows, record.lease());
        return record.withExpiry(lease == null ? null : time.renewed(lease.expiry()));
    }

    /**
     * Finds what is due by the stored deadlines. That includes leases and locks that a new leader has renewed since.
     * Expiry then stores their new deadlines, so each is found only once per change of leader.
     *
     * @param max the maximum number of records and leases
     */
    public static Due findDue(View view, int max) {
        ClusterTime time = ClusterTime.decode(view.get(Family.META, TIME));
        List<byte[]> keys = new ArrayList<>();
        List<Long> leases = new ArrayList<>();
        long next = Long.MAX_VALUE;
        long keyBytes = 0;
        try (Cursor rows = Meta.rows(view, DUE)) {
            for (; rows.hasRow(); rows.next()) {
                byte[] row = rows.key();
                long deadline = ByteBuffer.wrap(row).getLong(1);
                boolean isLease = row[SUBJECT_AT - 1] == WHOLE_LEASE;
                ExpiryTime expiry = new ExpiryTime(ByteBuffer.wrap(rows.value()).getLong(), deadline);
                long end = isLease && !time.renewed(expiry).equals(expiry) ? deadline : time.effectiveDeadline(expiry);
                next = Math.min(next, end);
                if (deadline >= time.millis() || keys.size() + leases.size() == max || keyBytes > MAX_KEY_BYTES) {
                    break;
                } else if (end < time.millis() && isLease) {
                    leases.add(ByteBuffer.wrap(row).getLong(SUBJECT_AT));
                } else if (end < time.millis()) {
                    keys.add(Arrays.copyOfRange(row, SUBJECT_AT, row.length));
                    keyBytes += row.length;
                }
            }
        }
        return new Due(keys, leases, time.millis(), next);
    }
}
