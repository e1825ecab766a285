package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.raft.ClusterContact;
import io.trivet.server.raft.election.ContactState;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node can serve: from its first confirmed read, when it has a leader and all earlier acknowledged
 * writes, until it is partitioned from the other members. While no member can have a leader, a node that has served
 * keeps serving, as clients would find no better one. Runs on a dedicated thread, as connecting to the others may
 * block.
 */
final class ServingMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServingMonitor.class);

    /** Short, as the node is not ready until a check has found that it can serve. */
    private static final Duration INTERVAL = Duration.ofMillis(10);

    private static final long PARTITION_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private final Scheduler scheduler;
    private final ClusterContact cluster;
    private final Consumer<Boolean> serves;
    private final Duration maxStaleness;
    private final TimerThread thread;
    private boolean isServing;
    private long checkedAt;

    /** @param serves receives each change; false is assumed at first */
    ServingMonitor(Scheduler scheduler, NodeConfig.Raft timing, ClusterContact cluster, Consumer<Boolean> serves) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.serves = serves;
        this.maxStaleness = timing.maxStalenessForServing();
        this.thread = scheduler.timer("trivet-serving");
        this.checkedAt = scheduler.nanoTime() - PARTITION_CHECK_NANOS;
    }

    void start() {
        thread.repeat(INTERVAL, this::check);
    }

    /** Called by one thread. Returns the delay until the next check. */
    Duration check() {
        Duration age = cluster.staleness();
        boolean isFresh = age != null && age.compareTo(maxStaleness) <= 0;
        boolean canServe = isFresh || (age != null && canServeWithoutLeader());
        if (canServe != isServing) {
            isServing = canServe;
            serves.accept(canServe);
            LOG.info("{}", canServe ? "gRPC is served now" : "gRPC is not served now: " + whyNot());
        }
        Duration untilOld = age == null ? Duration.ZERO : maxStaleness.minus(age);
        return isServing && untilOld.compareTo(INTERVAL) > 0 ? untilOld : INTERVAL;
    }

    private String whyNot() {
        String hang = cluster.hang();
        return (hang.isEmpty() ? "this node cannot reach the others or lags, and" : hang + "; this node")
                + " serves only serializable reads";
    }

    private boolean canServeWithoutLeader() {
        if (scheduler.nanoTime() - checkedAt < PARTITION_CHECK_NANOS) {
            return isServing;
        }
        ContactState now = cluster.contact();
        checkedAt = scheduler.nanoTime();
        return switch (now) {
            case LEADER -> isServing;
            case PARTITIONED -> false;
            case NO_QUORUM -> true;
        };
    }

    @Override
    public void close() {
        thread.close();
    }
}
