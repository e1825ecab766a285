package io.trivet.server.concurrent;

import java.time.Duration;

/** Allows something at most once per interval, such as a warning that each request would repeat. Thread-safe. */
public final class Throttle {
    private final Scheduler scheduler;
    private final long intervalNanos;
    private long dueAt;

    public Throttle(Scheduler scheduler, Duration interval) {
        this.scheduler = scheduler;
        this.intervalNanos = interval.toNanos();
        this.dueAt = scheduler.nanoTime();
    }

    /** Whether it is allowed now. If so, the next interval starts. */
    public synchronized boolean admits() {
        long now = scheduler.nanoTime();
        if (now - dueAt < 0) {
            return false;
        }
        dueAt = now + intervalNanos;
        return true;
    }
}
