package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The time after which no client waits for an answer any more. Measured with the monotonic clock, so a change of the wall
 * clock neither extends nor shortens it.
 */
public final class Deadline {
    private final Scheduler scheduler;
    private final long nanos;

    private final long begunNanos;

    /** Its time before it was postponed. */
    private final long firstNanos;

    /** How much later it may become. */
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

    /** @param scheduler has the clock, and runs what {@link #bound} has to do */
    public static Deadline after(Duration timeout, Scheduler scheduler) {
        return after(timeout, QueueTimeout.of(timeout), scheduler);
    }

    /** A deadline that may be postponed while its request waits in a queue. */
    public static Deadline after(Duration timeout, QueueTimeout queue, Scheduler scheduler) {
        long now = scheduler.nanoTime();
        long first = now + timeout.toNanos();
        return new Deadline(scheduler, first, now, first, queue.time().toNanos() - timeout.toNanos(), queue.hasLeft());
    }

    /** Postpones it as far as its {@link QueueTimeout} allows. */
    public Deadline latest() {
        return postponedTo(begunNanos + graceNanos);
    }

    /** Returns a copy of this deadline that is never postponed. */
    public Deadline fixed() {
        return new Deadline(scheduler, nanos, begunNanos, nanos, 0, hasLeft);
    }

    /**
     * Does not count the time until the request's queue last moved, as far as its {@link QueueTimeout} allows.
     *
     * @param movedAt by {@link Scheduler#nanoTime}
     */
    public Deadline postponedTo(long movedAt) {
        long postponed = firstNanos + Math.min(movedAt - begunNanos, graceNanos);
        return postponed - nanos > 0
                ? new Deadline(scheduler, postponed, begunNanos, firstNanos, graceNanos, hasLeft)
                : this;
    }

    /** Postpones it to this long from now, as far as its {@link QueueTimeout} allows. */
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

    /** The later one of two deadlines. */
    public Deadline later(Deadline other) {
        return other.nanos - nanos > 0 ? other : this;
    }

    /** The earlier one of two deadlines. */
    public Deadline earlier(Deadline other) {
        return later(other) == other ? this : other;
    }

    /** A postponement lapses once the client has left. */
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

    /**
     * Fails a future at the deadline. The time until its work last moved does not count, as far as the {@link QueueTimeout} allows.
     *
     * @param late creates the exception; must not throw
     * @param thread calls {@code movedAt}
     * @param movedAt by {@link Scheduler#nanoTime}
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
