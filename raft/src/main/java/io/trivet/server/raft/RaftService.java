package io.trivet.server.raft;

import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.folder.Takeover;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.check.CheckSchedule;
import io.trivet.server.raft.check.ReplicaCheck;
import io.trivet.server.raft.election.Contact;
import io.trivet.server.raft.election.Elections;
import io.trivet.server.raft.jraft.JRaftNode;
import io.trivet.server.raft.jraft.JRaftParts;
import io.trivet.server.raft.jraft.LogApplier;
import io.trivet.server.raft.membership.ClusterAdmin;
import io.trivet.server.raft.membership.ClusterJoin;
import io.trivet.server.raft.membership.ClusterLevel;
import io.trivet.server.raft.membership.LagMonitor;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.membership.Members;
import io.trivet.server.raft.membership.RaftContext;
import io.trivet.server.raft.membership.RemovalMonitor;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.RaftLog;
import io.trivet.server.raft.peer.DivergenceCheck;
import io.trivet.server.raft.peer.MemberNetwork;
import io.trivet.server.raft.peer.RaftGuards;
import io.trivet.server.raft.read.AppliedProgress;
import io.trivet.server.raft.read.Reads;
import io.trivet.server.raft.repair.MarkExchange;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.snapshot.RaftSnapshots;
import io.trivet.server.raft.snapshot.SnapshotSchedule;
import io.trivet.server.raft.storage.AppliedFile;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.raft.storage.RaftStorage;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.server.raft.takeover.LogFork;
import io.trivet.server.raft.takeover.OwnLog;
import io.trivet.server.raft.takeover.Takeovers;
import io.trivet.server.raft.write.ClusterClock;
import io.trivet.server.raft.write.QueueMetrics;
import io.trivet.server.raft.write.RaftSender;
import io.trivet.server.raft.write.WriteQueue;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.checkpoint.KnownDigests;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.DamagedException;
import io.trivet.statemachine.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the cluster: opens the packages below this one in order, and closes them. The store stays open, and is
 * closed after this by the node.
 */
