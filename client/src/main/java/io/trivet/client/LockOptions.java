package io.trivet.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The options of a lock.
 *
 * <pre>{@code
 * client.lock("web/leader", o -> o.value("10.0.0.7:80").ttl(Duration.ofSeconds(10)));
 * }</pre>
 */
public final class LockOptions {
    private Duration ttl = Duration.ofSeconds(30);
    private String value = "";
    private @Nullable Lease lease;
    private Duration minHold = Duration.ZERO;

    LockOptions() {}

    /** Returns a copy that the program cannot change. */
    LockOptions copy() {
        if (lease != null && !minHold.isZero()) {
            throw new IllegalArgumentException("holdAtLeast needs a lock with a TTL of its own, and not a lease");
        }
        LockOptions copy = new LockOptions().ttl(ttl).value(value).holdAtLeast(minHold);
        copy.lease = lease;
        return copy;
    }

    /** Sets how long the lock outlives this process; 30 s by default. The client renews it after each third of that. */
    public LockOptions ttl(Duration time) {
        ttl = Objects.requireNonNull(time, "time");
        return this;
    }

    /** Sets the value of the lock's record, which tells others who holds it. It is empty by default. */
    public LockOptions value(String text) {
        value = Objects.requireNonNull(text, "text");
        return this;
    }

    /** Gives the lock this lease's TTL instead of its own. Many locks on one lease need far fewer requests to renew. */
    public LockOptions lease(Lease newLease) {
        lease = Objects.requireNonNull(newLease, "lease");
        return this;
    }

    /**
     * Keeps others from the lock for this time after it was granted, so that a short periodic job runs on only one machine. An earlier
     * release returns at once, and leaves the lock to expire. If this process dies before the release, the lock expires after its
     * {@link #ttl}. It does not go with a {@link #lease}.
     */
    public LockOptions holdAtLeast(Duration time) {
        minHold = Objects.requireNonNull(time, "time");
        return this;
    }

    Duration minHold() {
        return minHold;
    }

    Duration ttl() {
        return lease == null ? ttl : lease.tenure().ttl();
    }

    @Nullable Lease lease() {
        return lease;
    }

    byte[] json(Duration wait) {
        ObjectNode json = Json.object().put("wait", Json.duration(wait)).put("value", value);
        return Json.bytes(lease == null ? json.put("ttl", Json.duration(ttl)) : json.put("lease", lease.id()));
    }
}
