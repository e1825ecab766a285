package io.trivet.server.concurrent;

import java.util.concurrent.ExecutorService;

/**
 * A node's monotonic clock, timers and thread pools. A test can pass in its own to control time and threads; a
 * simulation runs all services of a cluster on one thread. Thread-safe.
 */
public interface Scheduler {
    /** A scheduled task. */
    interface Timeout {
        /** Cancels the task, unless it has started. */
        void cancel();
    }

    /** Nanoseconds since an arbitrary moment, as {@link System#nanoTime}. */
    long nanoTime();

    /**
     * Runs a task up to 20 ms after it is due.
     *
     * @param nanoTime when it is due, by {@link #nanoTime}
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
