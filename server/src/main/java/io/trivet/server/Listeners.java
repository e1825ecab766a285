package io.trivet.server;

import io.micrometer.core.instrument.Counter;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Refusal;
import io.trivet.server.failure.Refusal.Reason;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.http.HttpServer;
import io.trivet.server.http.audit.AuditLog;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.tls.TlsException;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client listeners, which are open from the first phase of a start. Until the node serves, they respond with what
 * it is waiting for.
 */
final class Listeners {
    private static final int MAX_SCRAPES = 4;

    private final Scheduler scheduler;
    private final NodeConfig config;
    private final Parts parts;

    final long startedAt;
    final Metrics metrics;
    final ExecutorService workers;
    final @Nullable TlsConnections raftTls;
    final IoThreads clients;
    final NodeMemory memory;
    final HttpServer http;
    private final @Nullable AuditLog audit;
    private final Counter rejoins;

    /** @throws Refusal when a certificate cannot be used, or an address is not available, including the Raft address */
    Listeners(Scheduler scheduler, NodeConfig config, MemoryBudget budget, Parts parts, BooleanSupplier isIsolated) {
        this.scheduler = scheduler;
        this.config = config;
        this.parts = parts;
        startedAt = scheduler.nanoTime();
        memory = new NodeMemory(scheduler, budget);
        metrics = parts.add(new Metrics());
        metrics.addProcess(Version.current(), config.clusterId());
        workers = scheduler.pool("trivet-worker", config.http().workerThreads());
        parts.add(workers::shutdown);
        ExecutorService scrapes = scheduler.pool("trivet-metrics", 1, MAX_SCRAPES);
        parts.add(scrapes::shutdown);
        NodeConfig.Audit audited = config.audit();
        rejoins = metrics.counter("trivet.member.rejoins", "Members that this node, as the leader, has let rejoin");
        audit = audited == null ? null : parts.add(AuditLog.start(scheduler, config.nodeId(), audited, metrics));
        TlsConnections httpTls =
                openTls("http", config.http().tls(), config.http().ioThreads());
        raftTls = openTls("raft", config.raft().tls(), 1);
        clients = parts.add(IoThreads.start("trivet-clients", config.http().ioThreads(), isIsolated));
        try {
            http = new HttpServer(scheduler, config, memory, clients, httpTls, audit, metrics, scrapes);
        } catch (RuntimeException e) {
            throw cannotListen("http", config.http().listen(), e);
        }
        parts.add(http::stop);
        listenForProbes();
        checkRaftAddress();
    }

    private @Nullable TlsConnections openTls(String listener, NodeConfig.@Nullable Tls tls, int threads) {
        if (tls == null) {
            return null;
        }
        try {
            TlsConnections connections = parts.add(TlsConnections.open(scheduler, listener + ".tls", tls, threads));
            metrics.gauge(
                    "trivet.tls.certificate.expiry.timestamp.seconds",
                    "Unix time at which the first certificate expires that connections need",
                    connections,
                    known -> known.certificateExpiry().getEpochSecond(),
                    "listener",
                    listener);
            return connections;
        } catch (TlsException e) {
            throw Reason.CONFIGURATION.because(String.valueOf(e.getMessage()), e);
        }
    }

    private void listenForProbes() {
        NodeConfig.Address address = config.http().probeListen();
        try {
            if (address != null) {
                parts.add(http.listenForProbes(clients, address));
            }
        } catch (IOException | RuntimeException e) {
            throw Reason.ADDRESS.because("cannot listen on http.probe_listen, " + address + ": " + e.getMessage(), e);
        }
    }

    /** Probes the Raft port, so that a taken port is reported before a repair or a replay has changed anything. */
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
        String taken = why.contains("in use") ? "; stop the process that has the port, or configure another one" : "";
        String advice = isOfThisMachine(socket)
                ? taken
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
            return true; // assume that it is local
        }
    }

    /**
     * Audits and counts a rejoin. Returns false if it must not happen, because the audit log is required and cannot be
     * written.
     */
    boolean recordRejoin(String member) {
        boolean isRecorded = audit == null || audit.recordRejoin(member);
        if (isRecorded) {
            rejoins.increment();
        }
        return isRecorded;
    }
}
