package io.trivet.server.raft.read;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Confirms a read from time to time when no client asks for one, so that the node knows whether it can serve reads and
 * how stale its data may be. A node that has just started, or was cut off, serves once this succeeds. Used by one
 * thread; at most one probe runs at a time.
 */
final class FreshnessProbe {
    /** How soon to look again while there is no fresh confirmation. */
    static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    private final ReadBarrier barrier;
    private final Duration interval;
    private CompletableFuture<?> probing = CompletableFuture.completedFuture(null);

    /** @param interval how old the last confirmation may become */
    FreshnessProbe(ReadBarrier barrier, Duration interval) {
        this.barrier = barrier;
        this.interval = interval;
    }

    /** Starts a probe if it is time. Returns how long until it has to be called again. */
    Duration check() {
        Duration staleness = barrier.staleness();
        Duration left = staleness == null ? Duration.ZERO : interval.minus(staleness);
        if (left.compareTo(RETRY_INTERVAL) > 0) {
            return left;
        }
        if (probing.isDone() && (staleness == null || left.isNegative())) {
            probing = barrier.probe(interval);
        }
        return RETRY_INTERVAL;
    }
}
