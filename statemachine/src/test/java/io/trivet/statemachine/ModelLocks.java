package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.quota.Quota;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.KeyRecord.Holder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The locks of the {@link Model}, and who waits for them. */
final class ModelLocks {
    private static final class Waiter {
        final LockRequest request;
        TokenVersion by;
        long heardAt;

        Waiter(LockRequest request) {
            this.request = request;
        }
    }

    private final Model model;
    private final Map<ByteBuffer, List<Waiter>> queues = new TreeMap<>();

    /** Whether the store knows the queues from before level 8. One expiry indexes all that these logs have. */
    boolean hasIndexedOlder;

    ModelLocks(Model model) {
        this.model = model;
    }

    boolean isHeld(byte[] key, long token) {
        KeyRecord record = model.readAt(key, model.revision);
        return record != null && record.createRevision() == token && !isReleased(record);
    }

    static boolean isReleased(KeyRecord record) {
        return record.holder() != null && record.holder().hasReleased();
    }

    /** Why a put is refused, or null. Locks count as they were before its transaction. */
    Outcome.Reason refusal(byte[] key, Lifetime lifetime, KeyRecord replaced) {
        if (model.leases.isEnded(lifetime)) {
            return Outcome.Reason.LEASE_NOT_FOUND;
        } else if (model.level < 12) {
            return null;
        } else if (replaced != null && replaced.holder() != null && !lifetime.equals(Lifetime.KEPT)) {
            return Outcome.Reason.KEY_IS_LOCK;
        }
        long lease = model.leases.lease(lifetime, replaced);
        boolean isTaken = lease != 0
                && model.keys.keySet().stream().map(ByteBuffer::array).anyMatch(name -> {
                    KeyRecord record = model.readAt(name, model.revision);
                    return record != null && record.holder() != null && Arrays.equals(key, queueKey(name, lease));
                });
        return isTaken ? Outcome.Reason.LOCK_OF_OTHER_API : null;
    }

    /** The key with which a client of etcd's API queues for a name. */
    static byte[] queueKey(byte[] name, long lease) {
        byte[] end = TestLog.key("/" + Long.toHexString(lease));
        return ByteBuffer.allocate(name.length + end.length).put(name).put(end).array();
    }

    private boolean hasQueue(byte[] name) {
        return model.leases.leases.keySet().stream().anyMatch(lease -> {
            byte[] key = queueKey(name, lease);
            KeyRecord record = model.readAt(key, model.revision);
            return record != null
                    && record.lease() == lease
                    && (hasIndexedOlder
                            || model.keys.get(ByteBuffer.wrap(key)).getLast().level() >= 8);
        });
    }

    Outcome lock(Command.Lock lock) {
        LockRequest request = lock.request();
        if (model.leases.isEnded(request.lifetime())) {
            return rejected(Outcome.Reason.LEASE_NOT_FOUND);
        }
        KeyRecord record = model.readAt(lock.key(), model.revision);
        Quota exceeded = model.quotas.exceededBy(lock.key(), request.value());
        boolean isData = record != null && record.holder() == null;
        if (model.level >= 12 && (isData || hasQueue(lock.key()))) {
            remove(lock.key(), request.ticket());
            return rejected(isData ? Outcome.Reason.NOT_A_LOCK : Outcome.Reason.LOCK_OF_OTHER_API);
        } else if (record == null && exceeded != null) {
            return new Outcome.OverQuota(model.revision, exceeded);
        } else if (record == null) {
            model.revision++;
            KeyRecord mine =
                    withLifetime(first(request), request.lifetime(), new Holder(request.ticket(), request.ttl()));
            model.add(lock.key(), 0, Kind.PUT, mine);
            return locked(mine);
        } else if (!isData
                && !isReleased(record)
                && Arrays.equals(record.holder().ticket(), request.ticket())) {
            remove(lock.key(), request.ticket());
            if (model.level >= 11
                    && record.version() == 1
                    && record.value().length == 0
                    && request.value().length > 0) {
                if (exceeded != null) {
                    model.delete(List.of(lock.key()), Kind.DELETE);
                    return new Outcome.OverQuota(model.revision, exceeded);
                }
                model.revision++;
                record = model.next(record, request.contentType(), request.value(), Lifetime.KEPT, record);
                model.add(lock.key(), 0, Kind.PUT, record);
            }
            KeyRecord mine = withLifetime(record, request.lifetime(), new Holder(request.ticket(), request.ttl()));
            model.replace(lock.key(), mine);
            return locked(mine);
        } else if (!lock.waits()) {
            remove(lock.key(), request.ticket());
            return new Outcome.LockHeld(model.revision, model.leases.withCurrentExpiry(record));
        }
        if (!hear(lock.key(), request.ticket())) {
            if (Integer.bitCount(queue(lock.key()).size()) == 1) {
                queue(lock.key()).removeIf(this::isGone);
            }
            Waiter waiter = new Waiter(request);
            waiter.heardAt = model.leases.time;
            queue(lock.key()).add(waiter);
        }
        queue(lock.key()).stream()
                .filter(waiter -> Arrays.equals(waiter.request.ticket(), request.ticket()))
                .forEach(waiter -> waiter.by = model.token);
        return new Outcome.LockQueued(model.revision);
    }

