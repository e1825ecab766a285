package io.trivet.statemachine.disk;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * A background thread for work that can overlap with its owner's, such as a digest or a sync. Tasks run in order, and none runs after one
 * has failed. Only the owner's thread may call it.
 */
public final class Worker implements AutoCloseable {
    /** Work for the background thread. */
    public interface Task {
        void run() throws IOException;
    }

    private final ExecutorService thread;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private volatile boolean isClosed;

    /** The thread starts with the first task. */
    public Worker(String name) {
        this.thread = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name(name).daemon().factory());
    }

    public void submit(Task task) {
        last = last.thenRunAsync(() -> run(task), thread);
    }

    private void run(Task task) {
        try {
            if (!isClosed) {
                task.run();
            }
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Waits for all submitted tasks, and rethrows the failure of one. */
    public void await() throws IOException {
        try {
            last.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            } else if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /**
     * Waits a while for all submitted tasks, also if this thread is interrupted, and returns whether they are done. Rethrows
     * the unchecked failure of one.
     */
    public boolean tryAwait(Duration timeout) {
        try {
            return last.thenApply(done -> true)
                    .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    /** Drops the tasks that have not started, and waits for the one that runs. Their files and buffers are free afterwards. */
    @Override
    public void close() {
        isClosed = true;
        last.exceptionally(failure -> null).join();
        thread.shutdown();
    }
}
