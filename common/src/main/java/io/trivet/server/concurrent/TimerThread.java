package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread for delayed and periodic tasks, and for work that must not run on the caller's thread. */
public final class TimerThread implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TimerThread.class);
    private static final long SOON_NANOS = Duration.ofMillis(10).toNanos();

    private final ScheduledExecutorService executor;

    /** @param name the name of its thread */
    public TimerThread(String name) {
        this(thread(name));
    }

    /** @param executor runs one task at a time */
    public TimerThread(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    private static ScheduledExecutorService thread(String name) {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, Threads.named(name));
        thread.setRemoveOnCancelPolicy(true);
        return thread;
    }

    public ScheduledExecutorService executor() {
        return executor;
    }

    /** Runs a task on the thread. Once the timer is closed the caller runs it, so that no future is left incomplete. */
    @Override
    public void execute(Runnable task) {
        after(0, task);
    }

    /** Runs a task in a few milliseconds, or immediately if the timer is closed. */
    public void soon(Runnable task) {
        after(SOON_NANOS, task);
    }

    /** Runs a task after a delay, or immediately if the timer is closed. */
    public void after(long nanos, Runnable task) {
        Threads.execute(later -> executor.schedule(logged(later), nanos, TimeUnit.NANOSECONDS), task);
    }

    /** Runs a task periodically. If it fails, that is logged and it runs again. */
    public void every(Duration period, Runnable task) {
        executor.scheduleWithFixedDelay(logged(task), period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Runs a task repeatedly; each run returns the delay until the next. If a run fails, that is logged and the
     * previous delay is reused.
     *
     * @param first the delay before the first run
     */
    public void repeat(Duration first, Supplier<Duration> task) {
        Runnable run = () -> {
            Duration next = first;
            try {
                next = task.get();
            } finally {
                repeat(next, task);
            }
        };
        try {
            executor.schedule(logged(run), first.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // the timer is closed
        }
    }

    /** Catches and logs a task's failure. The executor would log nothing, and would never run a periodic task again. */
    private static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("a task of {} failed", Thread.currentThread().getName(), e);
            }
        };
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
