package io.trivet.simulation.engine;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The clock and the threads of one process. The threads stop when the process is killed, and pause when it is paused.
 */
public final class SimulatedScheduler implements Scheduler {
    /** How late the task of a deadline may run. */
    private static final int MAX_DELAY_NANOS = (int) Duration.ofMillis(20).toNanos();

    private final EventLoop loop;
    private final String name;
    private final Random random;

    /** The monotonic clocks of different processes are unrelated, and their values may be negative. */
    private final long offset;

    private long pausedUntil;
    private boolean isKilled;

    /** @param name a unique name for the process */
    public SimulatedScheduler(EventLoop loop, String name) {
        this.loop = loop;
        this.name = name;
        this.random = loop.random(name);
        this.offset = random.nextLong() / 4;
    }

    @Override
    public long nanoTime() {
        return loop.now() + offset;
    }

    @Override
    public Timeout at(long nanoTime, Runnable task) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        loop.add(nanoTime - offset + random.nextInt(MAX_DELAY_NANOS), this, () -> {
            if (!isCancelled.get()) {
                task.run();
            }
        });
        return () -> isCancelled.set(true);
    }

    @Override
    public TimerThread timer(String thread) {
        return new TimerThread(thread(thread));
    }

    /** Rejects nothing, as no service limits its queue. */
    @Override
    public ExecutorService pool(String thread, int threads, int maxQueued) {
        return new SimulatedThread(this, loop.random(name + " " + thread), threads);
    }

    /** A thread that runs its tasks in their order. */
    public SimulatedThread thread(String thread) {
        return new SimulatedThread(this, loop.random(name + " " + thread), 1);
    }

    /** Runs a task of this process later. */
    public void after(long nanos, Runnable task) {
        loop.add(loop.now() + nanos, this, task);
    }

    /** Pauses the process, as SIGSTOP does. Its clock keeps running. */
    public void pause(Duration time) {
        pausedUntil = Math.max(pausedUntil, loop.now() + time.toNanos());
    }

    public void resume() {
        if (pausedUntil > loop.now()) {
            loop.advance(this, pausedUntil);
            pausedUntil = 0;
        }
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** Kills the process, as SIGKILL does: none of its tasks runs any more. */
    public void kill() {
        isKilled = true;
    }

    public boolean isKilled() {
        return isKilled;
    }
}
