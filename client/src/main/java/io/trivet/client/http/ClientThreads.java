package io.trivet.client.http;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads of one client, which are all daemons. They start on demand, from any thread that makes a call. So they must inherit
 * nothing from that thread: they have the context class loader of the one that created this object.
 */
public final class ClientThreads {
    private static final long IDLE_SECONDS = 10;

    private final @Nullable ClassLoader loader = programLoader();

    /** Takes the context class loader of the calling thread. */
    public ClientThreads() {}

    /**
     * Returns the context class loader, unless that is an ancestor of the client's own, which then sees more. Under Spring Boot's launcher,
     * the threads of the common pool have such an ancestor.
     */
    private static @Nullable ClassLoader programLoader() {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        ClassLoader own = ClientThreads.class.getClassLoader();
        boolean isAncestor = context == null
                || Stream.iterate(own, Objects::nonNull, ClassLoader::getParent).anyMatch(context::equals);
        return isAncestor ? own : context;
    }

    /** @param role the suffix of the threads' name */
    public ThreadFactory named(String role) {
        return task -> {
            Thread thread = new Thread(null, task, "trivet-client-" + role, 0, /* inheritThreadLocals= */ false);
            thread.setContextClassLoader(loader);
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
    static ThreadPoolExecutor pool(ThreadFactory threads, int maxThreads, Executor afterShutdown) {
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
