package io.trivet.simulation.engine;

import io.trivet.testing.PlayedThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * A thread, or a pool of threads. Each task runs after a short delay, and occasionally after a long one, as on a busy
 * machine. A pool may run tasks out of order, as its threads overtake each other.
 */
public final class SimulatedThread extends PlayedThread {
    private static final int QUICK_NANOS = 20_000;
    private static final int SLOW_NANOS = (int) Duration.ofMillis(5).toNanos();
    private static final int TASKS_PER_SLOW_ONE = 200;

    private final SimulatedScheduler process;
    private final Random random;
    private final int threads;
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean isRunning;

    SimulatedThread(SimulatedScheduler process, Random random, int threads) {
        this.process = process;
        this.random = random;
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        rejectAfterShutdown();
        waiting.add(task);
        if (!isRunning) {
            isRunning = true;
            runNextSoon();
        }
    }

    private void runNextSoon() {
        process.after(
                random.nextInt(random.nextInt(TASKS_PER_SLOW_ONE) == 0 ? SLOW_NANOS : QUICK_NANOS), this::runNext);
    }

    private void runNext() {
        if (!waiting.isEmpty()) {
            waiting.remove(random.nextInt(Math.min(threads, waiting.size()))).run();
        }
        isRunning = !waiting.isEmpty();
        if (isRunning) {
            runNextSoon();
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        rejectAfterShutdown();
        Scheduled scheduled = new Scheduled(task);
        process.after(unit.toNanos(delay), () -> {
            if (!isShutdown()) {
                execute(scheduled);
            }
        });
        return scheduled;
    }

    /** A minimal future: the services neither cancel what they schedule nor ask for its delay. */
    private static final class Scheduled extends FutureTask<Object> implements ScheduledFuture<Object> {
        Scheduled(Runnable task) {
            super(task, null);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int compareTo(Delayed other) {
            throw new UnsupportedOperationException();
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> left = List.copyOf(waiting);
        waiting.clear();
        return left;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown() && waiting.isEmpty();
    }
}
