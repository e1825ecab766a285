package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;

/** Tracks whether a client's connection has requests in flight, and since when it is idle. Thread-safe. */
final class ConnectionActivity {
    private final Scheduler scheduler;
    private volatile boolean isBusy;
    private volatile long changedAt;

    ConnectionActivity(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.changedAt = scheduler.nanoTime();
    }

    /** Called when a request has arrived. */
    void begins() {
        isBusy = true;
    }

    /** Called when all requests have completed. */
    void ends() {
        changedAt = scheduler.nanoTime();
        isBusy = false;
    }

    /**
     * How long the connection has been idle; 0 while a request is in flight.
     *
     * @param now the time from {@link Scheduler#nanoTime}
     */
    long idleNanos(long now) {
        return isBusy ? 0 : Math.max(0, now - changedAt);
    }
}
