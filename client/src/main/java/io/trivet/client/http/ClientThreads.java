package io.trivet.client.http;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates the client's threads, which are all daemons. */
public final class ClientThreads {
    private static final long IDLE_SECONDS = 10;

    private ClientThreads() {}

    /** @param role the suffix of the threads' name */
    public static ThreadFactory named(String role) {
        return task -> {
            Thread thread = new Thread(task, "trivet-client-" + role);
            thread.setDaemon(true);
            return thread;
        };
    }

    /**
     * Returns a pool that starts a thread only while all others are busy, and queues tasks once it has its maximum. After its shutdown, the
     * caller runs them.
     */
    static ExecutorService pool(ThreadFactory threads, int maxThreads) {
        return pool(threads, maxThreads, Runnable::run);
    }

    /** @param afterShutdown runs the tasks that come after the pool's shutdown */
    static ExecutorService pool(ThreadFactory threads, int maxThreads, Executor afterShutdown) {
        HandOffQueue queue = new HandOffQueue();
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(1, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, queue, threads, (task, full) -> {
                    queue.enqueue(task);
                    if (!full.isShutdown()) {
                        full.prestartCoreThread(); // in case all have timed out since
                    } else if (queue.remove(task)) {
                        afterShutdown.execute(task);
                    }
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** A {@link ThreadPoolExecutor} grows only when its queue refuses a task. This one refuses it unless a thread is idle. */
    private static final class HandOffQueue extends LinkedTransferQueue<Runnable> {
        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }

        /** {@code put} would not do: in JDK 21.0.2 it calls {@link #offer}. */
        void enqueue(Runnable task) {
            super.offer(task);
        }
    }
}
