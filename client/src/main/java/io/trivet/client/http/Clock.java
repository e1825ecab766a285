package io.trivet.client.http;

import java.time.Duration;
import java.util.concurrent.Future;

/** The time and the timers of one client. Tests replace it. Thread-safe. */
public interface Clock {
    /** As {@link System#nanoTime}. */
    long nanoTime();

    /** Runs a task later, unless the future is cancelled or the clock is stopped first. The task must not block. */
    Future<?> after(Duration delay, Runnable task);

    /** Drops all timers. */
    void stop();
}
