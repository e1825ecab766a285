package io.trivet.server.raft;

import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Takeover;
import io.trivet.server.failure.Refusal;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.check.ReplicaCheck;
import io.trivet.server.raft.election.Elections;
import io.trivet.server.raft.health.Monitors;
import io.trivet.server.raft.join.ReleaseCheck;
import io.trivet.server.raft.jraft.CommitNotices;
import io.trivet.server.raft.jraft.DivergenceCheck;
import io.trivet.server.raft.jraft.JRaftGlobals;
import io.trivet.server.raft.jraft.JRaftNode;
import io.trivet.server.raft.jraft.JRaftParts;
import io.trivet.server.raft.jraft.LogApplier;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.level.ClusterLevel;
import io.trivet.server.raft.level.LevelGate;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.peer.Question;
import io.trivet.server.raft.peer.RaftGuards;
import io.trivet.server.raft.read.AppliedProgress;
import io.trivet.server.raft.read.LogPages;
import io.trivet.server.raft.read.Reads;
import io.trivet.server.raft.rejoin.Rejoins;
import io.trivet.server.raft.repair.PositionExchange;
import io.trivet.server.raft.repair.RecoverRules;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.snapshot.SnapshotSchedule;
import io.trivet.server.raft.status.RaftContext;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.takeover.OwnLog;
import io.trivet.server.raft.takeover.Takeovers;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.raft.write.LeaderProgress;
import io.trivet.server.raft.write.QueueMetrics;
import io.trivet.server.raft.write.RaftSender;
import io.trivet.server.raft.write.WriteQueue;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The fifth phase of a node's start, which wires the packages below this one. The parts are closed by {@link LocalNode#closer}.
 */
public final class RaftStart {
    private static final Duration SNAPSHOT_CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration VOTER_CHECK_INTERVAL = Duration.ofMillis(200);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    /**
     * These threads send snapshots, and each keeps a direct buffer of 1 MiB. Their number must not grow with the number
     * of processors.
     */
    private static final int RPC_THREADS = 4;

    private final LocalNode local;
    private final Admission admitted;
    private final Scheduler scheduler;
    private final NodeConfig config;
    private final Store store;
    private final RaftStorage storage;
    private final MemberNetwork network;
    private final ExecutorService rpcThreads;
    private final AppliedFile appliedFile;
    private final RaftSnapshots snapshots;
    private final AppliedProgress progress;
    private final CommitNotices notices = new CommitNotices();
    private final FenceGuard fence;
    private final JRaftNode node;
    private final TimerThread memberThread;
    private final TimerThread timer;
    private final RaftContext context;
    private final RaftSender sender;
    private final ClusterLevel level;
    private final WriteQueue writes;
    private final ClusterAdmin admin;
    private final Rejoins rejoins;
    private final DivergenceCheck divergence;
    private final Reads reads;
    private final ClusterLog log;
    private final LogPages pages;
    private final OwnLog ownLog;
    private final Takeovers takeovers;
    private final Elections elections;
    private final PeerReports reports;

    /**
     * Starts JRaft, asks whether this node still belongs to the cluster, installs the guards, and only then votes.
     *
     * @param restartCheck as in {@link Takeovers}
     * @param audit as in {@link Rejoins}
     * @throws RuntimeException when the log or the hard state cannot be used
     */
    public static RaftService run(
            LocalNode local, Admission admitted, Supplier<String> restartCheck, Predicate<String> audit)
            throws IOException {
        RaftStart start = new RaftStart(local, admitted, restartCheck, audit);
        local.opened(new BelongingCheck(local, start.context, start.ownLog, start.takeovers))
                .start(start::leaveRaft);
        ReplicaCheck check = IntegrityGuard.start(local, admitted, start.context, start.snapshots, start.admin, () -> {
            start.leaveRaft();
            start.network.isolate();
        });
        start.takePart();
        start.startTasks(check);
        return start.service();
    }

