package io.trivet.server.concurrent;

import java.util.concurrent.ExecutorService;

/**
 * The monotonic clock, the timers and the pools of threads of a node. A test gives a part of the node another one, in whose time and
 * threads it runs; a simulation has all services of a cluster in one thread. Thread-safe.
 */
public interface Scheduler {
    /** A task that waits for its time. */
    interface Timeout {
        /** Has the task not run any more, unless it has begun. */
        void cancel();
    }

    /** Nanoseconds since an arbitrary moment, as {@link System#nanoTime}. */
    long nanoTime();

    /**
     * Runs a task up to 20 ms after its time has come.
     *
     * @param nanoTime its time, by {@link #nanoTime}
     * @param task must not block
     */
    Timeout at(long nanoTime, Runnable task);

    /** A thread for delayed and periodic tasks. */
    TimerThread timer(String name);

    /** A pool whose queue is unbounded, so the caller must limit what it submits. */
    default ExecutorService pool(String name, int threads) {
        return pool(name, threads, Integer.MAX_VALUE);
    }

    /** A pool that rejects tasks once this many are queued. */
    ExecutorService pool(String name, int threads, int maxQueued);
}
