package io.trivet.torture.expiry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What a client knows of a record that ends by itself, or of a lease and its records. Times are by {@link System#nanoTime()}. Only its
 * client uses it; the check reads it when that has stopped.
 */
public final class Lifetime {

    final Duration ttl;

    /** Of its records. */
    public final List<String> keys = new ArrayList<>();

    /** The id of the lease; empty for a record with a ttl of its own. */
    public String lease = "";

    /** The last revision of the record, if it has a ttl of its own. */
    long revision;

    /** How many times it will be renewed. */
    int renewals;

    private long sent;
    private long answered;
    private long earliestEnd = Long.MAX_VALUE;

    /** @param renewals how many times it will be renewed */
    public Lifetime(Duration ttl, int renewals) {
        this.ttl = ttl;
        this.renewals = renewals;
    }

    public Duration ttl() {
        return ttl;
    }

    /** Its time has begun anew, at some moment within a call. */
    public void renewed(long sentAt, long answeredAt) {
        sent = sentAt;
        answered = answeredAt;
        earliestEnd = sentAt + ttl.toNanos();
    }

    boolean isToBeRenewed(long now) {
        return now - sent > ttl.toNanos() / 3;
    }

    /** Until then it must not end; never before it has begun. */
    public long earliestEnd() {
        return earliestEnd;
    }

    /** From then on its time is over, whenever within the last call it began. */
    long due() {
        return answered + ttl.toNanos();
    }

    @Override
    public String toString() {
        return String.join(", ", keys) + " with a ttl of " + ttl.toMillis() + " ms";
    }
}
