package io.trivet.statemachine.expiry;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.expiry.ExpiryRows.KeyVisitor;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RowSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code meta} that index the locks: the keys of Trivet's locks, and the keys in the queues of etcd's locks
 * and elections. They are written from {@link Level#LOCK_INDEX} on. Older locks are added in steps, each of which
 * examines some of the records that expire; until the last step the index is incomplete. An instance writes the index into
 * one batch, on the apply thread. The static methods read it, on any thread.
 */
public final class LockIndex {
    private static final byte LOCK = 11;
    private static final byte QUEUE_KEY = 12;

    /**
     * The row that holds the key in {@link ExpiryRows} at which the next step begins. It is absent before the first
     * step, and empty after the last.
     */
    private static final byte[] PROGRESS = {'l', 'o', 'c', 'k', 's'};

    private static final byte[] NONE = {};
    private static final char AFTER_SLASH = '/' + 1;

    /** The limits of one step, which blocks writes. */
    private static final int MAX_STEP_ROWS = 2_000;

    private static final long MAX_STEP_BYTES = 8 << 20;

    private final Database database;
    private final Batch batch;

    /** The queue keys that the batch indexes, and the database may lack. */
    private final NavigableSet<byte[]> unwritten = new TreeSet<>(Arrays::compareUnsigned);

    public LockIndex(Database database, Batch batch) {
        this.database = database;
        this.batch = batch;
    }

    /** Updates the index for a change of a key's record. */
    public void replaced(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        if (RecordCodec.isLock(before) && !RecordCodec.isLock(after)) {
            batch.delete(Family.META, Meta.rowKey(LOCK, key));
        }
        if (queueLease(key, before) != 0 && queueLease(key, after) == 0) {
            batch.delete(Family.META, Meta.rowKey(QUEUE_KEY, key));
        }
        add(key, after); // even if it was a lock before, as the index may lack it
    }

    private void add(byte[] key, byte @Nullable [] row) {
        if (RecordCodec.isLock(row)) {
            batch.put(Family.META, Meta.rowKey(LOCK, key), NONE);
        }
        long lease = queueLease(key, row);
        if (lease != 0) {
            Meta.putNumber(batch, Meta.rowKey(QUEUE_KEY, key), lease);
            unwritten.add(key);
        }
    }

    /** Called once the batch is written to the database. */
    public void written() {
        unwritten.clear();
    }

    /**
     * Whether any client is in the etcd queue of a name. The result does not depend on when the batch is written. Takes one seek for each
     * directory right below the name that has other queues.
     *
     * @param currentRow returns a key's row, including the batch's changes
     * @param progress called for each row of the index
     */
    public boolean hasQueue(byte[] name, Function<byte[], byte @Nullable []> currentRow, Runnable progress) {
        Predicate<byte[]> isQueued = key -> Arrays.equals(name, queueName(key, currentRow.apply(key)));
        byte[] first = followedBy(name, name.length, '/');
        byte[] end = followedBy(name, name.length, AFTER_SLASH);
        try (Cursor rows = database.rows(Family.META, Meta.rowKey(QUEUE_KEY, first), Meta.rowKey(QUEUE_KEY, end))) {
            while (rows.hasRow()) {
                progress.run();
                byte[] key = Arrays.copyOfRange(rows.key(), 1, rows.key().length);
                int slash = new String(key, StandardCharsets.ISO_8859_1).indexOf('/', first.length);
                if (slash >= 0) {
                    rows.seek(Meta.rowKey(QUEUE_KEY, followedBy(key, slash, AFTER_SLASH)));
                } else if (isQueued.test(key)) {
                    return true;
                } else {
                    rows.next();
                }
            }
        }
        return unwritten.subSet(first, end).stream().anyMatch(isQueued);
    }

    /** The first bytes of a key, and one more. */
    private static byte[] followedBy(byte[] key, int length, char last) {
        byte[] bytes = Arrays.copyOf(key, length + 1);
        bytes[length] = (byte) last;
        return bytes;
    }

    /** The name of the etcd queue that a record is in; null if it is in none. */
    public static byte @Nullable [] queueName(byte[] key, byte @Nullable [] row) {
        long lease = queueLease(key, row);
        return lease == 0 ? null : Arrays.copyOf(key, queueNameLength(key, lease));
    }

    /** The lease of a record that is in an etcd queue, otherwise 0. */
    private static long queueLease(byte[] key, byte @Nullable [] row) {
        long lease = row != null && RecordCodec.expires(row)
                ? RecordCodec.fields(row).lease()
                : 0;
        return lease != 0 && queueNameLength(key, lease) >= 0 ? lease : 0;
    }

    /**
     * The length of the queue's name in a key; negative if it is not a queue key. Such a key is the name, a slash, and
     * the key's own lease in hex.
     */
    public static int queueNameLength(byte[] key, long lease) {
        byte[] end = ("/" + Long.toHexString(lease)).getBytes(StandardCharsets.US_ASCII);
        int slash = key.length - end.length;
        return slash >= 0 && Arrays.equals(key, slash, key.length, end, 0, end.length) ? slash : -1;
    }

    /** Indexes the next older locks, if any may be missing. All applied entries must be in the database. */
    public void addOlder() {
        byte[] from = database.get(Family.META, PROGRESS);
        if (from != null && from.length == 0) {
            return;
        }
        try (Cursor rows = ExpiryRows.all(database, from)) {
            long bytes = 0;
            for (int seen = 0; rows.hasRow() && seen < MAX_STEP_ROWS && bytes < MAX_STEP_BYTES; seen++, rows.next()) {
                byte[] key = ExpiryRows.recordKey(rows.key());
                byte[] row = key == null ? null : database.get(Family.LATEST, key);
                if (key != null && row != null) {
                    add(key, row);
                    bytes += key.length + row.length;
                }
            }
            batch.put(Family.META, PROGRESS, rows.hasRow() ? rows.key() : NONE);
        }
    }

    /** Whether the index has all locks. */
    public static boolean isComplete(RowSource rows) {
        return Arrays.equals(rows.get(Family.META, PROGRESS), NONE);
    }

    /**
     * Passes the keys of Trivet's locks in a range to a visitor, in order. Returns false if the visitor stopped early.
     */
    public static boolean visitLocks(View view, KeyRange keys, Predicate<byte[]> visitor) {
        return visit(view, LOCK, keys, (key, none) -> visitor.test(key));
    }

    /**
     * Passes the keys of etcd's queues in a range to a visitor, in order. Returns false if the visitor stopped early.
     */
    public static boolean visitQueueKeys(View view, KeyRange keys, KeyVisitor visitor) {
        return visit(
                view,
                QUEUE_KEY,
                keys,
                (key, lease) -> visitor.visit(key, ByteBuffer.wrap(lease).getLong()));
    }

    private static boolean visit(View view, byte kind, KeyRange keys, BiPredicate<byte[], byte[]> visitor) {
        byte[] end = keys.end();
        byte[] before = end == null ? new byte[] {(byte) (kind + 1)} : Meta.rowKey(kind, end);
        try (Cursor rows = view.rows(Family.META, Meta.rowKey(kind, keys.start()), before)) {
            for (; rows.hasRow(); rows.next()) {
                if (!visitor.test(Arrays.copyOfRange(rows.key(), 1, rows.key().length), rows.value())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Whether the index has the rows that a record needs. */
    static boolean has(View view, byte[] key, byte[] row) {
        return (!RecordCodec.isLock(row) || view.get(Family.META, Meta.rowKey(LOCK, key)) != null)
                && (queueLease(key, row) == 0 || view.get(Family.META, Meta.rowKey(QUEUE_KEY, key)) != null);
    }

    /** Whether each row of the index has a matching record. */
    static boolean hasOnlyLocks(View view) {
        return visitLocks(view, KeyRange.ALL, key -> RecordCodec.isLock(view.get(Family.LATEST, key)))
                && visitQueueKeys(
                        view, KeyRange.ALL, (key, lease) -> queueLease(key, view.get(Family.LATEST, key)) == lease);
    }
}
