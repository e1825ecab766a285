package io.trivet.statemachine;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.expiry.Lease;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The leases of the {@link Model}, and the time by which things end: with all that ever was. */
final class ModelLeases {
    final TreeMap<Long, Lease> leases = new TreeMap<>();
    long time;
    private long term;
    private long lastLease;
    private long leaderSince;
    private final List<long[]> gaps = new ArrayList<>();

    void begin(long entryTime, long entryTerm, int level) {
        if (entryTime > 0) {
            long before = time;
            time = Math.max(time, entryTime);
            if (entryTerm != term || time - before > 2_500) {
                long last = gaps.isEmpty() ? 0 : gaps.get(gaps.size() - 1)[1];
                gaps.add(new long[] {Math.max(last, before - 2_500), time});
            }
            leaderSince = entryTerm != term && level >= 6 ? time : leaderSince;
            term = entryTerm;
        }
    }

    void stalled(long since) {
        if (since > 0) {
            gaps.add(new long[] {since - 2_500, time});
        }
    }

    boolean isOver(ExpiryTime expiry) {
        return time > end(expiry);
    }

    /** What a lease or lock has once the latest leader has renewed it. */
    ExpiryTime renewed(ExpiryTime expiry) {
        return leaderSince > 0 && leaderSince + expiry.ttlMillis() > expiry.deadline()
                ? new ExpiryTime(expiry.ttlMillis(), leaderSince + expiry.ttlMillis())
                : expiry;
    }

    ExpiryTime ownExpiry(KeyRecord record) {
        return record.expiry() == null || record.holder() == null || ModelLocks.isReleased(record)
                ? record.expiry()
                : renewed(record.expiry());
    }

    long end(ExpiryTime expiry) {
        long end = expiry.deadline();
        for (long[] gap : gaps) {
            if (expiry.deadline() >= gap[0] && expiry.deadline() < gap[1]) {
                end = gap[1] + Math.min(5_000, expiry.ttlMillis());
            }
        }
        return end;
    }

    Lease grant(Command.GrantLease grant, long clock) {
        long id = grant.lease();
        if (id == 0) {
            lastLease = Math.max(lastLease + 1, clock * 1_024);
            while (leases.containsKey(lastLease)) {
                lastLease++;
            }
            id = lastLease;
        }
        Lease lease = new Lease(id, grant.ttl(), new ExpiryTime(grant.ttlMillis(), time + grant.ttlMillis()), 0, 0, "");
        leases.put(id, lease);
        return lease;
    }

    Outcome renew(long revision, long id) {
        Lease old = leases.get(id);
        if (old == null) {
            return new Outcome.NotPossible(revision, Outcome.Reason.LEASE_NOT_FOUND, 0);
        }
        long ttl = old.expiry().ttlMillis();
        leases.put(id, new Lease(id, old.ttl(), new ExpiryTime(ttl, time + ttl), 0, 0, ""));
        return leased(revision, leases.get(id));
    }

    Outcome leased(long revision, Lease lease) {
        return new Outcome.Leased(revision, lease.id(), lease.ttl(), lease.expiry());
    }

    boolean isEnded(Lifetime lifetime) {
        return lifetime instanceof Lifetime.OfLease of && !leases.containsKey(of.lease());
    }

    ExpiryTime expiry(Lifetime lifetime, KeyRecord replaced) {
        if (lifetime instanceof Lifetime.Ttl ttl) {
            return new ExpiryTime(ttl.ttlMillis(), time + ttl.ttlMillis());
        }
        return isKept(lifetime, replaced) ? replaced.expiry() : null;
    }

    long lease(Lifetime lifetime, KeyRecord replaced) {
        if (lifetime instanceof Lifetime.OfLease of) {
            return of.lease();
        }
        return isKept(lifetime, replaced) ? replaced.lease() : 0;
    }

    /** A lock keeps its time unless it gets another. */
    static boolean isKept(Lifetime lifetime, KeyRecord replaced) {
        return replaced != null
                && (lifetime instanceof Lifetime.Kept
                        || (lifetime instanceof Lifetime.Forever && replaced.holder() != null));
    }

    KeyRecord withCurrentExpiry(KeyRecord record) {
        if (record == null || record.lease() == 0) {
            return record == null ? null : record.withExpiry(ownExpiry(record));
        }
        Lease lease = leases.get(record.lease());
        return record.withExpiry(lease == null ? null : renewed(lease.expiry()));
    }
}
