package io.trivet.server;

import com.google.common.base.Throwables;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.OpenFiles;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.jraft.JRaftGlobals;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.ClusterService.Health;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node in this JVM, and the only way to start one. Thread-safe.
 *
 * <p>A dedicated thread {@linkplain Start starts} it, and closes its parts in reverse order. After a takeover it does
 * both again, because the Raft group has changed.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeConfig config;
    private final Host host;
    private final FatalErrorHandler fatal;
    private final Parts parts = new Parts();
    private final NodeControl control;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile @Nullable Start latest;
    private volatile @Nullable ClusterService cluster;

    private Node(NodeConfig config, Host host, BooleanSupplier isIsolated) {
        this.control = new NodeControl(isIsolated);
        this.config = config;
        this.host = host;
        this.fatal = Objects.requireNonNullElseGet(host.exit(), SelfStop::new);
    }

    /** Returns at once. The node soon listens, and responds with what it is waiting for. */
    public static Node start(NodeConfig config, Host host) {
        return start(config, host, () -> false);
    }

    /**
     * Starts a node that a test can partition.
     *
     * @param isIsolated while it returns true, the node exchanges no message with other members
     */
    public static Node start(NodeConfig config, Host host, BooleanSupplier isIsolated) {
        Node node = new Node(config, host, isIsolated);
        Thread thread = Threads.named("trivet-node").newThread(node::run);
        thread.setContextClassLoader(Node.class.getClassLoader()); // all its threads inherit that
        thread.start();
        return node;
    }

    /** The node's configuration. {@link NodeConfig#self} has its addresses. */
    public NodeConfig config() {
        return config;
    }

    /** The URL at which clients of both APIs reach the node. */
    public URI endpoint() {
        return URI.create((config.http().tls() == null ? "http://" : "https://")
                + config.self().http());
    }

    /** Completes when the node takes part in the cluster; there may be no leader yet. Fails when it has stopped before that. */
    public CompletableFuture<Void> started() {
        return started.copy();
    }

    /**
     * Waits for {@link #started}.
     *
     * @throws Refusal when the node must not start, or cannot
     * @throws CancellationException when it was stopped first
     */
    public Node awaitStart() throws InterruptedException {
        try {
            started.get();
            return this;
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
            throw new IllegalStateException(e.getCause());
        }
    }

    /** The readiness that {@code /readyz} reports. */
    public Health readiness() {
        Start start = latest;
        return start == null || control.mustStop()
                ? new Health(false, "not ready: it does not run")
                : start.readiness();
    }

    public boolean isLeader() {
        ClusterService serving = cluster;
        return serving != null && serving.isLeader();
    }

    /** See {@link ClusterService#trySettle}. */
    public boolean trySettle() {
        ClusterService serving = cluster;
        return serving != null && serving.trySettle();
    }

    /** Why the node failed to start, or is stopping by itself. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Completes when everything is closed, whatever the reason. */
    public CompletableFuture<Void> stopped() {
        return stopped.copy();
    }

    /**
     * Begins to stop, in any phase: transfers leadership, refuses new requests and finishes those in progress, then
     * closes the log, the listener, the store and the directory.
     */
    public void stop() {
        control.stop();
    }

    /**
     * Begins to stop in a way that looks like a crash from outside: the connections are closed first. The files are
     * still closed in order.
     */
    public void kill() {
        control.isKilled = true;
        stop();
    }

    /** Begins to stop without transferring leadership, for when all members stop. */
    public void stopWithCluster() {
        control.transfersLeadership = false;
        stop();
    }

    /**
     * Stops the node and waits. Once the node has started, that takes ten seconds at most, unless its disk hangs.
     * Idempotent.
     */
    @Override
    public void close() {
        stop();
        stopped.join();
    }

    private void run() {
        try {
            JRaftGlobals.load();
            checkOpenFiles();
            serve();
        } catch (Throwable e) { // also an Error, such as for a missing native library
            failed(e);
        } finally {
            try {
                if (host.exit() == null || !(failure.get() instanceof Error)) { // else the process just exits
                    closeParts();
                }
            } finally {
                started.completeExceptionally(
                        failure().orElseGet(() -> new CancellationException("the node was stopped")));
                stopped.complete(null);
            }
        }
    }

    private void serve() throws InterruptedException {
        startOrRepair();
        started.complete(null);
        while (control.awaitRestart()) {
            LOG.info("{} restarts for the takeover", config.nodeId());
            closeParts();
            startOrRepair();
        }
        LOG.info("{} is stopping", config.nodeId());
    }

    private void failed(Throwable e) {
        if (e instanceof InterruptedException && control.mustStop()) {
            LOG.info("{} is stopping", config.nodeId());
            return;
        } else if (!started.isDone()) {
            failure.compareAndSet(null, e);

            return;
        }
        closeParts();
        if (e instanceof Refusal refusal && refusal.exitCode() == ExitCode.REMOVED) {
            fatal.removed(String.valueOf(e.getMessage()));
        } else {
            fatal.halt("the node cannot restart for the takeover: " + e.getMessage(), e);
        }
    }

    private void closeParts() {
        cluster = null;
        latest = null;
        parts.close();
    }

    /** Starts the node. If a later phase finds corruption, a second start repairs it. */
    private void startOrRepair() throws InterruptedException {
        Start first = begin();
        try {
            cluster = first.all();
        } catch (Refusal e) {
            if (!first.noteCorruption(e)) {
                throw e;
            }
            closeParts();
            cluster = begin().all();
        }
        LOG.info("{} has started", config.nodeId());
        host.supervisor().isUp();
    }

    private Start begin() {
        Start start = new Start(parts.add(new NodeScheduler()), config, parts, fatal, host, control);
        latest = start;
        return start;
    }

    /** Warns if {@link OpenFiles} leaves clients fewer connections than configured, and refuses if it leaves none. */
    private void checkOpenFiles() {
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
    }

    private final class SelfStop implements FatalErrorHandler {
        @Override
        public void halt(String message, @Nullable Throwable cause) {
            control.transfersLeadership = false; // the node would keep serving during a transfer
            stopFor(Reason.STORAGE.because(message, cause));
        }

        @Override
        public void removed(String message) {
            stopFor(Reason.REMOVED.because(message));
        }

        private void stopFor(Refusal why) {
            if (failure.compareAndSet(null, why)) {
                stop();
                LOG.warn("{} stops: {}", config.nodeId(), why.getMessage());
            }
        }
    }
}
