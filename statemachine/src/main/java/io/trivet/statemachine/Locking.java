package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.expiry.LockIndex;
import io.trivet.statemachine.expiry.LockWaiters;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.quota.Growth;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.KeyRecord.Holder;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.Version;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Grants and renews locks. A lock is a record that only one client can create. A request for a held lock can queue, and
 * gets the lock when its record is deleted. Used on the apply thread, for one {@link ApplyBatch}.
 *
 * <p>From {@link Level#RESERVED_LOCK_KEYS} on, a key that is a lock has no other use: it holds no data, and names no queue of etcd's API. The use
 * that comes second is refused.
 */
final class Locking {
    private static final byte[] NO_VALUE = {};

    private final ApplyBatch batch;
    private final LockWaiters waiters;
    private final LockIndex index;

    Locking(ApplyBatch batch, LockWaiters waiters, LockIndex index) {
        this.batch = batch;
        this.waiters = waiters;
        this.index = index;
    }

    /** Whether the key has a record whose create revision is the fencing token, and which is not released. */
    boolean isHeld(byte[] key, long fencingToken) {
        byte[] row = batch.currentRow(key);
        return row != null && Version.of(row).createRevision() == fencingToken && !RecordCodec.isReleased(row);
    }

    /** Whether the deletion of a key would hand it over to a waiter. */
    boolean hasWaiters(byte[] key) {
        return waiters.hasNext(key, time(), this::isCurrent);
    }

    private boolean isCurrent(TokenVersion token) {
        return batch.tokens().isCurrent(token, time());
    }

    Outcome lock(Command.Lock lock) {
        LockRequest request = lock.request();
        if (request.lifetime() instanceof Lifetime.OfLease of && batch.leases().lease(of.lease()) == null) {
            return batch.rejected(Reason.LEASE_NOT_FOUND);
        }
        byte[] row = batch.currentRow(lock.key());
        Reason conflict = conflictOfLock(lock.key(), row);
        if (conflict != null) {
            waiters.remove(batch.batch(), lock.key(), request.ticket());
            return batch.rejected(conflict);
        } else if (row == null) {
            return grant(lock.key(), request);
        }
        Holder holder = RecordCodec.decodeWithoutValue(row).holder();
        if (holder != null && !holder.hasReleased() && Arrays.equals(holder.ticket(), request.ticket())) {
            waiters.remove(batch.batch(), lock.key(), request.ticket()); // if it was handed over
            return lacksValue(lock, row)
                    ? takeWithValue(lock.key(), request)
                    : setExpiry(lock.key(), batch.record(row), request.lifetime(), request.ttl(), false);
        } else if (lock.waits()) {
            return waiters.add(batch.batch(), lock.key(), request, batch.token(), time())
                    ? new Outcome.LockQueued(batch.state().revision())
                    : batch.rejected(Reason.TOO_MANY_WAITERS);
        }
        waiters.remove(batch.batch(), lock.key(), request.ticket());
        return new Outcome.LockHeld(batch.state().revision(), batch.withCurrentExpiry(batch.record(row)));
    }

    /** Why a key with this row cannot be a lock; null if it can. */
    private @Nullable Reason conflictOfLock(byte[] key, byte @Nullable [] row) {
        if (batch.level() < Level.RESERVED_LOCK_KEYS) {
            return null;
        } else if (row != null && !RecordCodec.isLock(row)) {
            return Reason.NOT_A_LOCK;
        }
        return index.hasQueue(key, batch::currentRow, batch::reportProgress) ? Reason.LOCK_OF_OTHER_API : null;
    }

    /**
     * Why a put may not give a key this row; null if it may. Only a put that asks to keep the record's lifetime changes a lock's value: any
     * other expects the value to outlast the release.
     */
    @Nullable Reason conflictOfPut(byte[] key, byte @Nullable [] row, Lifetime lifetime) {
        if (batch.level() < Level.RESERVED_LOCK_KEYS) {
            return null;
        } else if (RecordCodec.isLock(row) && !(lifetime instanceof Lifetime.Kept)) {
            return Reason.KEY_IS_LOCK;
        }
        byte[] queue = LockIndex.queueName(key, row);
        return queue != null && RecordCodec.isLock(batch.currentRow(queue)) ? Reason.LOCK_OF_OTHER_API : null;
    }

    /** Whether {@link #handOver} has left out the request's value, and no put has replaced the record since. */
    private boolean lacksValue(Command.Lock lock, byte[] row) {
        return batch.level() >= Level.QUOTAS
                && lock.request().value().length > 0
                && RecordCodec.size(lock.key(), row) == lock.key().length
                && Version.of(row).number() == 1;
    }

    /** Writes the value of a lock that was handed over without it. Releases the lock if the value still exceeds a quota. */
    private Outcome takeWithValue(byte[] key, LockRequest request) {
        if (batch.put(key, request.contentType(), request.value()) instanceof Outcome.OverQuota refusal) {
            batch.delete(key);
            return new Outcome.OverQuota(batch.state().revision(), refusal.quota());
        }
        KeyRecord record = batch.record(Objects.requireNonNull(batch.currentRow(key)));
        return setExpiry(key, record, request.lifetime(), request.ttl(), false);
    }

    private Outcome grant(byte[] key, LockRequest request) {
        long revision = batch.state().revision() + 1;
        KeyRecord created = batch.leases()
                .timed(
                        batch.created(revision, request.contentType(), request.value()),
                        request.lifetime(),
                        new Holder(request.ticket(), request.ttl()));
        byte[] row = RecordCodec.encode(created);
        KeyDraft change = new KeyDraft(key, null, row);
        if (!batch.hasRoomFor(List.of(change))) {
            return batch.rejected(Reason.LEASE_FULL);
        }
        Outcome refusal = batch.overQuota(batch.growth(List.of(change)));
        if (refusal != null) {
            return refusal;
        }
        batch.change(List.of(change));
        return locked(created);
    }

    /** Refreshes the requests that are still waiting. */
    Outcome keepWaiting(Command.KeepWaiting keep) {
        keep.tickets().forEach(one -> waiters.refresh(batch.batch(), one.key(), one.ticket(), time()));
        return new Outcome.LockQueued(batch.state().revision());
    }

    /**
     * Hands a lock to the next waiter, at the revision that deletes its record. The grant is provisional until the
     * waiter asks again. A deletion cannot be refused, so a value that exceeds a quota is left out until then.
     */
    void handOver(KeyDraft deleted, long revision, Growth growth) {
        LockWaiters.Next next = waiters.next(batch.batch(), deleted.key, time(), this::isCurrent);
        if (next != null) {
            byte[] row = provisional(next, revision, next.request().value());
            boolean fits = growth.tryReplace(deleted.key, Objects.requireNonNull(deleted.before), row);
            deleted.row = fits ? row : provisional(next, revision, NO_VALUE);
            deleted.recreated = true;
        }
    }

    private byte[] provisional(LockWaiters.Next next, long revision, byte[] value) {
        LockRequest request = next.request();
        KeyRecord record = batch.created(revision, request.contentType(), value);
        return RecordCodec.encode(record.withExpiry(next.expiry(), 0, new Holder(request.ticket(), request.ttl())));
    }

    Outcome renew(Command.RenewLock renew) {
        if (!isHeld(renew.key(), renew.fencingToken())) {
            return batch.rejected(Reason.LOCK_LOST);
        }
        KeyRecord record = batch.record(Objects.requireNonNull(batch.currentRow(renew.key())));
        if (renew.ttlMillis() > 0) {
            return setExpiry(renew.key(), record, new Lifetime.Ttl(renew.ttlMillis()), renew.ttl(), renew.releases());
        } else if (record.lease() != 0 && batch.token() != null) {
            return batch.rejected(Reason.LOCK_OF_LEASE);
        } else if (record.lease() != 0) {
            Lease lease = Objects.requireNonNull(batch.leases().lease(record.lease()));
            batch.leases().renew(batch.batch(), lease);
        } else if (record.expiry() != null) {
            return setExpiry(
                    renew.key(), record, new Lifetime.Ttl(record.expiry().ttlMillis()), ttl(record), false);
        }
        return locked(record);
    }

    /**
     * Gives a record a new lifetime that starts now.
     *
     * @param releases as in {@link Command.RenewLock}
     */
    private Outcome setExpiry(byte[] key, KeyRecord record, Lifetime lifetime, String ttl, boolean releases) {
        Holder holder =
                record.holder() == null ? null : new Holder(record.holder().ticket(), ttl, releases);
        KeyRecord changed = batch.leases().timed(record, lifetime, holder);
        byte[] row = RecordCodec.encode(changed);
        if (!batch.hasRoomFor(List.of(new KeyDraft(key, batch.currentRow(key), row)))) {
            return batch.rejected(Reason.LEASE_FULL);
        }
        batch.replace(key, row);
        return locked(changed);
    }

    private Outcome locked(KeyRecord record) {
        return new Outcome.Locked(batch.state().revision(), record.createRevision(), ttl(record));
    }

    /** A record's TTL as text, in the client's spelling if that is known. */
    private String ttl(KeyRecord record) {
        Lease lease = record.lease() == 0 ? null : batch.leases().lease(record.lease());
        if (lease != null) {
            return lease.ttl();
        } else if (record.holder() != null && !record.holder().ttl().isEmpty()) {
            return record.holder().ttl();
        }
        return record.expiry() == null ? "" : record.expiry().ttlMillis() + "ms";
    }

    private ClusterTime time() {
        return batch.leases().time();
    }
}
