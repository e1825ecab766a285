package io.trivet.server.raft.takeover;

import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Runs the steps of a takeover that block. Stateless. */
final class TakeoverTasks {
    private TakeoverTasks() {}

    /** Fails with what the task throws; and as unavailable when the thread has too much to do, or is interrupted by a stop. */
    static <T> CompletableFuture<T> on(Executor thread, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    result.complete(task.call());
                } catch (InterruptedException e) {
                    result.completeExceptionally(FailureException.stopping());
                } catch (Exception | Error e) {
                    result.completeExceptionally(Threads.unwrap(e));
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(
                    FailureException.unavailable(Cause.OVERLOADED, "too many requests for a takeover wait already"));
        }
        return result;
    }
}
