package io.trivet.server.raft.leader;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a leader finish its entries before it steps down on purpose. JRaft gives up on every entry that is not applied
 * by then, and the clients would get an unknown outcome. New entries are refused meanwhile, so their writes wait for
 * the next leader. Thread-safe; nothing blocks, and no future completes while the lock is held.
 */
public final class LeaderDrain {
    private final Scheduler scheduler;

    /** Completed when no entry is in flight any more. */
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    private int entriesInFlight;
    private int pendingStepDowns;

    public LeaderDrain(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Appends an entry, unless this node is about to step down.
     *
     * @param entry appends it; its future completes when JRaft has applied it or given up on it
     */
    public <T> CompletableFuture<T> append(Supplier<CompletableFuture<T>> entry) {
        synchronized (this) {
            if (pendingStepDowns > 0) {
                return CompletableFuture.failedFuture(FailureException.noLeader("the leader is changing"));
            }
            entriesInFlight++;
        }
        try {
            return entry.get().whenComplete((outcome, failure) -> entryCompleted());
        } catch (RuntimeException | Error e) {
            entryCompleted();
            throw e;
        }
    }

    /** Whether no entry is in flight. */
    synchronized boolean isDrained() {
        return entriesInFlight == 0;
    }

    private void entryCompleted() {
        List<CompletableFuture<Void>> drained;
        synchronized (this) {
            if (--entriesInFlight > 0 || waiting.isEmpty()) {
                return;
            }
            drained = List.copyOf(waiting);
            waiting.clear();
        }
        drained.forEach(future -> future.complete(null));
    }

    /**
     * Steps down once no entry is in flight. Entries are refused from now until the step has completed or failed.
     *
     * @param drainTimeout how long to wait before the step begins anyway, as an entry may hang
     * @param thread runs the step. This method must be called on it too, so that no write is refused while it does
     *     other work
     */
    public CompletableFuture<Void> stepDown(
            Duration drainTimeout, Executor thread, Supplier<CompletableFuture<Void>> step) {
        CompletableFuture<Void> drained = refuseEntries();
        return Deadline.after(drainTimeout, scheduler)
                .bound(drained, () -> FailureException.late("entries are still in flight"))
                .exceptionally(late -> null)
                .thenComposeAsync(ready -> step.get(), thread)
                .whenComplete((done, failure) -> stepCompleted());
    }

    /** Refuses new entries. The future completes when none is in flight any more. */
    private synchronized CompletableFuture<Void> refuseEntries() {
        pendingStepDowns++;
        if (entriesInFlight == 0) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> drained = new CompletableFuture<>();
        waiting.add(drained);
        return drained;
    }

    private synchronized void stepCompleted() {
        pendingStepDowns--;
    }
}
