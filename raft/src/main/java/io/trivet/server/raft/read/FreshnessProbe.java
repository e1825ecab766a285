package io.trivet.server.raft.read;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a read-index round periodically while idle, so that the node knows whether it can serve reads and how stale its
 * data may be. A node that has just started, or was partitioned, serves once this succeeds. Used by one thread; at most
 * one probe runs at a time.
 */
final class FreshnessProbe {
    /** How soon to check again while there is no fresh confirmation. */
    static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    private final ReadBarrier barrier;
    private final Duration interval;
    private CompletableFuture<?> probing = CompletableFuture.completedFuture(null);

    /** @param interval how old the last confirmation may become */
    FreshnessProbe(ReadBarrier barrier, Duration interval) {
        this.barrier = barrier;
        this.interval = interval;
    }

    /** Starts a probe if one is due. Returns the delay until the next check. */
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
