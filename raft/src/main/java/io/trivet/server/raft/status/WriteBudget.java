package io.trivet.server.raft.status;

import io.trivet.server.raft.peer.Room;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes that the leader admits against the {@link Room} that the members report. A report may be as old as the one
 * before it, so all that was admitted since then counts against it. Any thread may take; one at a time renews.
 */
final class WriteBudget {
    private final AtomicLong taken = new AtomicLong();
    private volatile long limit = Long.MAX_VALUE;
    private long takenAtLastReport;

    /** Admits a write of any size while something is left, so that smaller ones cannot starve it. */
    boolean tryTake(long bytes) {
        boolean isLeft = taken.get() <= limit;
        if (isLeft) {
            taken.addAndGet(bytes);
        }
        return isLeft;
    }

    void renew(long roomBytes) {
        limit = takenAtLastReport + roomBytes;
        takenAtLastReport = taken.get();
    }
}
