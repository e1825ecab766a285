package io.trivet.torture.workload;

import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for tasks. */
public final class Futures {

    private static final Duration LAST_CALL = Duration.ofSeconds(20);

    private Futures() {}

    /**
     * Waits for clients that have been asked to stop.
     *
     * @throws IllegalStateException when one has failed, or does not finish
     */
    public static void awaitStopped(List<Future<?>> clients) {
        for (Future<?> client : clients) {
            Poll.until("the last call of a client has ended", LAST_CALL, client::isDone);
            value(client);
        }
    }

    /** Waits for the task and rethrows its failure. */
    static <T> T value(Future<T> task) {
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a task", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a client failed: " + e.getCause(), e.getCause());
        }
    }
}
