package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.raft.membership.CachedRaftState;
import io.trivet.server.raft.membership.ClusterAdmin;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.storage.RaftStorage;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands over the leadership when this node's disk hangs. The leader applies nothing that its own log has not synced, so all
 * writes would wait for that disk. Followers hear the leader as before, and would not ask for an election. Used by one thread.
 */
final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    static final Duration INTERVAL = Duration.ofMillis(50);

    private final Scheduler scheduler;
    private final ClusterAdmin cluster;
    private final CachedRaftState raftState;
    private final RaftStorage storage;
    private final Duration patience;
    private long triedAt;

    /**
     * @param patience how long this node's log may be writing what a majority has synced meanwhile, and how long until the
     *     next attempt
     */
    DiskMonitor(RaftContext context, ClusterAdmin cluster, RaftStorage storage, Duration patience) {
        this.scheduler = context.scheduler();
        this.cluster = cluster;
        this.raftState = context.raftState();
        this.storage = storage;
        this.patience = patience;
        this.triedAt = scheduler.nanoTime() - patience.toNanos();
    }

    /** Returns how long until it has to be called again: a disk that writes nothing now cannot have hung for too long before. */
    Duration check() {
        long nanos = storage.holdsUpFor(raftState.committedIndex());
        long now = scheduler.nanoTime();
        if (nanos > patience.toNanos() && cluster.isLeader() && now - triedAt > patience.toNanos()) {
            triedAt = now;
            LOG.warn(
                    "this node's disk has synced nothing for {} ms, while others did: another is to lead",
                    TimeUnit.NANOSECONDS.toMillis(nanos));
            Deadline deadline = Deadline.after(patience.multipliedBy(2), scheduler);
            // The entries in flight get no time to end, as they wait for this disk.
            cluster.handOverLeadership(Duration.ZERO, deadline).whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.warn(
                            "nobody took over the leadership: {}",
                            Threads.unwrap(failure).getMessage());
                }
            });
        }
        return storage.isWriting() ? INTERVAL : patience;
    }
}
