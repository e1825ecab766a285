package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.statemachine.Store;
import java.util.concurrent.atomic.AtomicLong;

/** How far this node has applied the log, for the reads that wait for it. Thread-safe. */
public final class AppliedProgress {
    private final AppliedWaiters revisions;
    private final AppliedWaiters indexes;
    private final Scheduler scheduler;
    private final Store store;
    private final AtomicLong longEntryProgress = new AtomicLong();
    private volatile long raftApplied;

    public AppliedProgress(Scheduler scheduler, Store store) {
        this.scheduler = scheduler;
        this.store = store;
        revisions = new AppliedWaiters(scheduler, "revision", store::revision);
        indexes = new AppliedWaiters(scheduler, "index", () -> Math.max(store.appliedIndex(), raftApplied));
    }

    /** Called on the apply thread when the store may have advanced. */
    public void storeAdvanced() {
        revisions.wake();
        indexes.wake();
    }

    /**
     * Reports that JRaft has applied the log up to an index. That includes Raft's own entries, which the store does not
     * see.
     */
    public void raftApplied(long index) {
        raftApplied = index;
        indexes.wake();
    }

    /** When this node last applied an entry, by {@link Scheduler#nanoTime}; now, if a long one has advanced since the last call. */
    public long advancedAt() {
        long progress = store.longEntryProgress();
        return progress > longEntryProgress.getAndSet(progress) ? scheduler.nanoTime() : indexes.advancedAt();
    }

    AppliedWaiters revisions() {
        return revisions;
    }

    AppliedWaiters indexes() {
        return indexes;
    }
}
