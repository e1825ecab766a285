package io.trivet.server.concurrent;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The executor of a request's original thread, which also records what the request has waited for. Operations receive
 * it as their thread, and continue on it. The waits are recorded one after the other, from different threads. A wait
 * that lasts beyond the response may be missing.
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
        /** The store, and all else that this node does. */
        STORE
    }

    private final Scheduler scheduler;
    private final Executor thread;
    private final Map<Wait, Long> waits = new EnumMap<>(Wait.class);
    private final long start;

    /** When the current phase began. */
    private long begun;

    /** The time of the current phase that is already attributed to a wait. */
    private long explained;

    private boolean isLongRunning;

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

    /** Records a wait, if the thread is that of a timed request. */
    public static void waited(Executor thread, Wait reason, long nanos) {
        if (thread instanceof TimedRequest request) {
            request.waits.merge(reason, nanos, Long::sum);
            request.explained += nanos;
        }
    }

    /** Starts an operation, and records its duration as a wait if the thread is that of a timed request. */
    public static <T> CompletableFuture<T> timed(
            Executor thread, Wait reason, Supplier<CompletableFuture<T>> operation) {
        if (!(thread instanceof TimedRequest request)) {
            return operation.get();
        }
        long since = request.scheduler.nanoTime(); // the operation may complete before it returns
        return operation
                .get()
                .whenComplete((done, failure) -> waited(request, reason, request.scheduler.nanoTime() - since));
    }

    /** Ends a phase of the request, and attributes its remaining time to this reason. */
    public void endPhase(Wait reason) {
        endPhase(reason, scheduler.nanoTime());
    }

    private void endPhase(Wait reason, long now) {
        waits.merge(reason, Math.max(0, now - begun - explained), Long::sum);
        begun = now;
        explained = 0;
    }

    /** Ends the last phase of a request that has taken {@code nanos} in total. */
    public void end(Wait reason, long nanos) {
        endPhase(reason, start + nanos);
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
    public Map<Wait, Long> waits() {
        return new EnumMap<>(waits);
    }
}
