package io.trivet.server.concurrent;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The thread that a request came from, on which its operations go on, with a record of what the request has waited for. Operations
 * get it as their thread. The waits come one after the other, on different threads. One that goes on after the request was
 * answered may be missing.
 */
public final class TimedRequest implements Executor {
    /** What a request can wait for. */
    public enum Wait {
        /** The client, until it has sent the request, or taken the answer. */
        CLIENT,
        /** The leader, until there is one and it has answered. */
        LEADER,
        /** The disk of this node's log, while this node leads. */
        DISK,
        /** The other members, while this node leads. */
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

    /** How much of the current phase has a reason already. */
    private long explained;

    private boolean lasts;

    /** @param begun when the request came, by {@link Scheduler#nanoTime} */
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

    /** The same for the time until an operation that begins now has ended. */
    public static <T> CompletableFuture<T> timed(
            Executor thread, Wait reason, Supplier<CompletableFuture<T>> operation) {
        if (!(thread instanceof TimedRequest request)) {
            return operation.get();
        }
        long since = request.scheduler.nanoTime(); // the operation may end before its future is here
        return operation
                .get()
                .whenComplete((done, failure) -> waited(request, reason, request.scheduler.nanoTime() - since));
    }

    /** Ends a phase of the request: this was the reason for all of its time that has no other. */
    public void endPhase(Wait reason) {
        endPhase(reason, scheduler.nanoTime());
    }

    private void endPhase(Wait reason, long now) {
        waits.merge(reason, Math.max(0, now - begun - explained), Long::sum);
        begun = now;
        explained = 0;
    }

    /** Ends the last phase of the request, which has taken so long in all. */
    public void end(Wait reason, long nanos) {
        endPhase(reason, start + nanos);
    }

    /** The client has asked for an answer that takes its time, such as a watch or a lock that another client has. */
    public void expectToLast() {
        lasts = true;
    }

    /** Whether the client has asked for an answer that takes its time. */
    public boolean lasts() {
        return lasts;
    }

    /** For how many nanoseconds the request has waited for what. */
    public Map<Wait, Long> waits() {
        return new EnumMap<>(waits);
    }
}
