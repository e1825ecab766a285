package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The time after which the client no longer waits for a response. Measured with the monotonic clock, so a change of the
 * wall clock neither extends nor shortens it.
 */
public final class Deadline {
    private final Scheduler scheduler;
    private final long nanos;

    private final long begunNanos;

    /** The original deadline, before any postponement. */
    private final long firstNanos;

    /** The maximum postponement. */
    private final long graceNanos;

    private final BooleanSupplier hasLeft;

    private Deadline(
            Scheduler scheduler,
            long nanos,
            long begunNanos,
            long firstNanos,
            long graceNanos,
            BooleanSupplier hasLeft) {
        this.begunNanos = begunNanos;
        this.scheduler = scheduler;
        this.nanos = nanos;
        this.firstNanos = firstNanos;
        this.graceNanos = graceNanos;
        this.hasLeft = hasLeft;
    }

    /** @param scheduler provides the clock, and the timer for {@link #bound} */
    public static Deadline after(Duration timeout, Scheduler scheduler) {
        return after(timeout, QueueTimeout.of(timeout), scheduler);
    }

    /** A deadline that may be postponed while its request waits in a queue. */
    public static Deadline after(Duration timeout, QueueTimeout queue, Scheduler scheduler) {
        long now = scheduler.nanoTime();
        long first = now + timeout.toNanos();
        return new Deadline(scheduler, first, now, first, queue.time().toNanos() - timeout.toNanos(), queue.hasLeft());
    }

    /** Returns this deadline, postponed as far as its {@link QueueTimeout} allows. */
    public Deadline latest() {
        return postponedTo(begunNanos + graceNanos);
    }

    /** Returns a copy of this deadline that is never postponed. */
    public Deadline fixed() {
        return new Deadline(scheduler, nanos, begunNanos, nanos, 0, hasLeft);
    }

    /**
     * Restarts the timeout from when the request's queue last made progress, as far as its {@link QueueTimeout} allows.
     *
     * @param movedAt the time of that progress, by {@link Scheduler#nanoTime}
     */
    public Deadline postponedTo(long movedAt) {
        long postponed = firstNanos + Math.min(movedAt - begunNanos, graceNanos);
        return postponed - nanos > 0
                ? new Deadline(scheduler, postponed, begunNanos, firstNanos, graceNanos, hasLeft)
                : this;
    }

    /** Postpones the deadline to {@code time} from now, as far as its {@link QueueTimeout} allows. */
    public Deadline postponedFor(Duration time) {
        return postponedTo(begunNanos + (scheduler.nanoTime() + time.toNanos() - firstNanos));
    }

    /** The whole milliseconds that are left, 0 once it has passed. */
    public long remainingMillis() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos - scheduler.nanoTime()));
    }

    /** Half of the time that is left. */
    public Duration halfRemaining() {
        return Duration.ofMillis(remainingMillis() / 2);
    }

    /** Returns the deadline for a step whose failure must still be reported in time: three quarters of the time that is left. */
    public Deadline withTimeToRespond() {
        return after(Duration.ofMillis(remainingMillis() * 3 / 4), scheduler);
    }

    public Deadline later(Deadline other) {
        return other.nanos - nanos > 0 ? other : this;
    }

    public Deadline earlier(Deadline other) {
        return later(other) == other ? this : other;
    }

    /** Whether the deadline has passed. A postponement no longer counts once the client has left. */
    public boolean hasPassed() {
        long now = scheduler.nanoTime();
        return nanos - now <= 0 || (firstNanos - now <= 0 && hasLeft.getAsBoolean());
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
     * Returns a future that completes like another one, or fails at the deadline. It fails up to 20 ms late, on the
     * timer's thread, which must not be blocked. The original future is not changed, and its work continues.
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

    /**
     * Fails a future at the deadline. The timeout restarts when its work makes progress, as far as the
     * {@link QueueTimeout} allows.
     *
     * @param late creates the exception; must not throw
     * @param thread calls {@code movedAt}
     * @param movedAt returns the time of the last progress, by {@link Scheduler#nanoTime}
     */
    public <T> CompletableFuture<T> limit(
            CompletableFuture<T> future,
            Supplier<? extends RuntimeException> late,
            Executor thread,
            LongSupplier movedAt) {
        if (future.isDone()) {
            return future;
        }
        Scheduler.Timeout passing = then(() -> postponeOrFail(future, late, thread, movedAt));
        future.whenComplete((value, failure) -> passing.cancel());
        return future;
    }

    private void postponeOrFail(
            CompletableFuture<?> future,
            Supplier<? extends RuntimeException> late,
            Executor thread,
            LongSupplier movedAt) {
        Runnable fail = () -> future.completeExceptionally(late.get());
        if (latest() == this) {
            fail.run();
            return;
        }
        Scheduler.Timeout ifThreadHangs = latest().then(fail);
        thread.execute(() -> {
            ifThreadHangs.cancel();
            Deadline postponed = postponedTo(movedAt.getAsLong());
            if (postponed.hasPassed()) {
                fail.run();
            } else {
                postponed.limit(future, late, thread, movedAt);
            }
        });
    }
}