    /**
     * Starts JRaft, and builds the paths of reads and writes. Until {@link #takePart}, the node neither votes, nor asks
     * for a vote, nor acknowledges an entry; only a cluster's single voter elects itself. From now on only the apply
     * thread writes the store. The order matters: the fence must guard the vote before JRaft starts.
     */
    private RaftStart(LocalNode local, Admission admitted, Supplier<String> restartCheck, Predicate<String> audit) {
        this.local = local;
        this.admitted = admitted;
        scheduler = local.scheduler();
        config = local.config();
        store = admitted.store();
        storage = admitted.storage();
        network = admitted.network();
        Members members = admitted.members();
        Metrics metrics = local.metrics();
        rpcThreads = scheduler.pool("trivet-rpc", RPC_THREADS);
        local.opened(rpcThreads::shutdown);
        appliedFile = local.opened(new AppliedFile(scheduler, local.directory().raft()));
        snapshots = new RaftSnapshots(scheduler, storage, store, local.version(), metrics);
        progress = new AppliedProgress(scheduler, store);

        Timer leaderless = metrics.timer(
                "trivet.raft.leaderless", "How long there was no leader, each time before this node became leader");
        Leadership leadership = new Leadership(
                scheduler,
                config.nodeId(),
                members::nodeId,
                network.leaderConnection(),
                nanos -> leaderless.record(nanos, TimeUnit.NANOSECONDS));
        ClusterClock clock = new ClusterClock(store::time, leadership, scheduler::nanoTime);
        Takeover takeover = members.incarnation().takeover();
        clock.notBefore(takeover == null ? 0 : takeover.clusterMillis());
        LogApplier applier = applier(leadership, clock);
        fence = new FenceGuard(
                local.directory().identity().fence(), config.self().raft(), this::lastStoredIndex);
        storage.meta().require(fence::allowsVote);
        node = startNode(applier);
        network.includeVoters(() -> node.votersAt(Long.MAX_VALUE).all());
        memberThread = local.timer("trivet-raft-members");
        local.opened(network::stopListening);
        timer = local.timer("trivet-raft-timer");
        context = RaftContext.open(
                scheduler,
                config,
                node,
                network.transport(),
                members,
                leadership,
                store,
                local.version(),
                storage,
                snapshots);

        QueueMetrics queueMetrics = new QueueMetrics(metrics);
        LeaderProgress leaderProgress = new LeaderProgress(
                scheduler,
                progress.longEntries(),
                (to, deadline) -> context.transport().ask(to, Question.STATUS, deadline),
                config.limits().defaultTimeout());
        sender = new RaftSender(context, store, clock, leaderProgress, queueMetrics);
        level = new ClusterLevel(scheduler, store, leadership, context.probe()::ask, sender);
        RoundTrip roundTrip = new RoundTrip(scheduler);
        leadership.onSuccession(roundTrip::reset);
        writes = new WriteQueue(
                scheduler,
                timer,
                roundTrip,
                sender,
                level::mayAppend,
                queueMetrics,
                config.limits().maxInflightWrites(),
                local.memory().transferBytes(),
                config.raft().electionTimeout());
        admin = new ClusterAdmin(context, level, store, sender, memberThread);
        rejoins = Rejoins.of(config, context, admin.changes(), audit);
        WriteQueue queue = writes;
        BooleanSupplier stopped = () -> queue.isStopping() || applier.isHalted();
        divergence = new Divergence(
                        node, storage, appliedFile, store, local.directory(), this::leaveRaft, local.fatal())
                .check();
        QueueTimeout longestRead = QueueTimeout.of(config.limits().maxTimeout());
        Supplier<Deadline> rounds = () -> Deadline.after(config.raft().readRoundTimeout(), longestRead, scheduler);
        reads = new Reads(
                config.raft(),
                rounds,
                context,
                admin.voters(),
                store,
                storage,
                progress,
                divergence::matchesLeaderOf,
                stopped,
                timer,
                roundTrip,
                metrics);
        LevelGate gate = new LevelGate(store, deadline -> reads.readBarrier(deadline, Runnable::run));
        log = new ClusterLog(
                gate, writes, reads, clock, storage, storage.health().apply());
        long firstTerm = members.incarnation().firstTerm();
        pages = new LogPages( // before the first write, so that it knows the stamp of a restored store
                this::record, store, node::appliedIndex, firstTerm, stopped, storage.health()::reportCorruption);
        reports = new PeerReports(context);

        LeaderConnection leader = network.leaderConnection();
        ownLog = new OwnLog(config, context, store, storage, leader, reads::staleness, clock::millis);
        takeovers = local.opened(new Takeovers(
                scheduler,
                config,
                local.directory(),
                members,
                network.transport(),
                ownLog,
                restartCheck,
                local.fatal()));
        elections = local.opened(
                new Elections(config.raft(), context, node.voter(storage, leader), network, progress, rounds));
        listen();
    }

    private long lastStoredIndex() {
        return Math.max(storage.log().syncedIndex(), store.appliedIndex());
    }

    /** Reads for {@link LogPages}, whose thread verifies the entry next. */
    private byte @Nullable [] record(long index) throws IOException {
        JRaftGlobals.useFastChecksums();
        return storage.logFiles().read(index);
    }

    private LogApplier applier(Leadership leadership, ClusterClock clock) {
        LogApplier.Synced synced = (index, term) -> {
            if (leadership.isEstablished()) { // first, so that the followers apply the entry while this node does
                notices.committed(new EntryId(index, term));
            }
            storage.log().awaitSynced(index, term);
            storage.health().apply().start();
            appliedFile.write(index, term);
        };
        Runnable applied = () -> {
            clock.entriesApplied();
            progress.storeAdvanced();
        };
        return new LogApplier(
                scheduler,
                synced,
                storage.health().apply(),
                store,
                snapshots.own(),
                leadership,
                progress::entryAdvanced,
                applied,
                local.fatal(),
                storage.metrics());
    }

