package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.OpenFiles;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.folder.Damage;
import io.trivet.server.folder.DataFolder;
import io.trivet.server.http.HttpServer;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.audit.AuditLog;
import io.trivet.server.http.monitor.MonitorHandler;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.monitor.Monitor;
import io.trivet.server.raft.RaftService;
import io.trivet.server.raft.RepairMetrics;
import io.trivet.server.raft.SelfRepair;
import io.trivet.server.raft.jraft.JRaftGlobals;
import io.trivet.server.raft.repair.Position;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.service.BackupService;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.Expiry;
import io.trivet.server.service.KeyValueService;
import io.trivet.server.service.LeaseService;
import io.trivet.server.service.ListService;
import io.trivet.server.service.LockService;
import io.trivet.server.service.Retention;
import io.trivet.server.service.TokenService;
import io.trivet.server.service.WaitService;
import io.trivet.server.service.watch.WatchQuota;
import io.trivet.server.service.watch.WatchService;
import io.trivet.server.tls.TlsException;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.Names;
import io.trivet.server.transport.TlsConnections;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.NewerFormatException;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The composition root: builds a node from its configuration, bottom up, and closes its parts in the opposite order.
 * After a takeover it does both again, because the Raft group is another one then. {@link #close} may be called once.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration DRAIN = Duration.ofSeconds(4);

    private static final int MAX_SCRAPES = 4;
    private static final int MAX_HISTORIES = 32;

    private final Scheduler scheduler = SystemScheduler.INSTANCE;
    private final NodeConfig config;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private boolean isClosed;

    private Node(NodeConfig config) {
        this.config = config;
    }

    /**
     * Starts a node. When this returns, the node listens and takes part in the cluster; there may be no leader yet.
     * Before that it already listens, and answers with what it is waiting for.
     *
     * @param fatal ends the process when the node's storage fails later
     */
    public static Node start(NodeConfig config, FatalErrorHandler fatal) throws InterruptedException {
        Node node = new Node(withinOpenFiles(config));
        try {
            node.startOrRepair(fatal);
            return node;
        } catch (RuntimeException | InterruptedException e) {
            node.closeParts();
            throw e;
        }
    }

    /** Allows clients no more connections than leave the node the files that it needs itself. */
    private static NodeConfig withinOpenFiles(NodeConfig config) {
        OpenFiles files = OpenFiles.ofProcess();
        int connections = files.forClients(config);
        String limit = "this process may open only " + files.limit() + " files";
        String advice = "raise the limit to " + OpenFiles.wanted(config) + " (ulimit -n, or LimitNOFILE of systemd)";
        if (connections == 0) {
            throw Reason.CONFIGURATION.because(limit + ", and the node needs them all itself; " + advice, null);
        } else if (connections < config.http().maxConnections()) {
            LOG.warn(
                    "{}, so it takes {} connections of clients, and not the {} of http.max_connections; {}",
                    limit,
                    connections,
                    config.http().maxConnections(),
                    advice);
        }
        return config.withMaxConnections(connections);
    }

    /** Damage that only the start finds is repaired by a second one. */
    private synchronized void startOrRepair(FatalErrorHandler exit) throws InterruptedException {
        JRaftGlobals.load();
        Names.cacheBriefly();
        ConfiguredFiles.check(config);
        DataFolder folder = opened(DataFolder.open(config));
        try {
            startParts(folder, exit);
        } catch (Refusal e) {
            if (!note(folder, e)) {
                throw e;
            }
            closeParts();
            startParts(opened(DataFolder.open(config)), exit);
        }
    }

    /** Returns whether damage has caused a failure, and the next start will know of it. */
    private static boolean note(DataFolder folder, @Nullable Throwable failure) {
        Damage damage = Damage.causing(failure);
        return damage != null && folder.damage().add(damage);
    }

    private static FatalErrorHandler notingDamage(DataFolder folder, FatalErrorHandler exit) {
        return new FatalErrorHandler() {
            @Override
            public void halt(String message, @Nullable Throwable cause) {
                note(folder, cause);
                exit.halt(message, cause);
            }

            @Override
            public void removed(String message) {
                exit.removed(message);
            }
        };
    }

    private void startParts(DataFolder folder, FatalErrorHandler exit) throws InterruptedException {
        FatalErrorHandler fatal = notingDamage(folder, exit);
        long started = scheduler.nanoTime();
        Metrics metrics = opened(new Metrics());
        metrics.addProcess(Version.current());
        ExecutorService workers = scheduler.pool("trivet-worker", config.http().workerThreads());
        opened(workers::shutdown);
        ExecutorService scrapes = scheduler.pool("trivet-metrics", 1, MAX_SCRAPES);
        opened(scrapes::shutdown);
        NodeConfig.Audit audited = config.audit();
        AuditLog audit = audited == null ? null : opened(AuditLog.start(scheduler, config.nodeId(), audited, metrics));
        TlsConnections httpTls =
                openTls("http", config.http().tls(), config.http().ioThreads(), metrics);
        TlsConnections raftTls = openTls("raft", config.raft().tls(), 1, metrics);
        IoThreads clients =
                opened(IoThreads.start("trivet-clients", config.http().ioThreads()));
        HttpServer http = startHttp(clients, httpTls, audit, metrics, scrapes);
        opened(http::stop);
        listenForProbes(http, clients);
        RepairMetrics.register(metrics, folder);
        Position position = repair(folder, new SelfRepair(scheduler, config, folder, http::starting, clients, raftTls));
        Store store = opened(openStore(folder.store()));
        StoreMetrics storeMetrics = new StoreMetrics(scheduler, metrics, store);
        storeMetrics.register(config.limits().maxStoreBytes());
        RaftService raft = opened(startRaft(folder, store, position, fatal, http::starting, metrics, clients, raftTls));
        storeMetrics.registerAges(raft.log()::clusterMillis);
        Retention retention = opened(new Retention(scheduler, raft.log(), store, config.retention(), raft));
        Expiry expiry = opened(new Expiry(scheduler, raft.log(), store, metrics));
        ClusterService cluster = new ClusterService(
                scheduler, config, raft.log(), raft.cluster(), raft.takeovers(), workers, store, raft::hang);
        AtomicBoolean closing = new AtomicBoolean();
        FatalErrorHandler whileServing = (message, cause) -> {
            // A read that is late during a stop finds the store closed.
            if (!closing.get()) {
                fatal.halt(message, cause);
            }
        };
        KeyValueService keys = new KeyValueService(
                scheduler,
                raft.log(),
                store,
                workers,
                config.limits().maxInflightReads(),
                http::hasRoom,
                whileServing,
                metrics);
        // Closed after the drain, which waits for the lists that are being sent.
        ListService lists =
                opened(new ListService(scheduler, keys, store, config.limits().maxLists()));
        opened(() -> {
            cluster.announceStop();
            http.drain(DRAIN);
        });
        BackupService backups = opened(startBackups(raft, store, folder, metrics));
        warnIfOpen(store);
        retention.start();
        expiry.start();
        WaitService waits = opened(
                new WaitService(scheduler, keys, store, workers, config.limits().maxWaits(), metrics));
        LockService locks = opened(new LockService(
                scheduler, keys, raft.log(), store, workers, config.limits().maxWaits(), metrics));
        WatchService watches = opened(startWatches(keys, store, metrics));
        opened(http::sendAway);
        LeaseService leases = new LeaseService(keys, store, workers);
        TokenService tokens = new TokenService(keys, store);
        http.serve(
                new Services(scheduler, keys, waits, lists, watches, leases, locks, cluster, backups, tokens),
                startMonitor(metrics, started, http, raft));
        ServingMonitor serving = opened(new ServingMonitor(scheduler, config.raft(), raft, http::serveGrpc));
        serving.start();
        opened(raft::handOver); // the first thing that a stopping node does, while it still serves
        opened(() -> closing.set(true));
        LOG.info("{} has started", config.nodeId());
        raft.takeovers().restartBy(() -> ConfiguredFiles.obstacle(config), () -> {
            ExecutorService thread = scheduler.pool("trivet-restart", 1);
            thread.execute(() -> restart(exit));
            thread.shutdown();
        });
    }

    private synchronized void restart(FatalErrorHandler fatal) {
        if (isClosed) {
            return;
        }
        LOG.info("{} restarts for the takeover", config.nodeId());
        closeParts();
        try {
            startOrRepair(fatal);
        } catch (InterruptedException | RuntimeException | Error e) {
            closeParts();
            if (e instanceof Refusal failed && failed.exitCode() == ExitCode.REMOVED) {
                fatal.removed(String.valueOf(e.getMessage()));
            } else {
                fatal.halt("the node cannot restart for the takeover: " + e.getMessage(), e);
            }
        }
    }

    private MonitorHandler startMonitor(Metrics metrics, long started, HttpServer http, RaftService raft) {
        Monitor monitor = opened(new Monitor(
                scheduler,
                InstantSource.system(),
                config.nodeId(),
                metrics,
                started,
                http.load()::json,
                raft.reports()));
        monitor.start();
        ExecutorService answers = scheduler.pool("trivet-history", 1, MAX_HISTORIES);
        opened(answers::shutdown);
        return new MonitorHandler(monitor, config.nodeId(), answers);
    }

    private WatchService startWatches(KeyValueService keys, Store store, Metrics metrics) {
        WatchQuota quota = new WatchQuota(
                config.limits().maxWatches(),
                config.http().maxConnections(),
                Runtime.getRuntime().maxMemory() / 4);
        Duration patience = config.raft().maxStalenessForWatches();
        return new WatchService(
                scheduler, keys, store, quota, config.retention().revisions(), patience, metrics);
    }

    /** Also where others of the cluster ask for tokens. */
    private void warnIfOpen(Store store) {
        NodeConfig.Address listen = config.http().listen();
        InetSocketAddress socket = new InetSocketAddress(listen.host(), listen.port());
        boolean isLocal = !socket.isUnresolved() && socket.getAddress().isLoopbackAddress();
        if (!config.auth().isOn()
                && !store.accounts().isOn()
                && !(isLocal && store.tokens().isEmpty())) {
            LOG.warn(
                    "whoever reaches {} may read and change everything: docs/tokens.md says how to turn tokens on",
                    listen);
        }
    }

    private Position repair(DataFolder folder, SelfRepair repair) throws InterruptedException {
        checkRaftAddress();
        try {
            Position position = repair.run();
            folder.prepareRaft();
            return position;

        } catch (AccessDeniedException e) {
            throw Reason.UNUSABLE_DIRECTORY.because(
                    "permission denied for " + e.getFile() + "; give it to the node's user", e);
        } catch (IOException | UncheckedIOException | StoreException e) {
            throw (e instanceof NewerFormatException ? Reason.OTHER_FORMAT : Reason.STORAGE)
                    .because("the data in " + folder.root() + " cannot be read or repaired: " + e.getMessage(), e);
        }
    }

    private @Nullable TlsConnections openTls(
            String listener, NodeConfig.@Nullable Tls tls, int threads, Metrics metrics) {
        if (tls == null) {
            return null;
        }
        try {
            TlsConnections connections = opened(TlsConnections.open(scheduler, listener + ".tls", tls, threads));
            metrics.gauge(
                    "trivet.tls.certificate.expiry.timestamp.seconds",
                    "Unix time at which the certificate in use expires",
                    connections,
                    known -> known.certificateExpiry().getEpochSecond(),
                    "listener",
                    listener);
            return connections;
        } catch (TlsException e) {
            throw Reason.CONFIGURATION.because(String.valueOf(e.getMessage()), e);
        }
    }

    private HttpServer startHttp(
            IoThreads threads,
            @Nullable TlsConnections tls,
            @Nullable AuditLog audit,
            Metrics metrics,
            Executor scrapes) {
        try {
            return HttpServer.start(scheduler, config, threads, tls, audit, metrics, scrapes);
        } catch (RuntimeException e) {
            throw cannotListen("http", config.http().listen(), e);
        }
    }

    private void listenForProbes(HttpServer http, IoThreads threads) {
        NodeConfig.Address address = config.http().probeListen();
        try {
            if (address != null) {
                opened(http.listenForProbes(threads, address));
            }
        } catch (IOException | RuntimeException e) {
            throw Reason.ADDRESS.because("cannot listen on http.probe_listen, " + address + ": " + e.getMessage(), e);
        }
    }

    private Store openStore(Path path) {
        NodeConfig.Storage storage = config.storage();
        try {
            return Store.open(
                    path,
                    config.clusterId(),
                    new StoreOptions(
                            storage.blockCacheBytes(),
                            storage.rowCacheBytes(),
                            storage.writeBufferBytes(),
                            OpenFiles.ofProcess().forStore()));
        } catch (StoreException e) {
            throw (e instanceof NewerFormatException ? Reason.OTHER_FORMAT : Reason.STORAGE)
                    .because(String.valueOf(e.getMessage()), e);
        }
    }

    private BackupService startBackups(RaftService raft, Store store, DataFolder folder, Metrics metrics) {
        try {
            return new BackupService(
                    scheduler,
                    raft.log(),
                    store,
                    folder.backup(),
                    Version.current(),
                    raft.digests(),
                    raft::damaged,
                    metrics);
        } catch (StoreException e) {
            throw Reason.STORAGE.because(String.valueOf(e.getMessage()), e);
        }
    }

    private RaftService startRaft(
            DataFolder folder,
            Store store,
            Position position,
            FatalErrorHandler fatal,
            Consumer<String> waiting,
            Metrics metrics,
            IoThreads clients,
            @Nullable TlsConnections tls)
            throws InterruptedException {
        try {
            return RaftService.start(
                    scheduler,
                    config,
                    folder,
                    store,
                    position,
                    Version.current(),
                    fatal,
                    waiting,
                    metrics,
                    clients,
                    tls);
        } catch (Refusal e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // JRaft throws many kinds of exceptions; each means that its files or its address cannot be used.
            throw Reason.STORAGE.because(
                    "Raft cannot start from " + folder.raft() + ": "
                            + Threads.unwrap(e).getMessage(),
                    e);
        }
    }

    /** JRaft opens its log before it listens. It is better to report a taken port before anything has happened. */
    private void checkRaftAddress() {
        NodeConfig.Address address = config.raft().listen();
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(address.host(), address.port()));
        } catch (IOException e) {
            throw cannotListen("raft", address, e);
        }
    }

    private static Refusal cannotListen(String what, NodeConfig.Address address, Exception e) {
        Throwable cause = e.getCause() instanceof BindException bind ? bind : e;
        InetSocketAddress socket = new InetSocketAddress(address.host(), address.port());
        String why = socket.isUnresolved() ? "the name is not known here" : String.valueOf(cause.getMessage());
        String advice = isOfThisMachine(socket)
                ? ""
                : "; where others reach this machine by an address that it does not have itself, set " + what
                        + ".listen to 0.0.0.0:" + address.port();
        return Reason.ADDRESS.because("cannot listen on the " + what + " address " + address + ": " + why + advice, e);
    }

    private static boolean isOfThisMachine(InetSocketAddress socket) {
        try {
            return !socket.isUnresolved()
                    && (socket.getAddress().isAnyLocalAddress()
                            || socket.getAddress().isLoopbackAddress()
                            || NetworkInterface.getByInetAddress(socket.getAddress()) != null);
        } catch (SocketException e) {
            return true; // no reason to doubt it
        }
    }

    private <T extends AutoCloseable> T opened(T part) {
        parts.push(part);
        return part;
    }

    /**
     * Stops in order, within ten seconds: hands over the leadership, refuses new requests and finishes those in progress,
     * then closes the log, the listener, the store and the folder.
     */
    @Override
    public synchronized void close() {
        isClosed = true;
        LOG.info("{} is stopping", config.nodeId());
        closeParts();
    }

    private synchronized void closeParts() {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                LOG.error("a part of the node did not close", e);
            }
        }
    }
}
