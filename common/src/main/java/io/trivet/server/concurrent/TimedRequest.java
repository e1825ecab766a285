package io.trivet.server.concurrent;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The executor of a request's original thread, which also records what the request has waited for. Operations receive
 * it as their thread, and continue on it. A request passes through phases, each with its reason, and an operation within a phase
 * may know better. What it waits for when it is aborted counts too. Thread-safe.
 */
public final class TimedRequest implements Executor {
    /** What a request can wait for. */
    public enum Wait {
        /** The client, until it has sent the request or read the response. */
        CLIENT,
        /** The leader, until there is one and it has responded. */
        LEADER,
        /** The disk of this node's log, while this node leads. */
        DISK,
        /** A quorum of the members, while this node leads. */
        MAJORITY,
        /** The read barrier. */
        BARRIER,
        /** Memory for its body or response, which other clients hold. */
        MEMORY,
        /** Space, which a member is reclaiming. */
        SPACE,
        /** The store, and all else that this node does. */
        STORE
    }

    private final Scheduler scheduler;
    private final Executor thread;
    private final Map<Wait, Long> waits = new EnumMap<>(Wait.class);
    private final long start;

    private Wait phase = Wait.STORE;

    /** When the current phase began. */
    private long begun;

    /** The total time that operations have recorded, and its value when the current phase began. */
    private long explained;

    private long explainedBefore;

    /** The newest operation that has not ended; null if there is none. */
    private @Nullable Operation innermost;

    private boolean isLongRunning;

    /** An operation in progress. The time of those that begin within it is not its own. */
    private final class Operation {
        private final @Nullable Operation outer = innermost;
        private final long since = scheduler.nanoTime();
        private final long explainedAtStart = explained;
        private final LongConsumer explain;
        private boolean hasEnded;

        Operation(LongConsumer explain) {
            this.explain = explain;
        }
    }

    /** @param begun when the request arrived, by {@link Scheduler#nanoTime} */
    public TimedRequest(Scheduler scheduler, Executor thread, long begun) {
        this.scheduler = scheduler;
        this.thread = thread;
        this.start = begun;
        this.begun = begun;
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    /** Records a wait. Only for the explanation of an operation. */
    public synchronized void waited(Wait reason, long nanos) {
        waits.merge(reason, nanos, Long::sum);
        explained += nanos;
    }

    /** Starts an operation, and records its duration as a wait if the thread is that of a timed request. */
    public static <T> CompletableFuture<T> timed(
            Executor thread, Wait reason, Supplier<CompletableFuture<T>> operation) {
        return thread instanceof TimedRequest request
                ? request.timed(nanos -> request.waited(reason, nanos), operation)
                : operation.get();
    }

    /**
     * Starts an operation that may wait for several reasons.
     *
     * @param explain gets its duration once it or the request ends, and records that as {@link #waited}
     */
    public <T> CompletableFuture<T> timed(LongConsumer explain, Supplier<CompletableFuture<T>> operation) {
        Operation running = begin(explain); // the operation may complete before it returns
        return operation.get().whenComplete((done, failure) -> finish(running));
    }

    private synchronized Operation begin(LongConsumer explain) {
        Operation operation = new Operation(explain);
        innermost = operation;
        return operation;
    }

    private synchronized void finish(Operation operation) {
        while (!operation.hasEnded) {
            endInnermost(scheduler.nanoTime());
        }
    }

    private void endInnermost(long now) {
        Operation operation = Objects.requireNonNull(innermost);
        innermost = operation.outer;
        operation.hasEnded = true;
        operation.explain.accept(Math.max(0, now - operation.since - (explained - operation.explainedAtStart)));
    }

    /** Attributes the request's time from now on to a reason. The first phase is {@link Wait#STORE}. */
    public synchronized void beginPhase(Wait reason) {
        if (reason != phase) {
            endPhase(scheduler.nanoTime());
            phase = reason;
        }
    }

    private void endPhase(long now) {
        waits.merge(phase, Math.max(0, now - begun - (explained - explainedBefore)), Long::sum);
        begun = now;
        explainedBefore = explained;
    }

    /** Ends a request that has taken {@code nanos} in total. */
    public synchronized void end(long nanos) {
        while (innermost != null) {
            endInnermost(start + nanos);
        }
        endPhase(start + nanos);
    }

    /**
     * Marks the request as long-running by design, such as a watch, or a request for a lock that another client holds.
     */
    public void markLongRunning() {
        isLongRunning = true;
    }

    /** Whether the request is long-running by design. */
    public boolean isLongRunning() {
        return isLongRunning;
    }

    /** The nanoseconds that the request has waited, by reason. */
    public synchronized Map<Wait, Long> waits() {
        return new EnumMap<>(waits);
    }
}
