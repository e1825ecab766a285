package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Database.Batch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code meta}: the format version, the cluster, its members, and the {@link StoreState}. The format follows the
 * cluster's {@link Level} and is one above it, so a build that is too old for the cluster refuses its store.
 *
 * <p>The keys of other rows are names too, or begin with a number: 1, 2, 13 and 14 {@code OutcomeQueue}, 3 to 5 {@code ExpiryRows}, 6 and 7 {@code
 * LockWaiters}, 8 to 10 and 15 {@code Tokens}, 11 and 12 {@code LockIndex}, 16 {@code Quotas}, 17 {@link RevisionTimes}, 18 {@link HourlyRevisions}.
 */
public final class Meta {
    /** The newest format that this build reads. */
    public static final int NEWEST_FORMAT = format(Level.NEWEST);

    public static final byte[] STATE = name("state");

    /** The plan of a large deletion. Only the steps between its first and its last have this row. */
    public static final byte[] DELETING = name("deleting");

    /** The first revision of a compaction. Only the steps between its first and its last have this row. */
    public static final byte[] COMPACTING = name("compacting");

    /** The row of {@link CompactedDeletions}. */
    static final byte[] DELETIONS = name("deletions");

    private static final byte[] FORMAT_NAME = name("format");
    private static final byte[] CLUSTER = name("cluster");
    private static final byte[] MEMBERS = name("members");
    private static final byte[] RECALLED = name("recalled");
    private static final byte[] CLIENT_COMPACTED = name("client-compacted");

    private Meta() {}

    private static byte[] name(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    /** Builds a row key from a kind and a name. */
    public static byte[] rowKey(byte kind, byte[] name) {
        return ByteBuffer.allocate(1 + name.length).put(kind).put(name).array();
    }

    public static byte[] rowKey(byte kind, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array();
    }

    /** All rows of a kind. */
    public static Cursor rows(RowSource rows, byte kind) {
        return rows.rows(Family.META, new byte[] {kind}, new byte[] {(byte) (kind + 1)});
    }

    public static void putNumber(Batch batch, byte[] rowKey, long number) {
        batch.put(Family.META, rowKey, Keys.number(number));
    }

    /** @param absent the default, if there is no such row */
    public static long number(RowSource rows, byte[] rowKey, long absent) {
        byte[] row = rows.get(Family.META, rowKey);
        return row == null ? absent : ByteBuffer.wrap(row).getLong();
    }

    public static void initialize(Batch batch, String clusterId) {
        putLevel(batch, Level.OLDEST);
        putCluster(batch, clusterId);
        putState(batch, StoreState.INITIAL);
    }

    /** The format of a store at a level. */
    public static int format(int level) {
        return level + 1;
    }

    public static void putLevel(Batch batch, int level) {
        batch.put(
                Family.META,
                FORMAT_NAME,
                ByteBuffer.allocate(Integer.BYTES).putInt(format(level)).array());
    }

    /** The cluster's level. {@link #open} must have found the store readable. */
    public static int level(RowSource rows) {
        return format(rows) - format(0);
    }

    /** Assigns the store to another cluster, whose members are not known yet. */
    public static void transfer(Batch batch, String clusterId) {
        putCluster(batch, clusterId);
        batch.delete(Family.META, MEMBERS);
    }

    private static void putCluster(Batch batch, String clusterId) {
        batch.put(Family.META, CLUSTER, clusterId.getBytes(StandardCharsets.UTF_8));
    }

    public static void putMembership(Batch batch, Membership membership) {
        batch.put(Family.META, MEMBERS, membership.encode());
    }

    public static Membership membership(Database database) {
        byte[] row = database.get(Family.META, MEMBERS);
        return row == null ? Membership.NONE : Membership.decode(row);
    }

    /**
     * Marks the compacted revision as <i>recalled</i>: {@code changes} has all its changes, though without their
     * previous records. There may be none.
     */
    public static void putRecalled(Batch batch, long compactedRevision) {
        putNumber(batch, RECALLED, compactedRevision);
    }

    /** Adds the deletion of the whole history to a batch. */
    public static void deleteHistory(Database database, Batch batch, StoreState state) {
        SupersededValues.delete(database, batch, state.compactedRevision() + 1, state.revision() + 1, () -> {});
        batch.clear(Family.HISTORY);
        batch.clear(Family.CHANGES);
        batch.delete(Family.META, RECALLED);
        CompactedDeletions.clear(batch);
    }

    /** Stores the revision up to which a client has compacted. */
    public static void putClientCompacted(Batch batch, long revision) {
        putNumber(batch, CLIENT_COMPACTED, revision);
    }

    /** The revision of {@link #putClientCompacted}; 0 for none, as always before {@link Level#AUTOMATIC_COMPACTION}. */
    public static long clientCompacted(RowSource rows) {
        return number(rows, CLIENT_COMPACTED, 0);
    }

    /** The revision that {@link #putRecalled} has stored, which may have been compacted since; -1 for none. */
    public static long recalled(RowSource rows) {
        return number(rows, RECALLED, -1);
    }

    public static void putState(Batch batch, StoreState state) {
        batch.put(Family.META, STATE, state.encode());
    }

    /**
     * Checks that this build and this cluster may use the store, and reads its state.
     *
     * @throws StoreException when the format is unsupported, or the store belongs to another cluster
     */
    public static StoreState open(Database database, String clusterId) {
        StoreState state = open(database);
        String cluster = clusterId(database);
        if (!cluster.equals(clusterId)) {
            throw new StoreException(
                    "the store in " + database.directory() + " belongs to cluster " + cluster + ", not " + clusterId);
        }
        return state;
    }

    /**
     * Reads the state without checking the cluster id.
     *
     * @throws StoreException when the format is unsupported
     */
    public static StoreState open(Database database) {
        String store = "the store in " + database.directory();
        int version = format(database);
        if (version > NEWEST_FORMAT) {
            throw new NewerFormatException(store + " has format", version, NEWEST_FORMAT);
        } else if (version < format(Level.OLDEST)) {
            throw new StoreException(store + " has format version " + version + ", which no release has written");
        }
        return state(database);
    }

    public static int format(RowSource rows) {
        byte[] format = present(rows.get(Family.META, FORMAT_NAME));
        return format.length == Integer.BYTES ? ByteBuffer.wrap(format).getInt() : 0;
    }

    public static String clusterId(Database database) {
        return new String(present(database.get(Family.META, CLUSTER)), StandardCharsets.UTF_8);
    }

    public static StoreState state(RowSource rows) {
        return StoreState.decode(present(rows.get(Family.META, STATE)));
    }

    private static byte[] present(byte @Nullable [] row) {
        if (row == null) {
            throw new CorruptException("the store has lost a row that every store has", null);
        }
        return row;
    }
}
