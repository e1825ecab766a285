package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Throttle;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.OpenFiles;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.flow.Transfers;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import io.undertow.protocols.http2.Internals;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HeadParser;
import io.undertow.server.protocol.http.HttpOpenListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioIoThread;

/** The connections of clients: prepares them for Undertow, and closes idle ones. Thread-safe. */
public final class ClientConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

    private static final ThreadLocal<TurnBudget> NEW_CONNECTIONS = ThreadLocal.withInitial(TurnBudget::new);

    private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * How long a connection must be idle before it is evicted for a new one. Each leaked connection in the listen queue
     * holds a slot for this long, while the clients after it wait.
     */
    private static final Duration MIN_IDLE = Duration.ofMillis(250);

    /**
     * How long a partitioned node keeps a new connection waiting: between this and twice as long. Meanwhile the
     * client's calls go to its other nodes. {@code etcdctl} waits 2 s for a connection.
     */
    private static final Duration LEADERLESS_HOLD = Duration.ofMillis(400);

    /** Which gRPC calls this node serves. */
    private enum Grpc {
        /** The node is starting or stopping, and keeps connections waiting. */
        NONE,
        /** Only calls that need no leader. Any other call sends its client to the next node. */
        LEADERLESS,
        ALL
    }

    private final Scheduler scheduler;
    private final NodeConfig.Http http;
    private final @Nullable TlsConnections tls;
    private final HttpOpenListener undertow;
    private final NodeMemory memory;
    private final Transfers.Timeouts timeouts;
    private final int maxConnections;
    private final Throttle warnings;

    /** The open connections, and some that have closed since the last check. */
    private final Set<ClientConnection> open = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean awaitsIdle = new AtomicBoolean();

    private volatile Grpc grpc = Grpc.NONE;

    private boolean isLeaving;
    private volatile boolean isStopping;
    private volatile boolean isAborted;

    /**
     * @param tls null for plaintext connections
     * @param undertow serves the connections
     */
    public ClientConnections(
            Scheduler scheduler,
            NodeConfig config,
            @Nullable TlsConnections tls,
            HttpOpenListener undertow,
            NodeMemory memory) {
        UndertowGlobals.load();
        Internals.check();
        HeadParser.check();
        this.scheduler = scheduler;
        this.http = config.http();
        this.tls = tls;
        this.undertow = undertow;
        this.memory = memory;
        this.timeouts = new Transfers.Timeouts(
                http.requestBodyTimeout(), config.limits().maxTimeout());
        this.maxConnections = Math.min(OpenFiles.ofProcess().forClients(config), memory.maxConnections());
        this.warnings = new Throttle(scheduler, Duration.ofMinutes(1));
    }

    /** How many connections the listener may accept: one more than the limit, as an idle one is then evicted. */
    public int maxAccepted() {
        return maxConnections + 1;
    }

    /** Checks periodically for idle connections, until the thread exits. */
    public void closeIdle(XnioIoThread thread) {
        Duration quarter = http.idleTimeout().dividedBy(4);
        Duration interval = quarter.compareTo(MAX_CHECK_INTERVAL) < 0 ? quarter : MAX_CHECK_INTERVAL;
        IoThreads.after(thread, interval, () -> {
            closeIdle(thread);
            closeIdle();
        });
    }

    /** Takes over a connection that was accepted. Must be called on its thread. */
    public void accept(StreamConnection connection) {
        NEW_CONNECTIONS.get().run(FlowLimits.ACCEPT_COST, () -> serve(connection));
    }

    private void serve(StreamConnection connection) {
        ClientConnection client = new ClientConnection(scheduler, connection, undertow, memory, timeouts);
        client.ownMemory.add(FlowLimits.CONNECTION_BYTES + (tls == null ? 0 : FlowLimits.TLS_BYTES));
        open.add(client);
        if (isAborted) {
            IoUtils.safeClose(connection);
            return;
        }
        makeRoom(connection.getIoThread());
        WriteTimeout.on(scheduler, connection, http.idleTimeout()); // below TLS it sees what is really sent
        Consumer<StreamConnection> served = prepared -> {
            client.prepare(speaksHttp2(client, connection.getIoThread()));
            undertow.handleEvent(prepared);
        };
        if (tls == null) {
            served.accept(connection);
        } else {
            TlsClient outcome = new TlsClient(client, tls.isOptional(), served);
            tls.accept(connection, http.requestHeaderTimeout(), client.recordMemory::add, outcome, TlsClient.PROTOCOLS);
        }
    }

    /**
     * Decides whether a new connection may start HTTP/2. The delay is random, so that nodes that are partitioned
     * together do not admit a client at the same moment.
     */
    private BooleanSupplier speaksHttp2(ClientConnection client, XnioIoThread thread) {
        AtomicBoolean hasWaited = new AtomicBoolean();
        if (grpc == Grpc.LEADERLESS) {
            long nanos = LEADERLESS_HOLD.toNanos();
            IoThreads.after(thread, Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos, 2 * nanos)), () -> {
                hasWaited.set(true);
                client.beginHttp2();
            });
        }
        return () -> grpc == Grpc.ALL || (grpc == Grpc.LEADERLESS && hasWaited.get());
    }

    /**
     * Whether a request over HTTP/2 may be handled. Otherwise its stream is refused, so its client knows that it had no
     * effect; gRPC clients retry by themselves. Must be called on the I/O thread, before anything else is done with the
     * request.
     *
     * @param isGrpc whether the client speaks gRPC
     */
    public boolean admits(HttpServerExchange exchange, boolean isGrpc) {
        ClientConnection client = ClientConnection.of(exchange);
        if (isGrpc) {
            client.markGrpc();
        }
        boolean isRefusedForStop = isGrpc && isStopping;
        if (isRefusedForStop || client.streams.openResponses() > FlowLimits.MAX_STREAMS) {
            client.refuse(exchange);
            if (isRefusedForStop) {
                client.sendFinalGoAway();
            }
            return false;
        } else if (isGrpc && grpc == Grpc.LEADERLESS) {
            LeaderlessCall.mark(exchange, client);
        }
        return true;
    }

    /** Whether gRPC clients may use this node for all calls. */
    public boolean servesGrpc() {
        return grpc == Grpc.ALL;
    }

    /** Lets gRPC clients use this node from now on, including those that have connected and are waiting. */
    public synchronized void serveGrpc() {
        if (grpc != Grpc.ALL && !isLeaving) {
            grpc = Grpc.ALL;
            open.forEach(ClientConnection::beginHttp2);
        }
    }

    /**
     * Sends gRPC clients to other nodes until {@link #serveGrpc} is called. Their calls in flight continue, including
     * watches. A client that reconnects is admitted after a moment, for calls that need no leader: see
     * {@link LeaderlessCall}.
     */
    public synchronized void sendGrpcAway() {
        if (grpc == Grpc.ALL) {
            grpc = Grpc.LEADERLESS;
            open.forEach(ClientConnection::sendAway);
        }
    }

    /**
     * Sends gRPC clients to other nodes permanently. Calls that they make before they receive the GOAWAY are still
     * served.
     *
     * @return whether all clients have received it by now
     */
    public boolean announceStop() {
        synchronized (this) {
            isLeaving = true;
            grpc = Grpc.NONE; // otherwise they would reconnect
        }
        boolean allAcknowledged = true;
        for (ClientConnection client : open) {
            allAcknowledged &= client.hasAcknowledgedStop();
        }
        return allAcknowledged;
    }

    /** Refuses all new gRPC calls from now on. */
    public void refuseGrpc() {
        isStopping = true;
        open.forEach(ClientConnection::sendFinalGoAway);
    }

    /** Closes all connections, and those that are still being accepted. */
    public CompletableFuture<Void> abort() {
        isAborted = true;
        return CompletableFuture.allOf(
                open.stream().map(ClientConnection::abort).toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Closes the connections that hold most, until those have held half of what all hold. What has filled the heap is not
     * counted, so the count can only give their order.
     *
     * @return how many it closes
     */
    public int closeLargest() {
        record Holder(ClientConnection client, long bytes) {}
        List<Holder> holders = open.stream()
                .filter(ClientConnection::isOpen)
                .map(client -> new Holder(client, client.transfers.heldBytes()))
                .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                .toList();
        long all = holders.stream().mapToLong(Holder::bytes).sum();
        List<CompletableFuture<Void>> closed = new ArrayList<>();
        for (long freed = 0; 2 * freed < all; ) {
            Holder next = holders.get(closed.size());
            closed.add(next.client().abort());
            freed += next.bytes();
        }
        CompletableFuture.allOf(closed.toArray(CompletableFuture<?>[]::new)).thenRun(this::removeClosed);
        return closed.size();
    }

    private void closeIdle() {
        long now = scheduler.nanoTime();
        removeClosed();
        for (ClientConnection client : open) {
            client.checkLiveness(now, http.idleTimeout());
        }
    }

    private void removeClosed() {
        for (ClientConnection closed :
                open.stream().filter(client -> !client.isOpen()).toList()) {
            open.remove(closed);
            closed.ownMemory.release();
            closed.recordMemory.release();
        }
    }

    /**
     * Closes the connection that has been idle the longest if there are too many, so that a probe or an operator gets
     * through.
     */
    private void makeRoom(XnioIoThread thread) {
        if (open.size() <= maxConnections) {
            return;
        }
        removeClosed();
        long now = scheduler.nanoTime();
        if (open.size() > maxConnections) {
            if (warnings.admits()) {
                LOG.warn(
                        "this node has all {} connections of clients that it takes: idle ones are closed, and new ones wait for that",
                        maxConnections);
            }
            open.stream()
                    .max(Comparator.comparingLong(client -> client.idleNanos(now)))
                    .filter(client -> client.idleNanos(now) > MIN_IDLE.toNanos())
                    .ifPresent(ClientConnection::closeIdle);
            if (awaitsIdle.compareAndSet(false, true)) {
                IoThreads.after(thread, MIN_IDLE.dividedBy(2), () -> {
                    awaitsIdle.set(false);
                    makeRoom(thread);
                });
            }
        }
    }
}
