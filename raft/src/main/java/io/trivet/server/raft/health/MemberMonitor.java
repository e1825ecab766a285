package io.trivet.server.raft.health;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.snapshot.SnapshotSchedule;
import io.trivet.server.raft.status.ClusterSpace;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.statemachine.command.Command;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Polls the members' status on the leader, and passes it to all that depend on it: the cluster's space and level, the
 * members' lag, the snapshots, the checks, and the leader's placement. Runs on one thread, every {@link #INTERVAL}.
 */
final class MemberMonitor implements Runnable {
    static final Duration INTERVAL = Duration.ofMillis(500);

    /**
     * The lag and the snapshots are updated only once in this many runs. {@link LagMonitor} logs each change, and
     * {@link SnapshotSchedule} stops waiting for a member as soon as one of its responses is missing.
     */
    private static final int RUNS_FOR_LAG = 4;

    private final RaftContext context;
    private final ClusterSpace space;
    private final Proposer proposer;
    private final ClusterLevel level;
    private final LagMonitor lag;
    private final SnapshotSchedule snapshots;
    private final Consumer<ClusterStatus> tasks;
    private final RaftMetrics metrics;
    private final Executor thread;
    private long runs;

    /**
     * @param tasks receives each status while this node is an established leader; must not block
     * @param thread runs this monitor, and the updates of the lag
     */
    MemberMonitor(
            RaftContext context,
            Proposer proposer,
            ClusterLevel level,
            LagMonitor lag,
            SnapshotSchedule snapshots,
            Consumer<ClusterStatus> tasks,
            RaftMetrics metrics,
            Executor thread) {
        this.context = context;
        this.space = context.space();
        this.proposer = proposer;
        this.level = level;
        this.lag = lag;
        this.snapshots = snapshots;
        this.tasks = tasks;
        this.metrics = metrics;
        this.thread = thread;
    }

    @Override
    public void run() {
        runs++;
        metrics.retain(context.members().current());
        // A leader that is not established yet may not know every member, and could raise the level too far.
        boolean isEstablished = context.leadership().isEstablished();
        if (!isEstablished) {
            space.reset();
        }
        if (!context.node().isLeader()) {
            lag.reset();
            snapshots.reset();
            metrics.reset();
            if ((context.placement().mayOutrankLeader() || context.status().isPartitioned()) && isFollower()) {
                context.ask(); // for this node's own status
            }
            return;
        }
        CompletableFuture<ClusterStatus> polled = context.ask();
        if (isEstablished) {
            polled.thenAccept(this::updateSpaceAndLevel);
            polled.thenAccept(tasks);
        }
        if (runs % RUNS_FOR_LAG == 0) {
            polled.thenAcceptAsync(this::updateLag, thread);
        }
        if (space.isUsedUp()) {
            // A no-op entry. Without a new entry, no member could take a snapshot and delete the previous one.
            proposer.proposeHere(new Command.Compact(0), Deadline.after(INTERVAL, context.scheduler()));
        }
    }

    private boolean isFollower() {
        MemberStatus own = context.status().get();
        return own.role() == Role.FOLLOWER && own.leader() != null;
    }

    private void updateSpaceAndLevel(ClusterStatus found) {
        space.update(found);
        level.update(found);
    }

    private void updateLag(ClusterStatus found) {
        lag.update(found);
        snapshots.update(found);
        metrics.update(found);
    }
}
