package io.trivet.server.concurrent;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * A clock that the test moves. The tasks of deadlines and timers run on the thread that moves it, each at its time, and those of pools
 * at once, on the thread that submits them.
 */
public final class ManualScheduler implements Scheduler {
    private final List<Task> tasks = new CopyOnWriteArrayList<>();
    private volatile long now = Duration.ofDays(-1).toNanos(); // as a monotonic clock may be negative

    /** Moves the clock, and runs the tasks that are due by then; by no time at all, those that are due already. */
    public void advance(Duration time) {
        long end = now + time.toNanos();
        for (Optional<Task> next = next(end); next.isPresent(); next = next(end)) {
            Task due = next.get();
            tasks.remove(due);
            now = Math.max(now, due.nanoTime);
            due.run();
        }
        now = end;
    }

    /** The first task until then. Of two at the same time it is the one that was added first. */
    private Optional<Task> next(long end) {
        return tasks.stream().filter(task -> task.nanoTime <= end).min(Comparator.comparingLong(task -> task.nanoTime));
    }

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public Timeout at(long nanoTime, Runnable task) {
        return add(nanoTime, task);
    }

    Task add(long nanoTime, Runnable task) {
        Task added = new Task(nanoTime, task);
        tasks.add(added);
        return added;
    }

    @Override
    public TimerThread timer(String name) {
        return new TimerThread(new ManualThread(this));
    }

    @Override
    public ExecutorService pool(String name, int threads, int maxQueued) {
        return new ManualThread(this);
    }

    /** A task that fails has the test fail, except on a {@link TimerThread}, which logs the failure and goes on. */
    final class Task extends FutureTask<Void> implements ScheduledFuture<Void>, Timeout {
        private final long nanoTime;

        Task(long nanoTime, Runnable task) {
            super(task, null);
            this.nanoTime = nanoTime;
        }

        @Override
        public void cancel() {
            cancel(false);
        }

        @Override
        protected void done() {
            tasks.remove(this);
        }

        @Override
        protected void setException(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(nanoTime - now, TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
