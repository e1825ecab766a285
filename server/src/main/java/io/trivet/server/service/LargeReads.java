package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.disk.ReadBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Keeps large reads out of the way of small ones. A read begins on its usual thread, with a {@link ReadBudget}. If it exceeds that, it begins again
 * on one of a few threads here, provided that there is room for its response. So small reads never queue behind large ones, few large results are
 * in memory before they count as responses, and a refusal costs next to nothing. Thread-safe.
 */
final class LargeReads {
    /** The budget of a read, unless it has a reason for another. */
    static final long SMALL_BYTES = 256 << 10;

    /** Two, and more with a large heap: a result may take tens of MiB until it is a response. */
    private static final int THREADS =
            (int) Math.max(2, Math.min(16, Runtime.getRuntime().maxMemory() >> 28));

    private final Executor threads;
    private final LongPredicate hasRoom;

    /** @param hasRoom whether a response of so many bytes would get memory now */
    LargeReads(Scheduler scheduler, LongPredicate hasRoom) {
        this.threads = scheduler.pool("trivet-large-reads", THREADS);
        this.hasRoom = hasRoom;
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
                        } else if (!hasRoom.test(large.bytes())) {
                            throw noRoom();
                        }
                        return read.get();
                    },
                    threads);
        }
    }

    static FailureException noRoom() {
        return FailureException.unavailable(Cause.OVERLOADED, FailureException.UNREAD_RESPONSES);
    }
}
