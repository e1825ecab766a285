package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Requests that wait until this node's store reaches a revision or an applied index; both only grow. Thread-safe.
 * Waiters are completed on the apply thread; what they do next must not block. A waiter whose future
 * has failed or was cancelled is dropped the next time others come or go.
 */
final class AppliedWaiters {
    private final Scheduler scheduler;
    private final String what;
    private final LongSupplier reached;
    private final TreeMap<Long, List<CompletableFuture<Void>>> waiting = new TreeMap<>();
    private volatile long lowest = Long.MAX_VALUE;

    /** The last number that {@link #wake} has seen. */
    private volatile long seen;

    private volatile long advancedAt;

    /**
     * @param what the number is called in messages
     * @param reached the store's current number
     */
    AppliedWaiters(Scheduler scheduler, String what, LongSupplier reached) {
        this.scheduler = scheduler;
        this.seen = reached.getAsLong();
        this.advancedAt = scheduler.nanoTime();
        this.what = what;
        this.reached = reached;
    }

    boolean hasReached(long number) {
        return reached.getAsLong() >= number;
    }

    CompletableFuture<Void> await(long number) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        if (hasReached(number)) {
            future.complete(null);
            return future;
        }
        synchronized (this) {
            waiting.values().forEach(futures -> futures.removeIf(CompletableFuture::isDone));
            waiting.values().removeIf(List::isEmpty);
            waiting.computeIfAbsent(number, n -> new ArrayList<>()).add(future);
            lowest = waiting.firstKey();
        }
        wake(); // the store may have reached it before the waiter was in the map
        return future;
    }

    /**
     * Like {@link #await}, but fails with {@link Failure.Late} at the deadline. An extendable deadline is extended
     * while the store advances.
     */
    CompletableFuture<Void> awaitUntil(Deadline deadline, long number) {
        return deadline.limit(await(number), () -> late(number), Runnable::run, this::advancedAt);
    }

    private FailureException late(long number) {
        return FailureException.late(
                "this node did not reach " + what + " " + number + " within the request's timeout");
    }

    /** When the store last advanced, by {@link Scheduler#nanoTime}. */
    long advancedAt() {
        return advancedAt;
    }

    /** Called when the store has advanced toward the next number, without reaching it. */
    void approach() {
        advancedAt = scheduler.nanoTime();
    }

    /** Called after the store may have advanced. Takes no lock when no waiter is due. */
    public void wake() {
        long now = reached.getAsLong();
        if (now > seen) {
            seen = now;
            advancedAt = scheduler.nanoTime();
        }
        if (now < lowest) {
            return;
        }
        List<CompletableFuture<Void>> woken = new ArrayList<>();
        synchronized (this) {
            var due = waiting.headMap(reached.getAsLong(), true);
            due.values().forEach(woken::addAll);
            due.clear();
            lowest = waiting.isEmpty() ? Long.MAX_VALUE : waiting.firstKey();
        }
        woken.forEach(future -> future.complete(null));
    }
}
