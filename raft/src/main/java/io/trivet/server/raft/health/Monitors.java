package io.trivet.server.raft.health;

import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.admin.LeaderAccess;
import io.trivet.server.raft.check.CheckSchedule;
import io.trivet.server.raft.check.ReplicaCheck;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.snapshot.SnapshotSchedule;
import io.trivet.server.raft.snapshot.Snapshots;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.statemachine.Store;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts the periodic tasks that watch the members and the disk. */
public record Monitors(
        NodeConfig config, RaftContext context, ClusterAdmin admin, RaftStorage storage, Metrics metrics) {

    public void startForMembers(
            TimerThread timer,
            Store store,
            Snapshots snapshots,
            SnapshotSchedule schedule,
            ReplicaCheck check,
            ClusterLevel level,
            Proposer proposer) {
        RaftMetrics raftMetrics = new RaftMetrics(metrics);
        raftMetrics.register(context, storage, snapshots, store);
        timer.every(MemberMonitor.INTERVAL, new BehindMetrics(context, metrics));
        LagMonitor lag = new LagMonitor(config.raft().lagWarning(), context.transport());
        CheckSchedule checks =
                new CheckSchedule(context.scheduler(), check::cost, storage.space()::storeBytes, proposer);
        Duration timeout = config.raft().electionTimeout();
        LeaderAccess access = new LeaderAccess(context.scheduler(), config.nodeId(), timeout);
        Consumer<ClusterStatus> tasks = status -> {
            checks.update(status);
            admin.placeLeader(status, timeout);
            admin.leaveIfPartitioned(access, status, timeout);
        };
        timer.every(
                MemberMonitor.INTERVAL,
                new MemberMonitor(context, proposer, level, lag, schedule, tasks, raftMetrics, timer));
    }

    /** @param timers starts a thread with that name */
    public void startForDisk(Function<String, TimerThread> timers, FatalErrorHandler fatal) {
        Duration timeout = config.raft().electionTimeout();
        TimerThread thread = timers.apply("trivet-disk-monitor");
        MonitoredCluster cluster = new MonitoredCluster(context, admin, storage, timeout);
        DiskMonitor monitor = new DiskMonitor(
                context.scheduler(),
                cluster,
                storage.health(),
                fatal,
                timeout,
                config.storage().repairs(),
                thread);
        thread.repeat(DiskMonitor.INTERVAL, monitor::check);
        timers.apply("trivet-idle-disk")
                .every(IdleDiskCheck.INTERVAL, new IdleDiskCheck(storage.health(), storage.directory()));
        storage.space().startReclaiming(storage.health()::reportCorruption);
    }
}
