package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.statemachine.disk.ReadBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Keeps large reads out of the way of small ones. A read starts on its usual thread, with a {@link ReadBudget}. If it
 * exceeds that, it restarts on one of a few threads here. So small reads never queue behind large ones, and few large
 * results are in memory before they count as responses. Thread-safe.
 */
final class LargeReads {
    private final NodeMemory memory;
    private final Executor threads;

    /** The memory for results determines the number of threads. */
    LargeReads(Scheduler scheduler, NodeMemory memory) {
        long bytes = memory.budget().resultBytes();
        this.memory = memory;
        this.threads =
                scheduler.pool("trivet-large-reads", (int) Math.max(2, Math.min(16, bytes / FlowLimits.RESULT_BYTES)));
    }

    /**
     * Runs a read on this thread if it is small. Otherwise the future completes on another thread, which may wait for the disk.
     *
     * @param read may be called twice
     */
    <T> CompletableFuture<T> run(long budget, Deadline deadline, Supplier<T> read) {
        try {
            return CompletableFuture.completedFuture(ReadBudget.within(budget, read));
        } catch (ReadBudget.ExceededException large) {
            return CompletableFuture.supplyAsync(
                    () -> {
                        if (deadline.hasPassed()) {
                            throw FailureException.late("the read waited for other large reads until its timeout");
                        } else if (memory.isHeapFull()) {
                            throw FailureException.heapFull();
                        }
                        return read.get();
                    },
                    threads);
        }
    }
}
