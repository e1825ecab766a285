package io.trivet.server.service;

import io.trivet.server.config.NodeConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Tells a client that has given up early from a cluster that has failed it, for the metrics. A healthy cluster responds within
 * a heartbeat interval, and within its default timeout. So a client that waits for less than both shows no fault, unless its node knows
 * of one and is not ready. Any longer wait must count: a cluster that is overloaded, or stalls again and again, stays ready.
 * Thread-safe; no method blocks.
 */
public final class ShortTimeouts {
    /** Takes no timeout for short. */
    static final ShortTimeouts NONE = new ShortTimeouts(Duration.ZERO, () -> false);

    /** A forwarded write has its timeout rounded down to this, so it may fail that much earlier. */
    private static final Duration PRECISION = Duration.ofMillis(1);

    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 10;

    private final Duration fault;
    private final BooleanSupplier isReady;

    /** @param fault the shortest wait that is a fault of the cluster */
    ShortTimeouts(Duration fault, BooleanSupplier isReady) {
        this.fault = fault;
        this.isReady = isReady;
    }

    public static ShortTimeouts of(NodeConfig config, ClusterService cluster) {
        Duration heartbeat = config.raft().electionTimeout().dividedBy(HEARTBEATS_PER_ELECTION_TIMEOUT);
        Duration fault = Collections.min(List.of(heartbeat, config.limits().defaultTimeout()));
        return new ShortTimeouts(fault, () -> cluster.readiness().ok());
    }

    /**
     * Whether a request that has just failed was cut short by its client.
     *
     * @param timeout how long the client was willing to wait for the cluster
     * @param taken how long the request has taken. One that fails before its timeout has another cause, such as a crashed leader
     */
    public boolean hasCutShort(Duration timeout, Duration taken) {
        return timeout.compareTo(fault) < 0 && taken.plus(PRECISION).compareTo(timeout) >= 0 && isReady.getAsBoolean();
    }
}