    private JRaftNode startNode(LogApplier applier) {
        Members members = admitted.members();
        // Read first: a node that runs may apply entries at once.
        EntryId applied = new EntryId(store.appliedIndex(), store.appliedTerm());
        JRaftParts parts = new JRaftParts(storage, snapshots, network, admitted.positions(), notices);
        JRaftNode started = local.opened(JRaftNode.start(
                scheduler,
                config,
                local.memory(),
                members.incarnation().groupId(config.clusterId()),
                members.firstVoters(),
                applier,
                parts,
                fence::holdsElections));
        RecoverRules.requireReaches(started.log().lastIndex(), applied.index());
        if (applied.index() >= started.log().firstIndex()) {
            RecoverRules.requireSameEntry(
                    applied,
                    started.log().term(applied.index()),
                    local.directory().identity(),
                    local.directory().root());
        }
        return started;
    }

    private void listen() {
        fence.onCandidacy(() -> admitted.members().standsWith(ownLog.committedMembers()));
        node.onApplied(index -> {
            if (index > store.appliedIndex()) { // one of Raft's own entries, which the applier does not see
                timer.execute(this::reportApplied);
            }
        });
        timer.execute(this::reportApplied);
        context.leadership().onSuccession(writes::leaderChanged);
    }

    private void reportApplied() {
        progress.raftApplied(node.appliedIndex());
    }

    /**
     * Appends a new leader's first entry, which has its clock. Two leaders of one term would otherwise have equal logs until a
     * client writes, and {@link DivergenceCheck} could not tell them apart. Below the floor, that entry raises the level.
     */
    private void beginTerm() {
        if (level.mayAppend()) {
            sender.proposeHere(
                    new Command.Compact(0), Deadline.after(config.raft().electionTimeout(), scheduler));
        }
        if (context.leadership().isEstablished() && level.current() < Level.NEWEST) {
            level.check().thenRun(writes::leaderChanged);
        }
    }

    private void leaveRaft() {
        network.leaveRaft();
        writes.stop();
    }

    /** The checks of each message, which keep a node with wrong data out of Raft. */
    private RaftGuards guards() {
        PositionExchange positions = admitted.positions();
        return new RaftGuards(
                        divergence::accepts,
                        divergence::accepts,
                        snapshots.own().offers()::maySend,
                        positions::mayVoteFor,
                        voter -> fence.isPassed() && positions.mayAskForVote(voter),
                        storage::waitsForVote)
                .onlyOfTerms(fence::admitsLeader);
    }

    /** From now on the node votes, asks for votes, acknowledges entries, and responds to all requests of members. */
    private void takePart() {
        context.leadership().onSuccession(() -> timer.execute(this::beginTerm));
        context.leadership().onSuccession(() -> memberThread.execute(admin.voters()::countVoters));
        timer.execute(this::beginTerm); // a single voter may lead already
        memberThread.execute(admin.voters()::countVoters);
        network.giveDataTo(context::mayHaveData);
        network.takePartInRaft(
                rpcThreads,
                elections,
                guards(),
                admitted.members().incarnation().firstTerm());
        admitted.peers()
                .ready(new PeerService.Parts(
                        log,
                        reads,
                        context,
                        admin,
                        rejoins,
                        takeovers,
                        reports,
                        local.directory().identity(),
                        config.limits().maxTimeout(),
                        () -> config.auth().isOn() && !store.accounts().isOn()));
        elections.started();
    }

    private void startTasks(ReplicaCheck check) {
        memberThread.every(VOTER_CHECK_INTERVAL, () -> {
            if (store.level() >= Level.FLOOR) {
                admin.voters().run();
            }
        });
        ReleaseCheck releases = new ReleaseCheck(scheduler, config.nodeId(), network.transport());
        timer.every(
                ReleaseCheck.INTERVAL,
                () -> releases.run(store, admitted.members()).whenComplete((done, failure) -> {
                    if (failure != null && Threads.unwrap(failure) instanceof Refusal refusal) {
                        leaveRaft();
                        local.fatal().halt(String.valueOf(refusal.getMessage()), refusal);
                    }
                }));
        reads.keepFresh(config.raft().freshnessProbeInterval(), timer);
        timer.every(KEEP_ALIVE, network::keepAlive);
        Monitors monitors = new Monitors(config, context, admin, storage, local.metrics());
        context.behind().start(reads::staleness);
        monitors.startForMembers(timer, store, snapshots.own(), scheduleSnapshots(), check, level, sender);
        monitors.startForDisk(local::timer, local.fatal());
        local.opened(this::stopWork);
    }

    private RaftService service() {
        return new RaftService(
                log,
                pages,
                admin,
                reports,
                takeovers,
                snapshots.own().digests(),
                context,
                storage,
                elections,
                config.raft());
    }

    /** Stops accepting writes. The outcome of those that are proposed but not applied by now is unknown. */
    private void stopWork() {
        writes.stop();
        timer.close();
    }

    private SnapshotSchedule scheduleSnapshots() {
        SnapshotSchedule schedule = new SnapshotSchedule(
                scheduler, node::snapshot, store, snapshots.own(), storage, storage.space(), config.raft());
        timer.every(SNAPSHOT_CHECK_INTERVAL, () -> {
            reportApplied(); // JRaft does not report the index of a snapshot that it has received
            if (ownLog.beginsWithOldCluster()) {
                schedule.request();
            }
            schedule.run();
        });
        return schedule;
    }
}
