package io.trivet.server.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates pools of named daemon threads, which exit after they have been idle for a while. */
public final class Threads {
    private static final long IDLE_SECONDS = 30;

    private Threads() {}

    /** A pool whose queue is unbounded, so the caller must limit what it submits. */
    public static ThreadPoolExecutor pool(String name, int threads) {
        return pool(name, threads, Integer.MAX_VALUE);
    }

    /** A pool that rejects tasks once this many are queued. */
    public static ThreadPoolExecutor pool(String name, int threads, int maxQueued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxQueued), named(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Names threads {@code name-1}, {@code name-2}, … */
    public static ThreadFactory named(String name) {
        return Thread.ofPlatform().name(name + "-", 1).daemon().factory();
    }

    /**
     * Runs a task on an executor, or on the current thread if the executor rejects it. So the task is never lost.
     *
     * @param task must not throw {@link RejectedExecutionException}, which an executor that runs it at once would pass
     *     on
     */
    public static void execute(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Waits for a future, and throws its unchecked exception itself. */
    public static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** The failure of a future without the wrapper that {@link CompletableFuture} adds. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
