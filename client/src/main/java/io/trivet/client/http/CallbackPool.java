package io.trivet.client.http;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * Threads for tasks that may block. <b>Every task gets a thread in the end</b>, because the running ones may all be waiting for a queued
 * one. No fixed size ensures that, and a thread for each task would turn a backlog of slow tasks into thousands of threads. So the pool
 * grows only while no task finishes. Thread-safe.
 */
final class CallbackPool implements Executor {
    /** The first limit of threads, and what each stall adds to it. */
    static final int THREADS = 256;

    private static final Duration STALL = Duration.ofSeconds(1);
    private static final int MAX_UNFINISHED = 10_000;

    private final ThreadPoolExecutor pool;
    private final BiConsumer<Duration, Runnable> timers;
    private final AtomicInteger unfinished = new AtomicInteger();
    private final AtomicBoolean hasTimer = new AtomicBoolean();

    /** @param timers runs a task after a delay, until the pool is shut down */
    CallbackPool(ThreadFactory threads, BiConsumer<Duration, Runnable> timers) {
        this.pool = ClientThreads.pool(
                threads, THREADS, late -> threads.newThread(late).start());
        this.timers = timers;
    }

    @Override
    public void execute(Runnable task) {
        unfinished.incrementAndGet();
        Runnable counted = () -> {
            try {
                task.run();
            } finally {
                unfinished.decrementAndGet();
            }
        };
        try {
            pool.execute(counted);
        } catch (OutOfMemoryError e) { // the system refuses another thread, so the task is queued
            pool.getRejectedExecutionHandler().rejectedExecution(counted, pool);
        }
        watchForStall();
    }

    /** Whether no further call may begin whose result would come here. That bounds both the queue and the threads. */
    boolean isFull() {
        return unfinished.get() >= MAX_UNFINISHED;
    }

    private void watchForStall() {
        if (!pool.getQueue().isEmpty() && hasTimer.compareAndSet(false, true)) {
            long finished = pool.getCompletedTaskCount();
            timers.accept(STALL, () -> {
                if (pool.getCompletedTaskCount() == finished) {
                    grow();
                }
                hasTimer.set(false);
                watchForStall();
            });
        }
    }

    /** Only a larger core size starts threads for tasks that are queued already. It must not stay, or idle threads would not be reused. */
    private void grow() {
        int core = pool.getCorePoolSize();
        pool.setMaximumPoolSize(pool.getPoolSize() + THREADS);
        try {
            pool.setCorePoolSize(pool.getMaximumPoolSize());
        } catch (OutOfMemoryError e) {
            // the system refuses another thread; the next stall tries again
        } finally {
            pool.setCorePoolSize(core);
        }
    }

    /** No timer can end a stall from now on, so each queued or later task gets a thread of its own. */
    void shutdown() {
        pool.shutdown();
        for (Runnable task = pool.getQueue().poll();
                task != null;
                task = pool.getQueue().poll()) {
            pool.execute(task);
        }
    }
}
