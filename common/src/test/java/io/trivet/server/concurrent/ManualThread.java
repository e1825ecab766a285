package io.trivet.server.concurrent;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Runs tasks at once, on the thread that submits them, and scheduled ones when the test's clock reaches their time. */
final class ManualThread extends AbstractExecutorService implements ScheduledExecutorService {
    private final ManualScheduler scheduler;
    private volatile boolean isShutdown;

    ManualThread(ManualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
        rejectAfterShutdown();
        task.run();
    }

    private void rejectAfterShutdown() {
        if (isShutdown) {
            throw new RejectedExecutionException("it is shut down");
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        rejectAfterShutdown();
        return scheduler.add(scheduler.nanoTime() + unit.toNanos(delay), () -> {
            if (!isShutdown) {
                task.run();
            }
        });
    }

    /** Only until the first time can it be cancelled by its future. */
    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return schedule(
                () -> {
                    task.run();
                    if (!isShutdown) {
                        scheduleWithFixedDelay(task, delay, delay, unit);
                    }
                },
                first,
                unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void shutdown() {
        isShutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        isShutdown = true;
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown;
    }
}
