package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.statemachine.Store;

/** How far this node has applied the log, for the reads that wait for it. Thread-safe. */
public final class AppliedProgress {
    private final AppliedWaiters revisions;
    private final AppliedWaiters indexes;
    private final LongEntries longEntries;
    private volatile long raftApplied;

    public AppliedProgress(Scheduler scheduler, Store store) {
        longEntries = new LongEntries(scheduler);
        revisions = new AppliedWaiters(scheduler, "revision", store::revision);
        indexes = new AppliedWaiters(scheduler, "index", () -> Math.max(store.appliedIndex(), raftApplied));
    }

    /** Called on the apply thread when the store may have advanced. */
    public void storeAdvanced() {
        revisions.wake();
        indexes.wake();
    }

    /** Called on the apply thread when the store has advanced within an entry. */
    public void entryAdvanced(long index) {
        if (longEntries.advanced(index)) {
            indexes.approach();
        }
    }

    /**
     * Reports that JRaft has applied the log up to an index. That includes Raft's own entries, which the store does not
     * see.
     */
    public void raftApplied(long index) {
        raftApplied = index;
        indexes.wake();
    }

    /** When this node last applied an entry or advanced within a long one, by {@link Scheduler#nanoTime}. */
    public long advancedAt() {
        return indexes.advancedAt();
    }

    public LongEntries longEntries() {
        return longEntries;
    }

    AppliedWaiters revisions() {
        return revisions;
    }

    AppliedWaiters indexes() {
        return indexes;
    }
}
