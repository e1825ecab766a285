package io.trivet.server.concurrent;

import java.util.concurrent.ThreadPoolExecutor;

/** The clock of the machine, and real threads. */
public final class SystemScheduler implements Scheduler {
    public static final SystemScheduler INSTANCE = new SystemScheduler();

    private final DeadlineTimer deadlines = new DeadlineTimer("trivet-deadlines").start();

    private SystemScheduler() {}

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timeout at(long nanoTime, Runnable task) {
        return deadlines.add(nanoTime, task);
    }

    @Override
    public TimerThread timer(String name) {
        return new TimerThread(name);
    }

    @Override
    public ThreadPoolExecutor pool(String name, int threads, int maxQueued) {
        return Threads.pool(name, threads, maxQueued);
    }
}
