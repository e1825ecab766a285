package io.trivet.server.auth;

import io.trivet.server.concurrent.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits each client's requests per second, with a token bucket that holds one second's worth. A bucket is in memory
 * only while it is not full. There are at most {@link #MAX_BUCKETS}, and further clients are not limited. Thread-safe;
 * never blocks for long.
 */
public final class RateLimit {
    static final int MAX_BUCKETS = 100_000;
    private static final long SECOND = 1_000_000_000;

    private final Scheduler scheduler;
    private final int rate;

    /** For each client, when its bucket will be full again, by {@link Scheduler#nanoTime}. */
    private final Map<Object, AtomicLong> buckets = new ConcurrentHashMap<>();

    private final AtomicLong sweptAt;

    /**
     * A client that has sent nothing yet is not limited.
     *
     * @param rate requests per second; 0 for no limit
     */
    public RateLimit(Scheduler scheduler, int rate) {
        this.scheduler = scheduler;
        this.rate = rate;
        this.sweptAt = new AtomicLong(scheduler.nanoTime());
    }

    /** Counts a request. Returns false if it exceeds the limit; another is admitted within a second. */
    public boolean admits(Caller caller) {
        return rate == 0 || take(client(caller));
    }

    /** The key of a caller's bucket: its token, or without one its network. */
    private static Object client(Caller caller) {
        return caller.token().isEmpty() ? Networks.of(caller.address()) : caller.token();
    }

    private boolean take(Object client) {
        long now = scheduler.nanoTime();
        AtomicLong bucket = buckets.get(client);
        if (bucket == null) {
            if (buckets.size() >= MAX_BUCKETS && !sweep(now)) {
                return true;
            }
            bucket = buckets.computeIfAbsent(client, absent -> new AtomicLong(now));
        }
        long fullAt = bucket.getAndUpdate(before -> fullAfter(before, now));
        return fullAfter(fullAt, now) != fullAt;
    }

    /** When a bucket will be full after a request is taken from it; unchanged if the bucket is empty. */
    private long fullAfter(long fullAt, long now) {
        long later = (fullAt - now > 0 ? fullAt : now) + SECOND / rate;
        return later - now <= SECOND ? later : fullAt;
    }

    /** Evicts full buckets, at most once a second. Returns whether there is space for another one. */
    private boolean sweep(long now) {
        long before = sweptAt.get();
        if (now - before >= SECOND && sweptAt.compareAndSet(before, now)) {
            buckets.values().removeIf(fullAt -> fullAt.get() - now <= 0);
        }
        return buckets.size() < MAX_BUCKETS;
    }
}
