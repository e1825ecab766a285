package io.trivet.server.concurrent;

import io.trivet.testing.PlayedThread;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Runs tasks at once, on the thread that submits them, and scheduled ones when the test's clock reaches their time. */
final class ManualThread extends PlayedThread {
    private final ManualScheduler scheduler;

    ManualThread(ManualScheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
        rejectAfterShutdown();
        task.run();
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        rejectAfterShutdown();
        return scheduler.add(scheduler.nanoTime() + unit.toNanos(delay), () -> {
            if (!isShutdown()) {
                task.run();
            }
        });
    }
}