    private KeyRecord first(LockRequest request) {
        return model.next(null, request.contentType(), request.value(), Lifetime.FOREVER, null);
    }

    private KeyRecord withLifetime(KeyRecord record, Lifetime lifetime, Holder holder) {
        return record.withExpiry(model.leases.expiry(lifetime, null), model.leases.lease(lifetime, null), holder);
    }

    private List<Waiter> queue(byte[] key) {
        return queues.computeIfAbsent(ByteBuffer.wrap(key), absent -> new ArrayList<>());
    }

    /** Returns whether somebody has a place. */
    boolean hear(byte[] key, byte[] ticket) {
        queue(key)
                .removeIf(waiter -> Arrays.equals(waiter.request.ticket(), ticket)
                        && isSilent(waiter, 10_000)
                        && isSilent(waiter, 2_500));
        for (Waiter waiter : queue(key)) {
            if (Arrays.equals(waiter.request.ticket(), ticket)) {
                waiter.heardAt = model.leases.time;
                return true;
            }
        }
        return false;
    }

    /** Such a waiter is dropped when a queue grows, so a later grace period does not bring it back. */
    private boolean isGone(Waiter waiter) {
        return model.leases.time - waiter.heardAt > 20_000 && isSilent(waiter, 10_000) && isSilent(waiter, 2_500);
    }

    private boolean isSilent(Waiter waiter, long millis) {
        return model.leases.isOver(new ExpiryTime(millis, waiter.heardAt + millis));
    }

    private void remove(byte[] key, byte[] ticket) {
        queue(key).removeIf(waiter -> Arrays.equals(waiter.request.ticket(), ticket));
    }

    boolean hasNext(byte[] key) {
        return queue(key).stream().anyMatch(this::isEligible);
    }

    private boolean isEligible(Waiter waiter) {
        return !isSilent(waiter, 2_500) && (waiter.by == null || model.tokens.isCurrent(waiter.by));
    }

    /** The record of who has a lock that was released; null, and an empty queue, when nobody wants it. */
    KeyRecord next(byte[] key) {
        for (Waiter waiter : queue(key)) {
            if (isEligible(waiter)) {
                LockRequest request = waiter.request;
                long end = model.leases.end(new ExpiryTime(2_500, waiter.heardAt + 2_500));
                byte[] value = model.quotas.handOver(key, request.value());
                return model.next(null, request.contentType(), value, Lifetime.FOREVER, null)
                        .withExpiry(new ExpiryTime(2_500, end), 0, new Holder(request.ticket(), request.ttl()));
            }
        }
        queues.remove(ByteBuffer.wrap(key));
        return null;
    }

    Outcome renew(Command.RenewLock renew) {
        if (!isHeld(renew.key(), renew.fencingToken())) {
            return rejected(Outcome.Reason.LOCK_LOST);
        }
        KeyRecord record = model.readAt(renew.key(), model.revision);
        if (renew.ttlMillis() == 0 && record.lease() != 0) {
            if (model.token != null) {
                return rejected(Outcome.Reason.LOCK_OF_LEASE);
            }
            model.leases.renew(model.revision, record.lease());
        } else if (renew.ttlMillis() != 0 || record.expiry() != null) {
            long ttl =
                    renew.ttlMillis() != 0 ? renew.ttlMillis() : record.expiry().ttlMillis();
            String text = renew.ttlMillis() != 0 ? renew.ttl() : ttl(record);
            Holder holder =
                    record.holder() == null ? null : new Holder(record.holder().ticket(), text, renew.releases());
            record = withLifetime(record, new Lifetime.Ttl(ttl), holder);
            model.replace(renew.key(), record);
        }
        return locked(record);
    }

    private Outcome locked(KeyRecord record) {
        return new Outcome.Locked(model.revision, record.createRevision(), ttl(record));
    }

    private String ttl(KeyRecord record) {
        Lease lease = model.leases.leases.get(record.lease());
        if (lease != null) {
            return lease.ttl();
        }
        String given = record.holder() == null ? "" : record.holder().ttl();
        return given.isEmpty() && record.expiry() != null ? record.expiry().ttlMillis() + "ms" : given;
    }

    private Outcome rejected(Outcome.Reason reason) {
        return new Outcome.NotPossible(model.revision, reason, 0);
    }

    static Holder holder(Lifetime lifetime, KeyRecord replaced) {
        Holder holder = replaced == null ? null : replaced.holder();
        return holder == null || ModelLeases.isKept(lifetime, replaced) ? holder : new Holder(holder.ticket(), "");
    }

    static boolean same(Holder a, Holder b) {
        return a == null || b == null
                ? a == b
                : Arrays.equals(a.ticket(), b.ticket())
                        && a.ttl().equals(b.ttl())
                        && a.hasReleased() == b.hasReleased();
    }
}
