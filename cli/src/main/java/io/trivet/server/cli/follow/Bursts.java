package io.trivet.server.cli.follow;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Gathers changes into bursts. Any thread may report a change, and one thread waits. */
final class Bursts {
    /** A burst lasts at most this many pauses, so that a steady stream of changes does not postpone the reaction for ever. */
    private static final int MAX_PAUSES = 10;

    private final Semaphore changes = new Semaphore(0);
    private final long pauseNanos;
    private volatile boolean isEnded;

    /** @param pause a burst is over when no change has come for this time */
    Bursts(Duration pause) {
        this.pauseNanos = pause.toNanos();
    }

    void changed() {
        changes.release();
    }

    /** Ends the current wait and all later ones at once. */
    void end() {
        isEnded = true;
        changed();
    }

    /** Forgets the changes so far. A caller that reads the records afterwards misses none. */
    void clear() {
        changes.drainPermits();
    }

    /**
     * Waits until a burst is over.
     *
     * @param timeout how long to wait for its first change
     * @return false after {@link #end}
     */
    boolean await(Duration timeout) throws InterruptedException {
        boolean isActive = awaitChange(TimeUnit.NANOSECONDS.convert(timeout));
        long end = System.nanoTime() + MAX_PAUSES * pauseNanos;
        while (isActive) {
            long left = end - System.nanoTime();
            isActive = left > 0 && awaitChange(Math.min(pauseNanos, left));
        }
        return !isEnded;
    }

    private boolean awaitChange(long nanos) throws InterruptedException {
        return !isEnded && changes.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    }
}
