package io.trivet.torture.expiry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What a client knows of a record with a TTL, or of a lease and its records. Times are by {@link System#nanoTime()}.
 * Only its client uses it; the check reads it after that client has stopped.
 */
public final class Lifetime {

    final Duration ttl;

    /** The keys of its records. */
    public final List<String> keys = new ArrayList<>();

    /** The id of the lease; empty for a record with a TTL of its own. */
    public String lease = "";

    /** The last revision of the record, if it has a TTL of its own. */
    long revision;

    /** How many times it will be renewed. */
    int renewals;

    private long sent;
    private long received;
    private long earliestExpiry = Long.MAX_VALUE;

    /** @param renewals how many times it will be renewed */
    public Lifetime(Duration ttl, int renewals) {
        this.ttl = ttl;
        this.renewals = renewals;
    }

    public Duration ttl() {
        return ttl;
    }

    /** Records that the TTL was restarted at some time between a request and its response. */
    public void renewed(long sentAt, long receivedAt) {
        sent = sentAt;
        received = receivedAt;
        earliestExpiry = sentAt + ttl.toNanos();
    }

    boolean isToBeRenewed(long now) {
        return now - sent > ttl.toNanos() / 3;
    }

    /** The time before which it must not expire; {@code Long.MAX_VALUE} until it has been created. */
    public long earliestExpiry() {
        return earliestExpiry;
    }

    /** The time by which its TTL has certainly passed, wherever within the last call the TTL was restarted. */
    long due() {
        return received + ttl.toNanos();
    }

    @Override
    public String toString() {
        return String.join(", ", keys) + " with a ttl of " + ttl.toMillis() + " ms";
    }
}
