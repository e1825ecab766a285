package io.trivet.server.raft.storage;

import io.trivet.server.concurrent.Scheduler;

/** Shows other threads for how long one thread has been in a call that may hang, and in all such calls. */
public final class Stopwatch {

    private final Scheduler scheduler;

    /** When the call began, by {@link Scheduler#nanoTime}; 0 outside of a call. */
    private volatile long since;

    /** The duration of the calls before the current one. Only the thread of the calls writes it. */
    private volatile long earlierNanos;

    public Stopwatch(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Begins a call, and ends the one before. */
    public void start() {
        earlierNanos = totalNanos();
        since = scheduler.nanoTime() | 1;
    }

    public void stop() {
        earlierNanos = totalNanos();
        since = 0;
    }

    /** The duration of all calls, including the current one. */
    public long totalNanos() {
        return earlierNanos + nanos();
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
