package io.trivet.statemachine.command;

/**
 * The versions of log entries, of the store, and of messages between members. Each build supports the levels up to
 * {@link #NEWEST}. A cluster has a level too, which its store keeps. The leader raises it with
 * {@link Command.RaiseLevel} once all members support the new level, and only then uses that level's features. Until
 * then, older builds can read everything on disk.
 *
 * <p>A node runs only beside those of the release before, whose level is the {@link #FLOOR}. A leader raises a lower level
 * before it appends anything else. So only this module knows the levels below, to replay old entries to the same bytes.
 * Elsewhere, code that serves only the release before names a newer level, or has the comment "Remove at floor N".
 * {@code FloorTest} fails once the floor has reached that level.
 *
 * <p>Each constant names a feature, and is the level from which that feature may be used. Features that came together
 * share a number. The numbers are stored and sent, so they never change. Code that means a level as a whole uses its
 * first constant. The table {@code upgrade.Formats} has the level of each release.
 */
public final class Level {
    /** The level of an empty store. */
    public static final int OLDEST = 1;

    /** Transactions, {@link IdempotencyKey}s, {@link Command.RaiseLevel}, and the time of the write in each record. */
    public static final int TRANSACTIONS = 2;

    /** Records with a {@link Lifetime}, leases and locks. Their log entries carry the cluster's time. */
    public static final int EXPIRY = 3;

    /** Tokens, and writes that are applied only while their token is unchanged. */
    public static final int TOKENS = 4;

    /** Every log entry can carry the cluster's time, so no wall clock decides anything. */
    public static final int CLUSTER_TIME = 5;

    /** Members can be observers, and can be promoted and demoted. */
    public static final int OBSERVERS = 5;

    /** A store without any write is at revision 1, not 0. */
    public static final int FIRST_REVISION = 5;

    /** Transactions have all the comparisons and operations of etcd's. */
    public static final int ETCD_TRANSACTIONS = 5;

    /** A client can choose a lease's ID, and a restore or takeover skips IDs. */
    public static final int LEASE_IDS = 5;

    /** A new leader renews all leases and locks. */
    public static final int LEASE_RENEWAL = 6;

    /** A lease can have 100,000 records, not 10,000. */
    public static final int LARGE_LEASES = 6;

    /** A transaction's changes are in the order of its operations, not of their keys. */
    public static final int ORDERED_CHANGES = 6;

    /** A transaction can ask for the size limit of a protobuf response, which is higher than that of JSON. */
    public static final int PROTOBUF_RESPONSES = 6;

    /** Users and roles. A write that needs no stored token carries {@link TokenVersion#ROOT}. */
    public static final int USERS = 6;

    /** {@link Command.TakeOver}, which raises a store of any lower level to this one. */
    public static final int TAKEOVER = 7;

    /** {@link Command.Check} compares replicas, and a checkpoint has digests only of intact files. */
    public static final int REPLICA_CHECKS = 8;

    /** Long values are stored apart from their rows. */
    public static final int LONG_VALUES = 8;

    /** Locks have an index. */
    public static final int LOCK_INDEX = 8;

    /** {@link Command.Migrate} copies etcd. */
    public static final int MIGRATION = 8;

    /** A watch can start at the first revision after a restore or takeover. */
    public static final int WATCH_AFTER_RESTORE = 8;

    /** A token can have {@link Permission.Access#BACKUP}. */
    public static final int BACKUP_PERMISSION = 9;

    /** The token of a {@link Command.Compact} is checked. */
    public static final int COMPACTION_TOKEN = 9;

    /** A {@link MigrationStep.Abort} that deletes records takes a revision. */
    public static final int ABORT_REVISION = 9;

    /** The store tells automatic compactions from those of clients, so a quiet watch can resume after one. */
    public static final int AUTOMATIC_COMPACTION = 10;

    /** {@link Command.Expire} deletes old idempotency results. */
    public static final int OUTCOME_EXPIRY = 10;

    /** A {@link MigrationStep.Abort} deletes fewer records if their keys are long. */
    public static final int ABORT_BYTE_LIMIT = 10;

    /** An {@link IdempotencyKey} outlives its response, if that has to make room. */
    public static final int LASTING_KEYS = 11;

    /** An entry tells how long its leader could not commit, and what came due meanwhile gets a grace period. */
    public static final int STALL_GRACE = 11;

    /** A deletion of a range takes one revision, however many records it has. */
    public static final int LARGE_DELETIONS = 11;

    /** The id of a server-sent event names the cluster incarnation, and any member resumes a watch from it. */
    public static final int EVENT_INCARNATION = 11;

    /** A token with a TTL has a deadline by the wall clock, too. */
    public static final int WALL_DEADLINES = 11;

    /** No leader gives a vote to a member after the entry that removes it. */
    public static final int NO_LATE_VOTES = 11;

    /** The cluster stores its {@link TokenRequirement}. */
    public static final int TOKEN_REQUIREMENT = 11;

    /** A lease records that a configured root token has granted it, or has attached a record. */
    public static final int ROOT_LEASES = 11;

    /** Each revision has its time and its author. */
    public static final int STAMPS = 11;

    /** {@link Command.SetQuota} limits a prefix. */
    public static final int QUOTAS = 11;

    /** A transaction can compare the number of records in a range. */
    public static final int COUNT_COMPARISON = 11;

    /** Tokens can use the same {@link IdempotencyKey} for different requests. */
    public static final int SHARED_KEYS = 11;

    /** Writes wait while a member reclaims space. A leader of a lower level can only refuse them. */
    public static final int ROOM = 11;

    /** A key that is a lock holds no data, and names no queue of etcd's API. */
    public static final int RESERVED_LOCK_KEYS = 12;

    /** A {@link Command.RenewLock} can release its lock, whose last TTL no new leader restarts. */
    public static final int DELAYED_RELEASE = 12;

    /** The level of the release before. No member supports less. */
    public static final int FLOOR = 11;

    /** The release that has brought the {@link #FLOOR}. */
    public static final String FLOOR_RELEASE = "0.10.0";

    /** The highest level that this build supports. */
    public static final int NEWEST = RESERVED_LOCK_KEYS;

    private Level() {}
}
