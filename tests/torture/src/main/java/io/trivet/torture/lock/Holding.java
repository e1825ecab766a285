package io.trivet.torture.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What a client knows of a lock that it was granted. Times are by {@link System#nanoTime()}. Only its client changes it. */
public final class Holding {

    /**
     * A write under the lock.
     *
     * @param revision the revision that it created, or the store's revision when it was refused
     */
    public record Guarded(long revision, boolean accepted) {}

    public final String lock;
    public final long token;

    /** The lock's value, which no other client has written. */
    final String value;

    public final List<Guarded> writes = new ArrayList<>();
    private final Duration ttl;
    private long entitledUntil;

    /**
     * Records a grant.
     *
     * @param sentAt when the request was sent that got the lock
     */
    public Holding(String lock, long token, String value, Duration ttl, long sentAt) {
        this.lock = lock;
        this.token = token;
        this.value = value;
        this.ttl = ttl;
        renewed(sentAt);
    }

    /** Records that the TTL was restarted at some time after {@code sentAt}. */
    public void renewed(long sentAt) {
        entitledUntil = sentAt + ttl.toNanos();
    }

    /** Records that the Java client claimed to hold the lock at some time after {@code askedAt}. */
    void claimed(long askedAt) {
        entitledUntil = askedAt;
    }

    /** Records that the client releases the lock. */
    public void released(long sentAt) {
        entitledUntil = Math.min(entitledUntil, sentAt);
    }

    /** The time until which no other client may hold the lock. */
    public long entitledUntil() {
        return entitledUntil;
    }

    @Override
    public String toString() {
        return value + " with token " + token + " and a ttl of " + ttl.toMillis() + " ms";
    }
}
