package io.trivet.statemachine.outcome;

import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.List;

/** What a command did. A refusal is a value: it is as deterministic as a success, and every replica finds the same. */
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
     * @param revision the store's revision at which the condition was looked at
     * @param modRevision the modRevision of the key's current record, 0 when it has none
     */
    record ConditionFailed(long revision, long modRevision) implements Outcome {}

    /**
     * A transaction was done.
     *
     * @param revision that of all its changes, or the store's revision when it changed nothing
     * @param succeeded whether {@code then} was done
     * @param results one for each operation
     */
    record Transacted(long revision, boolean succeeded, List<OperationResult> results) implements Outcome {}

    /**
     * A transaction cannot be done, and nothing changed.
     *
     * @param revision the store's revision
     * @param operation the place of the operation that cannot, from 0
     */
    record NotPossible(long revision, Reason reason, int operation) implements Outcome {}

    /**
     * The write was done before, and not again.
     *
     * @param revision the store's revision
     * @param before what it did then
     */
    record Replayed(long revision, Outcome before) implements Outcome {}

    /** Another write had the same key, and nothing changed. */
    record KeyReused(long revision) implements Outcome {}

    /** Why a transaction cannot be done. On the wire by their order. */
    enum Reason {
        /** It would delete or replace more than there is room for in one step. */
        TOO_LARGE,
        /** Its results would be too long. */
        ANSWER_TOO_LARGE,
        /** It adds to a value that is no whole number. */
        NOT_A_NUMBER,
        /** A sum is not below 2^53. */
        OUT_OF_RANGE,
        /** The new key that it would make has a record already. */
        KEY_EXISTS,
        /** A lease has ended, or never was. */
        LEASE_NOT_FOUND,
        /** A lease would have more records than it may. */
        LEASE_FULL,
        /** A lock is not held with the token that was given. */
        LOCK_LOST,
        /** So many wait for locks that there is no room for another. */
        TOO_MANY_WAITERS,
        /** The token by which the write was allowed has ended, or was changed since. */
        TOKEN_CHANGED,
        /** There is no token with this id. */
        TOKEN_NOT_FOUND,
        /** There are so many tokens that there is no room for another, or for more permissions. */
        TOO_MANY_TOKENS,
        /** A lock ends with a lease. A client with a token must say which lease it renews, so that it is known whether it may. */
        LOCK_OF_LEASE,
        /** There is a lease with the id that was chosen. */
        LEASE_EXISTS,
        /** A key has no record, and an operation needs one. */
        KEY_NOT_FOUND,
        /** A revision that is to be read is compacted. */
        COMPACTED,
        /** A revision that is to be read does not exist yet. */
        FUTURE_REVISION,
        /** Users or roles were changed since the change was decided. */
        ACCOUNTS_CHANGED,
        /** Clients do not write during a migration from etcd. */
        MIGRATING,
        /** The store is not as a step of a migration expects it. */
        MIGRATION_ELSEWHERE,
        /** A change of etcd does not follow from the records that were copied. */
        MIGRATION_DIFFERS
    }

    /**
     * A lock is held by who asks.
     *
     * @param revision the store's revision
     * @param fencingToken the create revision of its record
     * @param ttl how long it lasts from a renewal on, as its client wrote it; empty for ever
     */
    record Locked(long revision, long fencingToken, String ttl) implements Outcome {}

    /** Another client holds the lock, and the request has a place in its queue. */
    record LockQueued(long revision) implements Outcome {}

    /**
     * Another client holds the lock.
     *
     * @param revision the store's revision
     * @param record the lock's
     */
    record LockHeld(long revision, KeyRecord record) implements Outcome {}

    /**
     * A lease was made or renewed.
     *
     * @param revision the store's revision, unchanged
     * @param ttl how long it lasts, as its client wrote it
     * @param expiry until when it does
     */
    record Leased(long revision, long lease, String ttl, ExpiryTime expiry) implements Outcome {}

    /**
     * Records were deleted: they have expired, their lease has ended, or their range was deleted.
     *
     * @param revision that of the last deletion, or the store's revision when there was none
     * @param records how many were deleted
     */
    record RecordsDeleted(long revision, long records) implements Outcome {}

    /** A token was made, changed or deleted. */
    record TokenWritten(long revision) implements Outcome {}

    /**
     * History was compacted.
     *
     * @param revision the store's revision, unchanged
     * @param compactedRevision the oldest revision that is readable now
     */
    record Compacted(long revision, long compactedRevision) implements Outcome {}

    /**
     * The members were changed, or not.
     *
     * @param revision the store's revision, unchanged
     * @param changed false when another change had come first
     */
    record MembersChanged(long revision, boolean changed) implements Outcome {}

    /**
     * The cluster's level was raised, or was as high before.
     *
     * @param revision the store's revision
     * @param level the cluster's level now
     */
    record LevelRaised(long revision, int level) implements Outcome {}

    /**
     * The replicas have begun a check.
     *
     * @param revision the store's revision, unchanged
     * @param index that of the check's log entry
     */
    record Checked(long revision, long index) implements Outcome {}

    /** A step of a migration was done. */
    record Migrated(long revision) implements Outcome {}

    /**
     * The leader did not let the command into the log, as a member has no disk space for more data. No replica sees this.
     *
     * @param revision the leader's revision
     * @param shortage which member, why, and how to mend it
     */
    record OutOfSpace(long revision, String shortage) implements Outcome {}
}
