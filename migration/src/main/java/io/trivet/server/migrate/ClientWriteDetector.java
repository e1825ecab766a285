package io.trivet.server.migrate;

import com.google.common.collect.Lists;
import io.trivet.etcd.Event;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.LeaseTimeToLiveResponse;
import io.trivet.etcd.MigrationStatus;
import io.trivet.server.etcdfile.RecordLimits;
import io.trivet.server.migrate.CallException.Kind;
import io.trivet.statemachine.command.MigrationStep.CopiedLease;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects clients that write to etcd. Leases expire without any client, and a watch shows that like any other deletion.
 * So this class records when each lease is due, and treats a deletion as an expiry only if its lease was due and has
 * expired.
 */
final class ClientWriteDetector implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** etcd rounds a remaining TTL down to whole seconds. */
    private static final long ROUNDING_MILLIS = 1_000;

    private final EtcdApiReads etcd;
    private final Changes changes;
    private final long endsAt;
    private final Map<Long, Deadline> deadlines = new HashMap<>();
    private long checked;

    /**
     * When a lease expires unless it is renewed, by {@link ClientWriteDetector#millis}.
     *
     * @param term etcd's Raft term; a new leader renews all leases
     */
    private record Deadline(long earliest, long latest, long term) {
        static Deadline of(LeaseTimeToLiveResponse lease, long requestedAt) {
            long seconds = Math.min(lease.getTTL(), CopiedLease.MAX_TTL);
            return new Deadline(
                    requestedAt + TimeUnit.SECONDS.toMillis(Math.min(seconds, lease.getGrantedTTL())),
                    millis() + TimeUnit.SECONDS.toMillis(seconds) + ROUNDING_MILLIS,
                    lease.getHeader().getRaftTerm());
        }
    }

    /**
     * @param time the minimum time for which etcd must have no writes and no renewals
     * @param cluster the cluster's status; if the copy is at etcd's revision, the time since it got there counts as
     *     quiet, as far as each lease shows that it was not renewed
     */
    ClientWriteDetector(EtcdApiReads etcd, Duration time, MigrationStatus cluster)
            throws CallException, InterruptedException {
        this.etcd = etcd;
        this.changes = new Changes(etcd);
        this.checked = etcd.revision();
        boolean isCopied = cluster.hasSource() && cluster.getPosition().getRevision() == checked;
        long quietSince = millis() - (isCopied ? cluster.getUnchangedMillis() : 0);
        changes.beginAfter(checked);
        for (List<Long> leases : Lists.partition(etcd.leases(), LeaseCopy.CONCURRENT_CALLS)) {
            long requestedAt = millis();
            for (LeaseTimeToLiveResponse lease : etcd.timesToLive(leases)) {
                deadlines.put(lease.getID(), Deadline.of(lease, requestedAt));
                quietSince = Math.max(quietSince, millis() - minAgeMillis(lease));
            }
        }
        this.endsAt = quietSince + time.toMillis();
    }

    /** How long ago a lease was granted or renewed, at least. */
    private static long minAgeMillis(LeaseTimeToLiveResponse lease) {
        long seconds = Math.min(lease.getGrantedTTL() - lease.getTTL(), CopiedLease.MAX_TTL);
        return Math.max(0, TimeUnit.SECONDS.toMillis(seconds) - ROUNDING_MILLIS);
    }

    /** A monotonic clock in milliseconds. The longest TTL would overflow in nanoseconds. */
    static long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Waits for the rest of the quiet time, and fails if a client writes. */
    void await() throws CallException, InterruptedException {
        for (long left; (left = endsAt - millis()) > 0; ) {
            require();
            Thread.sleep(Math.min(left, POLL_INTERVAL.toMillis()));
        }
        require();
    }

    void require() throws CallException, InterruptedException {
        String write = firstWrite();
        if (write != null) {
            throw refusal(write);
        }
    }

    /**
     * Fails if a client has granted, renewed or revoked a lease. Such changes create no revision.
     *
     * @param requestedAt when the TTL was requested, by {@link #millis}
     */
    void requireUntouched(LeaseTimeToLiveResponse lease, long requestedAt) throws CallException {
        Deadline before = deadlines.get(lease.getID());
        Deadline now = Deadline.of(lease, requestedAt);
        String name = "the lease " + Long.toHexString(lease.getID());
        if (lease.getGrantedTTL() == 0) {
            if (!isDue(lease.getID())) {
                throw refusal(name + " was revoked");
            }
        } else if (before == null) {
            throw refusal(name + " was granted");
        } else if (lease.getTTL() > 0 && now.earliest > before.latest && now.term == before.term) {
            throw refusal(name + " was renewed");
        }
    }

    private static CallException refusal(String write) {
        return CallException.refused("programs still write to etcd: " + write + ". Stop them, and run this again");
    }

    /** Describes the first write by a client since the last call; null if there is none. */
    @Nullable String firstWrite() throws CallException, InterruptedException {
        long newest = etcd.revision();
        try {
            for (; checked < newest; checked++) {
                changes.keepAfter(checked);
                List<Event> events = changes.take(checked + 1);
                Event write = events.stream()
                        .filter(event -> event.getType() == Event.EventType.PUT)
                        .findFirst()
                        .orElse(null);
                if (write == null && !hasExpired(events.get(0))) {
                    write = events.get(0);
                } else if (write == null && events.size() > 1 && !hasExpired(events.get(events.size() - 1))) {
                    write = events.get(events.size() - 1);
                }
                if (write != null) {
                    return RecordLimits.name(write.getKv()) + " has changed at revision " + (checked + 1);
                }
            }
            return null;
        } catch (CallException e) {
            if (e.kind() == Kind.COMPACTED || e.kind() == Kind.TOO_LARGE) {
                return "its revision has risen to " + newest;
            }
            throw e;
        }
    }

    /**
     * Whether a deletion was the expiry of a lease. Reads just the one record: with {@code prev_kv}, etcd would load
     * everything that the revision deleted.
     */
    private boolean hasExpired(Event deletion) throws CallException, InterruptedException {
        KeyValue key = deletion.getKv();
        List<KeyValue> before = etcd.get(key.getKey(), key.getModRevision() - 1);
        long lease = before.isEmpty() ? 0 : before.get(0).getLease();
        return lease != 0
                && isDue(lease)
                && etcd.timesToLive(List.of(lease)).get(0).getTTL() <= 0;
    }

    /** Whether a lease may have expired by now. One without a deadline was gone before the deadlines were read. */
    private boolean isDue(long lease) {
        Deadline deadline = deadlines.get(lease);
        return deadline == null || millis() >= deadline.earliest - ROUNDING_MILLIS;
    }

    @Override
    public void close() {
        changes.close();
    }
}
