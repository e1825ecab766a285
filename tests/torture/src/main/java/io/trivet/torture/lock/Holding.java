package io.trivet.torture.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What a client knows of a lock that it was granted. Times are by {@link System#nanoTime()}. Only its client changes it. */
public final class Holding {

    /**
     * A write under the lock.
     *
     * @param revision that it made; or of the state in which it was refused
     */
    public record Guarded(long revision, boolean accepted) {}

    public final String lock;
    public final long token;

    /** Which no other client has written there. */
    final String value;

    public final List<Guarded> writes = new ArrayList<>();
    private final Duration ttl;
    private long entitledUntil;

    /**
     * Begins with a grant.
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

    /** Its time has begun anew, after this moment. */
    public void renewed(long sentAt) {
        entitledUntil = sentAt + ttl.toNanos();
    }

    /** The Java client has claimed to hold it, after this moment. */
    void claimed(long askedAt) {
        entitledUntil = askedAt;
    }

    /** Its client gives it back. */
    public void released(long sentAt) {
        entitledUntil = Math.min(entitledUntil, sentAt);
    }

    /** Until then no other client may have the lock. */
    public long entitledUntil() {
        return entitledUntil;
    }

    @Override
    public String toString() {
        return value + " with token " + token + " and a ttl of " + ttl.toMillis() + " ms";
    }
}