public final class RaftService implements ClusterContact, SpaceLeft, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftService.class);
    private static final Duration SNAPSHOT_CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration VOTER_CHECK_INTERVAL = Duration.ofMillis(200);
    private static final Duration REMOVAL_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);
    private static final int RPC_THREADS = Math.max(4, Runtime.getRuntime().availableProcessors());

    private final Resources resources;
    private final WriteQueue writes;
    private final ReplicatedLog log;
    private final ClusterAdmin cluster;
    private final RaftContext context;
    private final MemberReports reports;

    private RaftService(
            Resources resources,
            WriteQueue writes,
            ReplicatedLog log,
            ClusterAdmin cluster,
            RaftContext context,
            MemberReports reports) {
        this.resources = resources;
        this.writes = writes;
        this.log = log;
        this.cluster = cluster;
        this.context = context;
        this.reports = reports;
    }

    /**
     * Joins the cluster, and blocks until it may. When this returns, the log is open and the transport listens; a
     * leader may not be known yet.
     *
     * @param folder its {@code raft} folder holds the log, the vote and the snapshots
     * @param store the data; from now on only this service's apply thread writes it
     * @param position as {@link SelfRepair} has found it
     * @param version of this software, which other members see
     * @param fatal ends the process
     * @param waiting receives what the node is waiting for before it may join
     * @param clients the I/O threads that serve clients
     * @param tls for the connections between members; null for connections without
     * @throws Refusal when the node must not take part as it is
     * @throws Refusal when it was removed from the cluster
     * @throws Refusal when it has writes that the cluster lacks
     * @throws RuntimeException when the log or the vote cannot be used, or the address cannot be listened on
     */
    public static RaftService start(
            Scheduler scheduler,
            NodeConfig config,
            DataFolder folder,
            Store store,
            Position position,
            String version,
            FatalErrorHandler fatal,
            Consumer<String> waiting,
            Metrics metrics,
            IoThreads clients,
            @Nullable TlsConnections tls)
            throws IOException, InterruptedException {
        Resources resources = new Resources(scheduler, config, folder, store, version, fatal, metrics, clients, tls);
        try {
            return resources.start(position, waiting);
        } catch (IOException | RuntimeException | InterruptedException e) {
            resources.close();
            throw e;
        }
    }

    /** What is open from the start, and is closed whether or not the node came to take part in Raft. */
    private static final class Resources {
        private final Scheduler scheduler;
        private final NodeConfig config;
        private final DataFolder folder;
        private final Store store;
        private final String version;
        private final FatalErrorHandler fatal;
        private final ExecutorService rpcThreads;
        private final Metrics metrics;
        private final TimerThread timer;
        private final TimerThread memberThread;
        private final TimerThread diskThread;
        private final TimerThread idleDiskThread;
        private final AppliedFile appliedFile;
        private final MemberNetwork network;
        private final RaftStorage storage;
        private final PeerService peers;
        private final RaftSnapshots snapshots;
        private @Nullable JRaftNode group;
        private @Nullable Elections elections;
        private @Nullable Takeovers takeovers;
        private @Nullable Soundness soundness;

        Resources(
                Scheduler scheduler,
                NodeConfig config,
                DataFolder folder,
                Store store,
                String version,
                FatalErrorHandler fatal,
                Metrics metrics,
                IoThreads clients,
                @Nullable TlsConnections tls) {
            this.scheduler = scheduler;
            this.config = config;
            this.folder = folder;
            this.store = store;
            this.version = version;
            this.fatal = fatal;
            this.metrics = metrics;
            rpcThreads = scheduler.pool("trivet-rpc", RPC_THREADS);
            timer = scheduler.timer("trivet-raft-timer");
            memberThread = scheduler.timer("trivet-raft-members");
            diskThread = scheduler.timer("trivet-disk-monitor");
            idleDiskThread = scheduler.timer("trivet-idle-disk");
            appliedFile = new AppliedFile(scheduler, folder.raft());
            peers = new PeerService(config, folder);
            network = new MemberNetwork(scheduler, config, clients, tls, peers);
            storage = new RaftStorage(
                    scheduler, config.limits(), folder.raft(), store, new DiskHealth(scheduler), metrics);
            snapshots = new RaftSnapshots(scheduler, storage, store, version, metrics);
        }

        RaftService start(Position position, Consumer<String> waiting) throws IOException, InterruptedException {
            position.requireReaches(store.appliedIndex());
            recoverStore();
            LogFork.complete(folder, store);
            network.listen();
            memberThread.execute(new ReachableCheck(config));
            Members members = ClusterJoin.join(scheduler, config, folder, store, network.transport(), waiting);
            String groupId = members.formation().groupId(config.clusterId());
            network.transport().admitted(groupId);
            peers.admitted(groupId);
            MarkExchange marks = new MarkExchange(
                    scheduler,
                    config,
                    folder.raft(),
                    members,
                    store,
                    network.transport(),
                    new Soundness.Starting(position, storage));
            Soundness sound = new Soundness(scheduler, folder, store, storage, peers, marks);
            soundness = sound;
            marks.requireNothingForgotten();
            Takeovers succession = new Takeovers(scheduler, config, folder, members, network.transport(), fatal);
            takeovers = succession;

            Timer leaderless = metrics.timer(
                    "trivet.raft.leaderless", "How long nobody led, each time before this node became leader");
            Leadership leadership = new Leadership(
                    scheduler,
                    config.nodeId(),
                    members,
                    network.leaderConnection(),
                    nanos -> leaderless.record(nanos, TimeUnit.NANOSECONDS));
            AppliedProgress progress = new AppliedProgress(store);
            ClusterClock clock = new ClusterClock(store::time, leadership, scheduler::nanoTime);
            Takeover takeover = members.formation().takeover();
            clock.notBefore(takeover == null ? 0 : takeover.clusterMillis());
            Runnable applied = () -> {
                clock.entriesApplied();
                progress.storeAdvanced();
            };
            LogApplier applier = new LogApplier(
                    scheduler,
                    (index, term) -> {
                        storage.log().awaitSynced(index, term);
                        storage.health().apply().start();
                        appliedFile.write(index, term);
                    },
                    storage.health().apply(),
                    store,
                    snapshots.own(),
                    leadership,
                    applied,
                    fatal,
                    storage.metrics());
            EntryId stored = new EntryId(
                    store.appliedIndex(), store.appliedTerm()); // a node that runs may apply entries at once
            JRaftNode jraft = JRaftNode.start(
                    scheduler,
                    config,
                    groupId,
                    members.firstVoters(),
                    applier,
                    new JRaftParts(storage, snapshots, network, marks::acknowledged));
            group = jraft;
            requireInLog(stored, jraft.log());
            RaftContext context = RaftContext.open(
                    scheduler,
                    config,
                    jraft,
                    network.transport(),
                    members,
                    leadership,
                    store,
                    version,
                    storage,
                    snapshots);

            Runnable reportApplied = () -> progress.raftApplied(jraft.appliedIndex());
            jraft.onApplied(index -> {
                if (index > store.appliedIndex()) { // an entry of Raft itself, of which the applier is not told
                    timer.execute(reportApplied);
                }
            });
            timer.execute(reportApplied);

            QueueMetrics queueMetrics = new QueueMetrics(metrics);
            RaftSender sender = new RaftSender(context, store, clock, queueMetrics);
            ClusterLevel level = new ClusterLevel(scheduler, store, leadership, context.probe(), sender);
            WriteQueue writes = new WriteQueue(
                    scheduler,
                    timer,
                    sender,
                    leadership,
                    level,
                    queueMetrics,
                    config.limits().maxInflightWrites(),
                    config.raft().electionTimeout());
            leadership.onSuccession(writes::leaderChanged);
            leadership.onSuccession(() -> timer.execute(() -> signTerm(leadership, sender)));
            ClusterAdmin admin = ClusterAdmin.open(context, level, sender, memberThread);
            BooleanSupplier stopped = () -> writes.isStopping() || applier.isHalted();
            Reads reads = Reads.open(
                    config.raft(), context, admin.voters(), store, storage, progress, stopped, timer, metrics);

            OwnLog ownLog = new OwnLog(
                    config, context, store, storage, network.leaderConnection(), reads::staleness, clock::millis);
            Runnable leaveRaft = () -> {
                network.leaveRaft();
                writes.stop();
            };
            succession.start(ownLog, leaveRaft);
            Runnable isolate = () -> {
                leaveRaft.run();
                network.isolate();
            };
            network.giveDataTo(context::mayHaveData);
            ReplicaCheck check = sound.start(context, snapshots, admin, isolate, fatal, metrics);
            DivergenceCheck divergence =
                    new Divergence(jraft, storage, appliedFile, store, folder, leaveRaft, fatal).check();
            RaftGuards guards = new RaftGuards(
                    divergence::accepts,
                    divergence::accepts,
                    snapshots.own().offers()::maySend,
                    marks::mayVoteFor,
                    marks::mayAskForVote,
                    storage::waitsForVote);

            // Only after the checks above may this node vote and acknowledge entries.
            Elections begun = Elections.open(
                    config.raft(),
                    context,
                    jraft.voter(storage, network.leaderConnection()),
                    network.leaderConnection());
            elections = begun;
            network.takePartInRaft(
                    rpcThreads, begun, guards, members.formation().firstTerm());
            PeerReports reports = new PeerReports(context);
            peers.ready(new PeerService.Parts(writes, reads, context, admin, succession, reports, folder.identity()));
            begun.started();
            memberThread.every(VOTER_CHECK_INTERVAL, admin.voters());
            reads.keepFresh(config.raft().freshnessProbeInterval(), timer);
            timer.every(KEEP_ALIVE, network::keepAlive);
            timer.every(REMOVAL_CHECK_INTERVAL, new RemovalMonitor(context, folder, timer, fatal));
            SnapshotSchedule schedule = new SnapshotSchedule(
                    scheduler, jraft::snapshot, store, snapshots.own(), storage, storage.space(), config.raft());
            timer.every(SNAPSHOT_CHECK_INTERVAL, () -> {
                reportApplied.run(); // JRaft does not tell how far a received snapshot has brought it
                if (ownLog.beginsWithOldCluster()) {
                    schedule.request();
                }
                schedule.run();
            });
            RaftMetrics raftMetrics = new RaftMetrics(metrics);
            raftMetrics.register(context, storage, snapshots.own(), store);
            context.behind().start(reads::staleness);
            timer.every(MemberMonitor.INTERVAL, new BehindMetrics(context, metrics));
            LagMonitor lag = new LagMonitor(config.raft().lagWarning(), network.transport());
            timer.every(
                    MemberMonitor.INTERVAL,
                    new MemberMonitor(
                            context,
                            sender,
                            level,
                            lag,
                            schedule,
                            new CheckSchedule(scheduler, check, sender)::update,
                            raftMetrics,
                            timer));
            monitorDisk(context, admin);
            storage.space().start(storage.health()::damaged);
            ReplicatedLog log = new ClusterLog(scheduler, writes, reads, clock, storage);
            return new RaftService(this, writes, log, admin, context, reports);
        }

        /**
         * Has a new leader append an entry with its clock, which changes nothing. Two leaders of one term would otherwise have equal logs
         * until a client writes, and {@link DivergenceCheck} could not tell them apart. A cluster's first term has the entry with its level.
         */
        private void signTerm(Leadership leadership, RaftSender sender) {
            if (leadership.isEstablished() && store.appliedIndex() > 0) {
                sender.proposeHere(
                        new Command.Compact(0), Deadline.after(config.raft().electionTimeout(), scheduler));
            }
        }

        private void requireInLog(EntryId applied, RaftLog log) {
            new Position(0, log.lastIndex()).requireReaches(applied.index());
            if (applied.index() >= log.firstIndex() && log.term(applied.index()) == 0) {
                throw new IllegalStateException("the entry " + applied.index() + " of the raft log cannot be read");
            } else if (applied.index() >= log.firstIndex() && log.term(applied.index()) != applied.term()) {
                throw folder.divergence();
            } // releases up to 0.5.0 let a leader replace such entries
        }

        /** Everything that starts later reads members, tokens, revision and time from the store. */
        private void recoverStore() {
            try {
                OfflineLog.recover(folder.raft(), AppliedFile.readAtStart(folder.raft()), store);
            } catch (IOException e) {
                throw new UncheckedIOException("the raft log cannot be opened: " + Disk.reason(e), e);
            }
        }

        private void monitorDisk(RaftContext context, ClusterAdmin admin) {
            Duration timeout = config.raft().electionTimeout();
            MonitoredCluster cluster = new MonitoredCluster(context, admin, storage, timeout);
            DiskMonitor monitor = new DiskMonitor(
                    scheduler,
                    cluster,
                    storage.health(),
                    fatal,
                    timeout,
                    config.storage().repairs(),
                    diskThread);
            diskThread.repeat(DiskMonitor.INTERVAL, monitor::check);
            idleDiskThread.every(IdleDiskCheck.INTERVAL, IdleDiskCheck.of(storage.health(), folder.raft()));
        }

        void close() {
            timer.close();
            diskThread.close();
            idleDiskThread.close();
            if (soundness != null) {
                soundness.close();
            }
            if (elections != null) {
                elections.close();
            }
            if (takeovers != null) {
                takeovers.close();
            }
            network.stopListening();
            memberThread.close();
            if (group != null) {
                group.close();
            } else {
                storage.close();
                snapshots.own().stop();
            }
            appliedFile.close();
            network.close();
            rpcThreads.shutdown();
        }
    }

    /** The log, for writes and for linearizable reads. */
    public ReplicatedLog log() {
        return log;
    }

    /** The members and their leader. */
    public ClusterAdmin cluster() {
        return cluster;
    }

    public MemberReports reports() {
        return reports;
    }

    /** What makes the members that are left a cluster of their own. */
    public Takeovers takeovers() {
        return Objects.requireNonNull(resources.takeovers);
    }

    @Override
    public long freeBytes() {
        return resources.storage.space().freeBytes();
    }

    @Override
    public boolean isSpaceTight() {
        StorageSpace space = resources.storage.space();
        return (space.isTight() || !context.space().shortage().isEmpty()) && space.compactionFreesSpace();
    }

    @Override
    public @Nullable Duration staleness() {
        return log.staleness();
    }

    @Override
    public String hang() {
        return resources.storage.health().hang();
    }

    /** Says that a file of the store is damaged. See {@link DiskMonitor} for when the node exits. */
    public void damaged(DamagedException found) {
        resources.storage.health().damaged(found);
    }

    /** Those of the store's files, as the snapshots have computed them. */
    public KnownDigests digests() {
        return resources.snapshots.own().digests();
    }

    @Override
    public Contact contact() {
        return Objects.requireNonNull(resources.elections).contact();
    }

    /**
     * Makes another member the leader if this node leads. Until then, writes wait for it; nothing is refused. Blocks, at
     * most for about the configured transfer timeout.
     */
    public void handOver() {
        Duration timeout = resources.config.raft().transferTimeout();
        try {
            cluster.handOverLeadership(timeout.dividedBy(3), Deadline.after(timeout, resources.scheduler))
                    .get(timeout.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            LOG.info("nobody took over the leadership: {}", cause == null ? e.getMessage() : cause.getMessage());
        } catch (TimeoutException e) {
            LOG.info("nobody took over the leadership in time");
        }
    }

    /** Refuses new work and stops JRaft. The outcome of writes that were proposed but not applied by then is unknown. */
    @Override
    public void close() {
        writes.stop();
        resources.close();
    }
}
