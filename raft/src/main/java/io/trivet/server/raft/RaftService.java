package io.trivet.server.raft;

import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal;
import io.trivet.server.folder.Takeover;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.check.CheckSchedule;
import io.trivet.server.raft.check.ReplicaCheck;
import io.trivet.server.raft.election.Contact;
import io.trivet.server.raft.election.Elections;
import io.trivet.server.raft.jraft.CommitNotices;
import io.trivet.server.raft.jraft.DivergenceCheck;
import io.trivet.server.raft.jraft.JRaftGlobals;
import io.trivet.server.raft.jraft.JRaftNode;
import io.trivet.server.raft.jraft.JRaftParts;
import io.trivet.server.raft.jraft.LogApplier;
import io.trivet.server.raft.membership.ClusterAdmin;
import io.trivet.server.raft.membership.ClusterLevel;
import io.trivet.server.raft.membership.LagMonitor;
import io.trivet.server.raft.membership.LeaderAccess;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.membership.ReleaseCheck;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.peer.RaftGuards;
import io.trivet.server.raft.read.AppliedProgress;
import io.trivet.server.raft.read.LogPages;
import io.trivet.server.raft.read.Reads;
import io.trivet.server.raft.rejoin.Rejoins;
import io.trivet.server.raft.repair.PositionExchange;
import io.trivet.server.raft.repair.RecoverRules;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.snapshot.SnapshotSchedule;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.server.raft.takeover.OwnLog;
import io.trivet.server.raft.takeover.Takeovers;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.raft.write.LevelGate;
import io.trivet.server.raft.write.QueueMetrics;
import io.trivet.server.raft.write.RaftSender;
import io.trivet.server.raft.write.WriteQueue;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CorruptException;
import io.trivet.statemachine.command.Level;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the cluster: the fifth phase of its start, which wires the packages below this one. The parts are closed by
 * {@link LocalNode#closer}.
 */
public final class RaftService implements ClusterContact, SpaceLeft {
    private static final Logger LOG = LoggerFactory.getLogger(RaftService.class);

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
     * Starts JRaft, and builds the paths of reads and writes. Until {@link #takePart}, the node neither votes, nor asks
     * for a vote, nor acknowledges an entry; only a cluster's single voter elects itself. From now on only the apply
     * thread writes the store. The order matters: the fence must guard the vote before JRaft starts.
     *
     * @param restartCheck as in {@link Takeovers}
     * @param audit as in {@link Rejoins}
     * @throws RuntimeException when the log or the hard state cannot be used
     */
    public RaftService(LocalNode local, Admission admitted, Supplier<String> restartCheck, Predicate<String> audit) {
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
                members,
                network.leaderConnection(),
                nanos -> leaderless.record(nanos, TimeUnit.NANOSECONDS));
        ClusterClock clock = new ClusterClock(store::time, leadership, scheduler::nanoTime);
        Takeover takeover = members.incarnation().takeover();
        clock.notBefore(takeover == null ? 0 : takeover.clusterMillis());
        LogApplier applier = applier(leadership, clock);
        fence = new FenceGuard(
                local.directory().identity().fence(), config.self().raft(), this::lastStoredIndex);
        storage.meta().require(fence);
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
        sender = new RaftSender(context, store, clock, queueMetrics);
        level = new ClusterLevel(scheduler, store, leadership, context.probe(), sender);
        writes = new WriteQueue(
                scheduler,
                timer,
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
                metrics);
        LevelGate gate = new LevelGate(store, deadline -> reads.readBarrier(deadline, Runnable::run));
        log = new ClusterLog(scheduler, gate, writes, reads, clock, storage);
        long firstTerm = members.incarnation().firstTerm();
        pages = new LogPages(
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
                new Elections(config.raft(), context, node.voter(storage, leader), leader, progress, rounds));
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

    /** See {@link BelongingCheck#start}. */
    public void checkBelonging() {
        local.opened(new BelongingCheck(local, context, ownLog, takeovers)).start(this::leaveRaft);
    }

    private void leaveRaft() {
        network.leaveRaft();
        writes.stop();
    }

    /** Starts the checks that keep a node with wrong data out of Raft. */
    public Guards guards() throws IOException {
        ReplicaCheck check = IntegrityGuard.start(local, admitted, context, snapshots, admin, () -> {
            leaveRaft();
            network.isolate();
        });

        PositionExchange positions = admitted.positions();
        return new Guards(
                new RaftGuards(
                                divergence::accepts,
                                divergence::accepts,
                                snapshots.own().offers()::maySend,
                                positions::mayVoteFor,
                                voter -> fence.isPassed() && positions.mayAskForVote(voter),
                                storage::waitsForVote)
                        .onlyOfTerms(fence::admitsLeader),
                check);
    }

    /** The checks on each message, and on the files and replicas. */
    public record Guards(RaftGuards messages, ReplicaCheck replicas) {}

    /** From now on the node votes, asks for votes, acknowledges entries, and responds to all requests of members. */
    public void takePart(Guards guards) {
        context.leadership().onSuccession(() -> timer.execute(this::beginTerm));
        context.leadership().onSuccession(() -> memberThread.execute(admin.voters()::countVoters));
        timer.execute(this::beginTerm); // a single voter may lead already
        memberThread.execute(admin.voters()::countVoters);
        network.giveDataTo(context::mayHaveData);
        network.takePartInRaft(
                rpcThreads,
                elections,
                guards.messages(),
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
                        () -> config.auth().isOn() && !store.accounts().isOn()));
        elections.started();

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
        monitorMembers(scheduleSnapshots(), guards.replicas());
        monitorDisk();
        local.opened(this::stopWork);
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

    private void monitorMembers(SnapshotSchedule schedule, ReplicaCheck check) {
        RaftMetrics metrics = new RaftMetrics(local.metrics());
        metrics.register(context, storage, snapshots.own(), store);
        context.behind().start(reads::staleness);
        timer.every(MemberMonitor.INTERVAL, new BehindMetrics(context, local.metrics()));
        LagMonitor lag = new LagMonitor(config.raft().lagWarning(), network.transport());
        CheckSchedule checks = new CheckSchedule(scheduler, check::cost, storage.space()::storeBytes, sender);
        Duration timeout = config.raft().electionTimeout();
        LeaderAccess access = new LeaderAccess(scheduler, config.nodeId(), timeout);
        Consumer<ClusterStatus> tasks = status -> {
            checks.update(status);
            admin.placeLeader(status, timeout);
            admin.leaveIfPartitioned(access, status, timeout);
        };
        timer.every(
                MemberMonitor.INTERVAL,
                new MemberMonitor(context, sender, level, lag, schedule, tasks, metrics, timer));
    }

    private void monitorDisk() {
        Duration timeout = config.raft().electionTimeout();
        TimerThread thread = local.timer("trivet-disk-monitor");
        MonitoredCluster cluster = new MonitoredCluster(context, admin, storage, timeout);
        DiskMonitor monitor = new DiskMonitor(
                scheduler,
                cluster,
                storage.health(),
                local.fatal(),
                timeout,
                config.storage().repairs(),
                thread);
        thread.repeat(DiskMonitor.INTERVAL, monitor::check);
        local.timer("trivet-idle-disk")
                .every(IdleDiskCheck.INTERVAL, new IdleDiskCheck(storage.health(), storage.directory()));
        storage.space().startReclaiming(storage.health()::reportCorruption);
    }

    /** The log, for writes and for linearizable reads. */
    public ReplicatedLog log() {
        return log;
    }

    /** The applied entries of the log. */
    public LogPages pages() {
        return pages;
    }

    /** The members and their leader. */
    public ClusterAdmin cluster() {
        return admin;
    }

    public MemberReports reports() {
        return reports;
    }

    /** Turns the surviving members into a cluster of their own. */
    public Takeovers takeovers() {
        return takeovers;
    }

    @Override
    public long freeBytes() {
        return storage.space().freeBytes();
    }

    @Override
    public boolean isSpaceTight() {
        StorageSpace space = storage.space();
        return (space.isTight() || !context.space().shortage().isEmpty()) && space.compactionFreesSpace();
    }

    @Override
    public @Nullable Duration staleness() {
        return log.staleness();
    }

    @Override
    public String hang() {
        return storage.health().hang();
    }

    /** Reports a corrupt file of the store. See {@link DiskMonitor} for when the node exits. */
    public void reportCorruption(CorruptException found) {
        storage.health().reportCorruption(found);
    }

    /** The digests of the store's files, as the snapshots have computed them. */
    public KnownDigests digests() {
        return snapshots.own().digests();
    }

    @Override
    public Contact contact() {
        return elections.contact();
    }

    /**
     * Makes another member the leader if this node leads. Until then, writes wait for it; nothing is refused. Blocks, at
     * most for about the configured transfer timeout.
     */
    public void handOver() {
        Duration timeout = config.raft().transferTimeout();
        context.placement().withdraw();
        try {
            admin.handOverLeadership(timeout.dividedBy(3), Deadline.after(timeout, scheduler))
                    .get(timeout.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            LOG.info("no member took over the leadership: {}", cause == null ? e.getMessage() : cause.getMessage());
        } catch (TimeoutException e) {
            LOG.info("no member took over the leadership in time");
        }
    }
}
