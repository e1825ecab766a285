package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The progress of the store within long entries, such as the deletion of a range. Every member takes long for such an
 * entry. So the requests after it wait in a queue that moves, and its time says nothing about this node's contact with the
 * cluster. A backlog of short entries is different, as other members may be ahead.
 *
 * <p>The apply thread reports; any thread reads.
 */
public final class LongEntries {
    /** An entry is long once it has taken this time. */
    static final Duration LONG = Duration.ofMillis(100);

    /** The most that counts as progress between two reports. For the rest of a longer gap, the store has stalled. */
    private static final Duration MAX_GAP = Duration.ofSeconds(1);

    private final Scheduler scheduler;

    private long index;
    private long beganAt;
    private long reportedAt;

    private volatile long advancedAt;
    private final AtomicLong totalNanos = new AtomicLong();

    LongEntries(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.advancedAt = scheduler.nanoTime();
    }

    /** Records that the store has advanced within an entry, and returns whether that entry is long. */
    boolean advanced(long entryIndex) {
        long now = scheduler.nanoTime();
        if (entryIndex != index) {
            index = entryIndex;
            beganAt = now;
        }
        boolean isLong = now - beganAt > LONG.toNanos();
        if (isLong) {
            totalNanos.addAndGet(Math.min(now - reportedAt, MAX_GAP.toNanos()));
            advancedAt = now;
        }
        reportedAt = now;
        return isLong;
    }

    /** A time by {@link Scheduler#nanoTime}, or the last progress within a long entry if that was later. */
    public long advancedAtOr(long time) {
        long last = advancedAt;
        return last - time > 0 ? last : time;
    }

    /** A clock in nanoseconds that stands still while a long entry advances. It runs while the store stalls. */
    long nanoTimeWithout() {
        return scheduler.nanoTime() - totalNanos.get();
    }
}
