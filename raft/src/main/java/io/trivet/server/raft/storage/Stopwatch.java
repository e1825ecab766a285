package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;

/** Shows other threads for how long one thread has been in a call that may hang. */
public final class Stopwatch {

    private final Scheduler scheduler;

    /** When the call began, by {@link Scheduler#nanoTime}; 0 outside of a call. */
    private volatile long since;

    public Stopwatch(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    public void start() {
        since = scheduler.nanoTime() | 1;
    }

    public void stop() {
        since = 0;
    }

    public boolean isRunning() {
        return since != 0;
    }

    /** The duration of the current call; 0 outside of a call. */
    public long nanos() {
        long begun = since;
        return begun == 0 ? 0 : Math.max(0, scheduler.nanoTime() - begun);
    }
}
