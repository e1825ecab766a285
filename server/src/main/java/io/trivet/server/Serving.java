package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.Installation;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.OpenFiles;
import io.trivet.server.http.HttpServer;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.monitor.MonitorHandler;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.monitor.ArchiveMonitor;
import io.trivet.server.monitor.Monitor;
import io.trivet.server.raft.LocalNode;
import io.trivet.server.raft.RaftService;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.service.BackupService;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.CompactionTask;
import io.trivet.server.service.ExpiryTask;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.ListService;
import io.trivet.server.service.LockService;
import io.trivet.server.service.LogLevels;
import io.trivet.server.service.LogService;
import io.trivet.server.service.ReadService;
import io.trivet.server.service.ShortTimeouts;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.TokenService;
import io.trivet.server.service.WaitService;
import io.trivet.server.service.WriteService;
import io.trivet.server.service.usage.UsageService;
import io.trivet.server.service.watch.WatchQuota;
import io.trivet.server.service.watch.WatchService;
import io.trivet.statemachine.Store;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the services of a node that takes part in Raft, and connects them to its listener. */
final class Serving {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration DRAIN = Duration.ofSeconds(4);
    private static final int MAX_HISTORIES = 32;

    private final LocalNode local;
    private final Scheduler scheduler;
    private final NodeConfig config;
    private final Metrics metrics;
    private final Listeners listeners;
    private final Store store;
    private final RaftService raft;

    Serving(LocalNode local, Listeners listeners, Store store, RaftService raft) {
        this.local = local;
        this.scheduler = local.scheduler();
        this.config = local.config();
        this.metrics = local.metrics();
        this.listeners = listeners;
        this.store = store;
        this.raft = raft;
    }

    /**
     * Starts the services. Their order must stay: a stop closes them in reverse, so the node first transfers
     * leadership, then fails what waits, then drains, and only then closes what the drained requests use.
     */
    ClusterService start(LogLevels logLevels, NodeControl control) {
        HttpServer http = listeners.http;
        ExecutorService workers = listeners.workers;
        CompactionTask retention =
                local.opened(new CompactionTask(scheduler, raft.log(), store, config.retention(), raft, metrics));
        ExpiryTask expiry = local.opened(new ExpiryTask(scheduler, raft.log(), store, metrics));
        ClusterService cluster = new ClusterService(
                scheduler, config, raft.log(), raft.cluster(), raft.takeovers(), workers, store, raft::hang);
        AtomicBoolean closing = new AtomicBoolean();
        FatalErrorHandler whileServing = (message, cause) -> {
            // A read that is still running during a stop finds the store closed.
            if (!closing.get()) {
                local.fatal().halt(message, cause);
            }
        };
        StoreAccess access = new StoreAccess(
                scheduler,
                raft.log(),
                store,
                workers,
                config.limits().maxInflightReads(),
                listeners.memory,
                whileServing,
                metrics);
        access.countWith(ShortTimeouts.of(config, cluster));
        ReadService reads = new ReadService(access);
        WriteService writes = new WriteService(
                access, config.limits().maxKeyBytes() + config.limits().maxValueBytes());
        // Closed after the drain, which waits for the lists that are being sent.
        ListService lists = local.opened(
                new ListService(scheduler, access, store, config.limits().maxLists()));
        LogService log = local.opened(new LogService(scheduler, access, raft.pages()));
        ArchiveMonitor archive = local.opened(new ArchiveMonitor(
                scheduler,
                InstantSource.system(),
                cluster.incarnation().id(),
                local.directory().raft(),
                metrics));
        local.opened(() -> {
            cluster.announceStop();
            http.drain(DRAIN);
        });
        BackupService backups = local.opened(new BackupService(
                scheduler,
                raft.log(),
                store,
                local.directory().backup(),
                local.version(),
                raft.digests(),
                raft::reportCorruption,
                metrics));
        warnIfOpen();
        warnIfRootTokenIsMissing();
        local.memory().shortfall().ifPresent(local.memory().hasDefaultLimit() ? LOG::info : LOG::warn);
        retention.start();
        expiry.start();
        WaitService waits = local.opened(new WaitService(
                scheduler, access, reads, store, workers, config.limits().maxWaits(), metrics));
        LockService locks = local.opened(new LockService(
                scheduler,
                access,
                reads,
                writes,
                raft.log(),
                store,
                workers,
                config.limits().maxWaits(),
                metrics));
        WatchService watches = local.opened(startWatches(access));
        UsageService usage = local.opened(new UsageService(scheduler, access, store, config));
        local.opened(http::sendAway);
        LeaseService leases = new LeaseService(access, store, workers);
        TokenService tokens = new TokenService(
                access,
                writes,
                store,
                config.auth().maxStale().plus(config.raft().freshnessProbeInterval()),
                InstantSource.system());
        http.serve(
                new Services(
                        scheduler, access, reads, writes, waits, lists, watches, leases, locks, cluster, backups, log,
                        archive, tokens, usage, logLevels),
                startMonitor(archive));
        ServingMonitor serving = local.opened(new ServingMonitor(scheduler, config.raft(), raft, http::serveGrpc));
        serving.start();
        local.opened(() -> {
            if (control.isKilled) {
                http.abort(); // first, or clients would get errors for the lost members
                control.disconnect();
            } else if (control.transfersLeadership) {
                raft.handOver(); // the first thing that a stopping node does, while it still serves
            }
        });
        local.opened(() -> closing.set(true));
        return cluster;
    }

    private MonitorHandler startMonitor(ArchiveMonitor archive) {
        Monitor monitor = local.opened(new Monitor(
                scheduler,
                InstantSource.system(),
                config.nodeId(),
                metrics,
                listeners.startedAt,
                listeners.http.load()::json,
                raft.reports()));
        monitor.start();
        archive.start(monitor::archive);
        ExecutorService historyThread = scheduler.pool("trivet-history", 1, MAX_HISTORIES);
        local.opened(historyThread::shutdown);
        return new MonitorHandler(monitor, archive, config.nodeId(), historyThread);
    }

    private WatchService startWatches(StoreAccess access) {
        WatchQuota quota = new WatchQuota(
                config.limits().maxWatches(), OpenFiles.ofProcess().forClients(config));
        Duration leaderTimeout = config.raft().maxStalenessForWatches();
        return new WatchService(scheduler, access, store, quota, leaderTimeout, metrics);
    }

    private void warnIfRootTokenIsMissing() {
        if (!config.auth().isOn() && store.accounts().needsRootToken()) {
            LOG.warn(
                    "the cluster requires tokens, but this node has no root token: set auth.root_token_file ({})",
                    Installation.file("docs/tokens.md"));
        }
    }

    /** Warns if this node requires no token, even if other members do. */
    private void warnIfOpen() {
        NodeConfig.Address listen = config.http().listen();
        InetSocketAddress socket = new InetSocketAddress(listen.host(), listen.port());
        boolean isLocal = !socket.isUnresolved() && socket.getAddress().isLoopbackAddress();
        if (!config.auth().isOn()
                && !store.accounts().isOn()
                && !(isLocal && store.tokens().isEmpty())) {
            LOG.warn(
                    "whoever reaches {} may read and change everything: {} says how to turn tokens on",
                    listen,
                    Installation.file("docs/tokens.md"));
        }
    }
}
