package io.trivet.server.raft.pace;

import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;

/**
 * The network's round trip from this node to a quorum: the shortest of its recent read-index rounds. These wait for no
 * disk, and run even while no client reads. Thread-safe.
 */
public final class RoundTrip {
    /** A round counts for one or two periods. A period must have enough rounds for one of them to meet no queue. */
    private static final long PERIOD_NANOS = Duration.ofSeconds(15).toNanos();

    private static final long NONE = Long.MAX_VALUE;

    private final Scheduler clock;
    private long periodStart;
    private long shortestInPeriod = NONE;
    private volatile long shortest = NONE;

    public RoundTrip(Scheduler clock) {
        this.clock = clock;
        this.periodStart = clock.nanoTime();
    }

    /** Records how long a confirmed round took. */
    public synchronized void record(long nanos) {
        long now = clock.nanoTime();
        if (now - periodStart >= PERIOD_NANOS) {
            shortest = Math.min(shortestInPeriod, nanos);
            shortestInPeriod = nanos;
            periodStart = now;
        } else if (nanos < shortestInPeriod) {
            shortest = Math.min(shortest, nanos);
            shortestInPeriod = nanos;
        }
    }

    /** Discards all rounds. Must be called when another node leads. */
    public synchronized void reset() {
        shortest = NONE;
        shortestInPeriod = NONE;
    }

    /** 0 until a round has been confirmed. */
    long nanos() {
        long known = shortest;
        return known == NONE ? 0 : known;
    }
}
