package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The time after which no client waits for an answer any more. Measured with the monotonic clock, so a change of the wall
 * clock neither extends nor shortens it.
 */
public final class Deadline {
    private final Scheduler scheduler;
    private final long nanos;

    /** The latest time to which it can be postponed. */
    private final long latestNanos;

    private Deadline(Scheduler scheduler, long nanos, long latestNanos) {
        this.scheduler = scheduler;
        this.nanos = nanos;
        this.latestNanos = latestNanos;
    }

    /** @param scheduler has the clock, and runs what {@link #bound} has to do */
    public static Deadline after(Duration timeout, Scheduler scheduler) {
        return after(timeout, timeout, scheduler);
    }

    /** @param queueTimeout the total time if the work waits its turn in a queue; at least the timeout */
    public static Deadline after(Duration timeout, Duration queueTimeout, Scheduler scheduler) {
        long now = scheduler.nanoTime();
        return new Deadline(scheduler, now + timeout.toNanos(), now + queueTimeout.toNanos());
    }

    /** The deadline for waits in a queue. */
    public Deadline latest() {
        return postponedBy(latestNanos - nanos);
    }

    /** This deadline without some time that was spent in a queue. It is never after {@link #latest}. */
    public Deadline postponedBy(long queuedNanos) {
        long by = Math.min(queuedNanos, latestNanos - nanos);
        return by > 0 ? new Deadline(scheduler, nanos + by, latestNanos) : this;
    }

    /** The whole milliseconds that are left, 0 once it has passed. */
    public long remainingMillis() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - scheduler.nanoTime()));
    }

    /** The later one of two deadlines. */
    public Deadline later(Deadline other) {
        return other.nanos - nanos > 0 ? other : this;
    }

    /** The earlier one of two deadlines. */
    public Deadline earlier(Deadline other) {
        return later(other) == other ? this : other;
    }

    public boolean hasPassed() {
        return nanos - scheduler.nanoTime() <= 0;
    }

    /**
     * Runs a task up to 20 ms after the deadline, unless it is cancelled.
     *
     * @param task runs on the timer's thread, and must not block
     */
    public Scheduler.Timeout then(Runnable task) {
        return scheduler.at(nanos, task);
    }

    /**
     * A future that follows another one until the deadline, and then fails. It fails up to 20 ms late, on the timer's
     * thread, which must not be blocked. The other future is not changed: the work behind it goes on.
     *
     * @param late creates the exception; must not throw
     */
    public <T> CompletableFuture<T> bound(CompletableFuture<T> future, Supplier<? extends RuntimeException> late) {
        if (future.isDone()) {
            return future;
        }
        CompletableFuture<T> bounded = new CompletableFuture<>();
        Scheduler.Timeout passing = then(() -> bounded.completeExceptionally(late.get()));
        future.whenComplete((value, failure) -> {
            passing.cancel();
            if (failure == null) {
                bounded.complete(value);
            } else {
                bounded.completeExceptionally(Threads.unwrap(failure));
            }
        });
        return bounded;
    }
}
