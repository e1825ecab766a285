package io.trivet.server;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.OpenFiles;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.raft.RaftService;
import io.trivet.server.raft.jraft.JRaftGlobals;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.transport.Names;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node in this process: {@linkplain Start starts} it, and closes its parts in the opposite order. After a takeover it does both again,
 * because the Raft group is another one then. {@link #close} may be called once.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final Scheduler scheduler = SystemScheduler.INSTANCE;
    private final NodeConfig config;
    private final FatalErrorHandler fatal;
    private final Supervisor supervisor;
    private final Parts parts = new Parts();
    private boolean isClosed;

    private Node(NodeConfig config, FatalErrorHandler fatal, Supervisor supervisor) {
        this.config = config;
        this.fatal = fatal;
        this.supervisor = supervisor;
    }

    /** Starts a node that no service manager follows. */
    public static Node start(NodeConfig config, FatalErrorHandler fatal) throws InterruptedException {
        return start(config, fatal, Supervisor.NONE);
    }

    /**
     * Starts a node. When this returns, the node listens and takes part in the cluster; there may be no leader yet.
     * Before that it already listens, and responds with what it is waiting for.
     *
     * @param fatal ends the process when the node's storage fails later
     * @throws Refusal when it must not start, or cannot
     */
    public static Node start(NodeConfig config, FatalErrorHandler fatal, Supervisor supervisor)
            throws InterruptedException {
        JRaftGlobals.load();
        Names.cacheBriefly();
        Node node = new Node(withinOpenFiles(config), fatal, supervisor);
        try {
            node.startOrRepair();
            return node;
        } catch (RuntimeException | InterruptedException e) {
            node.parts.close();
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

    /** Damage that only a later phase finds is repaired by a second start. */
    private synchronized void startOrRepair() throws InterruptedException {
        Start first = new Start(scheduler, config, parts, fatal, supervisor);
        RaftService raft;
        try {
            raft = first.all();
        } catch (Refusal e) {
            if (!first.noteDamage(e)) {
                throw e;
            }
            parts.close();
            raft = new Start(scheduler, config, parts, fatal, supervisor).all();
        }
        LOG.info("{} has started", config.nodeId());
        supervisor.isUp();
        raft.takeovers().restartBy(() -> {
            ExecutorService thread = scheduler.pool("trivet-restart", 1);
            thread.execute(this::restart);
            thread.shutdown();
        });
    }

    private synchronized void restart() {
        if (isClosed) {
            return;
        }
        LOG.info("{} restarts for the takeover", config.nodeId());
        parts.close();
        try {
            startOrRepair();
        } catch (InterruptedException | RuntimeException | Error e) {
            parts.close();
            if (e instanceof Refusal failed && failed.exitCode() == ExitCode.REMOVED) {
                fatal.removed(String.valueOf(e.getMessage()));
            } else {
                fatal.halt("the node cannot restart for the takeover: " + e.getMessage(), e);
            }
        }
    }

    /**
     * Stops in order, within ten seconds: hands over the leadership, refuses new requests and finishes those in progress,
     * then closes the log, the listener, the store and the folder.
     */
    @Override
    public synchronized void close() {
        isClosed = true;
        LOG.info("{} is stopping", config.nodeId());
        parts.close();
    }
}
