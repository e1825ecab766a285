package io.trivet.statemachine.outcome;

import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.List;

/**
 * The result of a command. A refusal is a value: it is as deterministic as a success, and every replica computes the
 * same one.
 */
public sealed interface Outcome {

    /** The store's revision right after the command. */
    long revision();

    /**
     * The record was written.
     *
     * @param revision the record's modRevision
     * @param created true when the key had no record before
     */
    record Written(long revision, boolean created) implements Outcome {}

    /**
     * The key has no record now.
     *
     * @param revision the revision of the deletion, or the store's revision when there was nothing to delete
     * @param existed true when there was a record to delete
     */
    record Deleted(long revision, boolean existed) implements Outcome {}

    /**
     * The condition did not hold and nothing changed.
     *
     * @param revision the store's revision at which the condition was evaluated
     * @param modRevision the modRevision of the key's current record, 0 when it has none
     */
    record ConditionFailed(long revision, long modRevision) implements Outcome {}

    /**
     * A transaction was applied.
     *
     * @param revision the revision of all its changes, or the store's revision when it changed nothing
     * @param succeeded whether the {@code then} branch ran
     * @param results one for each operation
     */
    record Transacted(long revision, boolean succeeded, List<OperationResult> results) implements Outcome {}

    /**
     * A command was rejected, and nothing changed.
     *
     * @param revision the store's revision
     * @param operation in a transaction, the index of the failing operation, from 0
     */
    record NotPossible(long revision, Reason reason, int operation) implements Outcome {}

    /**
     * The write had been applied before, and was not applied again.
     *
     * @param revision the store's revision
     * @param before its original outcome
     */
    record Replayed(long revision, Outcome before) implements Outcome {}

    /**
     * What is known of an applied transaction once its results are no longer kept. Only a {@link Replayed} has it.
     *
     * @param revision as in {@link Transacted}
     * @param succeeded whether the {@code then} branch ran
     */
    record Evicted(long revision, boolean succeeded) implements Outcome {}

    /** A different write has used the same idempotency key, and nothing changed. */
    record KeyReused(long revision) implements Outcome {}

    /** Why a command was rejected. Encoded by ordinal. */
    enum Reason {
        /** The command would read, replace or delete more than the limits allow. */
        TOO_LARGE,
        /** The results would exceed the size limit of a response. */
        ANSWER_TOO_LARGE,
        /** An addition found a value that is not an integer. */
        NOT_A_NUMBER,
        /** The magnitude of a sum is not below 2^53. */
        OUT_OF_RANGE,
        /** The key that an append would create already has a record. */
        KEY_EXISTS,
        /** A lease has expired, was revoked, or never existed. */
        LEASE_NOT_FOUND,
        /** A lease would exceed its limit of records or bytes. */
        LEASE_FULL,
        /** A lock is not held with the given fencing token. */
        LOCK_LOST,
        /** The limit on waiting lock requests is reached. */
        TOO_MANY_WAITERS,
        /** The token that authorized the write has since expired, or was revoked or changed. */
        TOKEN_CHANGED,
        /** There is no token with this id. */
        TOKEN_NOT_FOUND,
        /** The limit on the number of tokens, or on the size of their permissions, is reached. */
        TOO_MANY_TOKENS,
        /**
         * The lock is attached to a lease. A client with a token must name the lease that it renews, so that its
         * permission can be checked.
         */
        LOCK_OF_LEASE,
        /** A lease with the requested id already exists. */
        LEASE_EXISTS,
        /** A key has no record, and an operation needs one. */
        KEY_NOT_FOUND,
        /** The revision to read is compacted. */
        COMPACTED,
        /** The revision to read does not exist yet. */
        FUTURE_REVISION,
        /** Users or roles have changed since the change was validated. */
        ACCOUNTS_CHANGED,
        /** Clients cannot write during a migration from etcd. */
        MIGRATING,
        /** The store is not in the state that a migration step expects. */
        MIGRATION_ELSEWHERE,
        /** A change from etcd is inconsistent with the records that were copied. */
        MIGRATION_DIFFERS,
        /** The prefix has no quota. */
        QUOTA_NOT_FOUND,
        /** The limit on the number of quotas is reached. */
        TOO_MANY_QUOTAS,
        /** A write would store data at the key of a lock, whose release would delete it. */
        KEY_IS_LOCK,
        /** The key of a requested lock has an ordinary record. */
        NOT_A_LOCK,
        /** A lock and a queue of etcd's API would have the same name, and neither would exclude the other. */
        LOCK_OF_OTHER_API
    }

    /**
     * The requester holds the lock.
     *
     * @param revision the store's revision
     * @param fencingToken the create revision of its record
     * @param ttl its TTL as its client wrote it; empty if it never expires
     */
    record Locked(long revision, long fencingToken, String ttl) implements Outcome {}

    /** Another client holds the lock, and the request has a place in its queue. */
    record LockQueued(long revision) implements Outcome {}

    /**
     * Another client holds the lock.
     *
     * @param revision the store's revision
     * @param record the lock's record
     */
    record LockHeld(long revision, KeyRecord record) implements Outcome {}

    /**
     * A lease was granted or renewed.
     *
     * @param revision the store's revision, unchanged
     * @param ttl its TTL as its client wrote it
     * @param expiry when it expires
     */
    record Leased(long revision, long lease, String ttl, ExpiryTime expiry) implements Outcome {}

    /**
     * Records were deleted: they have expired, their lease has expired or was revoked, or their range was deleted.
     *
     * @param revision the revision of the last deletion, or the store's revision when there was none
     * @param records how many were deleted
     */
    record RecordsDeleted(long revision, long records) implements Outcome {}

    /** A token, user or role was created, changed or deleted. */
    record TokenWritten(long revision) implements Outcome {}

    /**
     * A quota was set or removed.
     *
     * @param revision the store's revision, unchanged
     */
    record QuotaWritten(long revision, Quota quota) implements Outcome {}

    /**
     * A command was rejected, because it would grow a prefix beyond its quota.
     *
     * @param revision the store's revision
     * @param quota with the usage that it would have had
     */
    record OverQuota(long revision, Quota quota) implements Outcome {}

    /**
     * History was compacted.
     *
     * @param revision the store's revision, unchanged
     * @param compactedRevision the oldest revision that is readable now
     */
    record Compacted(long revision, long compactedRevision) implements Outcome {}

    /**
     * The result of a membership change.
     *
     * @param revision the store's revision, unchanged
     * @param changed false when another change had come first
     */
    record MembersChanged(long revision, boolean changed) implements Outcome {}

    /**
     * The cluster's level was raised, or was already that high.
     *
     * @param revision the store's revision
     * @param level the cluster's level now
     */
    record LevelRaised(long revision, int level) implements Outcome {}

    /**
     * The replicas have begun a check.
     *
     * @param revision the store's revision, unchanged
     * @param index the index of the check's log entry
     */
    record Checked(long revision, long index) implements Outcome {}

    /** A migration step was applied. */
    record Migrated(long revision) implements Outcome {}

    /**
     * The leader did not let the command into the log, as a member has no disk space for more data. No replica sees this.
     *
     * @param revision the leader's revision
     * @param shortage says which member, why, and how to fix it; empty if the write only has to wait for room, and is sent again
     */
    record OutOfSpace(long revision, String shortage) implements Outcome {}
}
