package io.trivet.server.http.connection;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Throttle;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.Quota;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpOpenListener;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.StreamConnection;
import org.xnio.XnioIoThread;

/** The connections of clients: prepares them for Undertow, and closes those on which nothing is asked. Thread-safe. */
public final class ClientConnections {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

    /** How many requests a client may have under way on one connection. Each watch of a gRPC client may be one. */
    public static final int MAX_STREAMS = 10_000;

    /** What Undertow keeps of a cancelled request over HTTP/2, for up to two minutes. */
    private static final int RESET_BYTES = 3 << 10;

    /** Clients on the same machine can cancel 4,000 requests in as long. */
    private static final Duration RESET_CHECK_INTERVAL = Duration.ofMillis(100);

    private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * How long nothing must have been asked on a connection that gives way to a new one. Leaked connections in the listen queue
     * each keep a place for as long, while the clients behind them wait.
     */
    private static final Duration MIN_IDLE = Duration.ofMillis(250);

    /**
     * How long a node that is cut off keeps a new connection waiting, and up to twice as long. Meanwhile the client's calls go to
     * its other nodes. {@code etcdctl} waits 2 s for a connection.
     */
    private static final Duration LEADERLESS_HOLD = Duration.ofMillis(400);

    /** Which calls of gRPC this node serves. */
    private enum Grpc {
        /** It starts or stops, and keeps connections waiting. */
        NONE,
        /** Those that need no leader. Any other one sends its client to the next node. */
        LEADERLESS,
        ALL
    }

    private final Scheduler scheduler;
    private final NodeConfig.Http http;
    private final @Nullable TlsConnections tls;
    private final HttpOpenListener undertow;
    private final int bufferBytes;
    private final Quota openRequests;
    private final int maxConnections;

    /** How many connections count against {@link #openRequests}. */
    private final AtomicInteger counted = new AtomicInteger();

    private final Predicate<HttpServerExchange> isClogged;
    private final Throttle warnings;

    /** Also some that are closed by now. */
    private final Map<ClientConnection.Ends, ClientConnection> open = new ConcurrentHashMap<>();

    private final AtomicBoolean checksOften = new AtomicBoolean();

    private volatile Grpc grpc = Grpc.NONE;

    private boolean isLeaving;
    private volatile boolean isStopping;

    /**
     * @param tls null for connections without
     * @param undertow serves the connections
     * @param bufferBytes the size of Undertow's buffers
     * @param memory connections count as open requests, and cancelled requests may use what those leave
     * @param isClogged whether responses queue for a client that has stopped reading; then it gets no further stream
     */
    public ClientConnections(
            Scheduler scheduler,
            NodeConfig.Http http,
            @Nullable TlsConnections tls,
            HttpOpenListener undertow,
            int bufferBytes,
            MemoryBudget memory,
            Predicate<HttpServerExchange> isClogged) {
        this.scheduler = scheduler;
        this.http = http;
        this.tls = tls;
        this.undertow = undertow;
        this.bufferBytes = bufferBytes;
        this.openRequests = memory.openRequests();
        this.maxConnections = Math.min(http.maxConnections(), memory.maxConnections());
        this.isClogged = isClogged;
        this.warnings = new Throttle(scheduler, Duration.ofMinutes(1));
    }

    /** How many connections the listener may accept: one more than may stay, as one that is idle then gives way. */
    public int maxAccepted() {
        return maxConnections + 1;
    }

    /** Looks for idle connections from now on, until the thread ends. */
    public void closeIdle(XnioIoThread thread) {
        Duration quarter = http.idleTimeout().dividedBy(4);
        Duration interval = quarter.compareTo(MAX_CHECK_INTERVAL) < 0 ? quarter : MAX_CHECK_INTERVAL;
        IoThreads.after(thread, interval, () -> {
            closeIdle(thread);
            closeIdle();
        });
    }

    /** Takes over a connection that was accepted. */
    public void accept(StreamConnection connection) {
        ClientConnection client = new ClientConnection(scheduler, connection, http.requestBodyTimeout());
        open.put(new ClientConnection.Ends(connection.getPeerAddress(), connection.getLocalAddress()), client);
        checkOften(connection.getIoThread());
        makeRoom();
        WriteTimeout.on(scheduler, connection, http.idleTimeout()); // below TLS it sees what really goes out
        Consumer<StreamConnection> served = prepared -> {
            client.prepare(
                    speaksHttp2(client, connection.getIoThread()),
                    begun -> Http2Requests.serve(begun, undertow, bufferBytes));
            undertow.handleEvent(prepared);
        };
        if (tls == null) {
            served.accept(connection);
        } else {
            TlsClient outcome = new TlsClient(client, tls.isOptional(), served);
            tls.accept(connection, http.requestHeaderTimeout(), outcome, TlsClient.PROTOCOLS);
        }
    }

    /** Says whether a new connection may begin with HTTP/2. Nodes that are cut off together do not let a client in together. */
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
     * As {@link DepartureMonitor#watch}, and notices too if the client's machine vanishes. For answers that may be held back for long.
     */
    public void watch(HttpServerExchange exchange, Runnable departed) {
        DepartureMonitor.watch(exchange, departed);
        probe(exchange);
    }

    /** The common name of the certificate that the client of a request has shown; null if it has shown none, or has left. */
    public @Nullable String certificateName(HttpServerExchange exchange) {
        ClientConnection client = ClientConnection.of(exchange, open);
        return client == null ? null : client.certificateName();
    }

    /** Notices soon if the machine of a request's client vanishes. */
    void probe(HttpServerExchange exchange) {
        ClientConnection client = ClientConnection.of(exchange, open);
        if (client != null) {
            client.probe();
        }
    }

    /**
     * Whether a request over HTTP/2 may be handled. Otherwise it is over, and its client knows that nothing was done for it: those of gRPC ask
     * again by themselves. Must be called on the I/O thread, before anything else is done with the request.
     *
     * @param isGrpc whether the client speaks gRPC
     */
    public boolean admits(HttpServerExchange exchange, boolean isGrpc) {
        ClientConnection client = ClientConnection.ofHttp2(exchange, open);
        if (client == null) {
            return true; // it has left
        } else if (isGrpc) {
            client.speaksGrpc();
        }
        boolean isLeft = isGrpc && isStopping;
        if (isLeft || client.unanswered() > MAX_STREAMS || isClogged.test(exchange)) {
            client.refuse(exchange);
            if (isLeft) {
                client.bidFarewell();
            }
            return false;
        } else if (isGrpc && grpc == Grpc.LEADERLESS) {
            LeaderlessCall.mark(exchange, client);
        }
        return true;
    }

    /** Lets clients of gRPC use this node from now on. Those that have connected already were waiting for it. */
    public synchronized void serveGrpc() {
        if (grpc != Grpc.ALL && !isLeaving) {
            grpc = Grpc.ALL;
            open.values().forEach(ClientConnection::beginHttp2);
        }
    }

    /**
     * Has clients of gRPC use other nodes until {@link #serveGrpc}. Their calls that are under way go on, watches among them. A
     * client that connects anew is let in after a moment, for calls that need no leader: see {@link LeaderlessCall}.
     */
    public synchronized void sendGrpcAway() {
        if (grpc == Grpc.ALL) {
            grpc = Grpc.LEADERLESS;
            open.values().forEach(ClientConnection::sendAway);
        }
    }

    /**
     * Asks the clients that speak gRPC to go on with another node, for good. What they have asked before they know of it is still answered.
     *
     * @return whether all know of it by now
     */
    public boolean tellOfStop() {
        synchronized (this) {
            isLeaving = true;
            grpc = Grpc.NONE; // or they would connect anew
        }
        boolean allKnow = true;
        for (ClientConnection client : open.values()) {
            allKnow &= client.knowsOfStop();
        }
        return allKnow;
    }

    /** From now on nothing new is done for clients that speak gRPC. */
    public void refuseGrpc() {
        isStopping = true;
        open.values().forEach(ClientConnection::bidFarewell);
    }

    private void closeIdle() {
        long now = scheduler.nanoTime();
        open.values().removeIf(client -> !client.isOpen());
        for (ClientConnection client : open.values()) {
            client.checkPresence(now, http.idleTimeout());
        }
    }

    /** Looks for clients that cancel too much, and for room, as long as there are clients. */
    private void checkOften(XnioIoThread thread) {
        if (!open.isEmpty() && checksOften.compareAndSet(false, true)) {
            IoThreads.after(thread, RESET_CHECK_INTERVAL, () -> {
                checksOften.set(false);
                checkOften(thread);
                int now = open.size();
                openRequests.take(MemoryBudget.CONNECTION_BYTES * (now - counted.getAndSet(now)));
                limitResets(scheduler.nanoTime());
                makeRoom();
            });
        }
    }

    /** Closes the connections on which most requests were cancelled, once there are too many: Undertow forgets them then. */
    private void limitResets(long now) {
        long most = Math.max(openRequests.free(), openRequests.limit() / 8) / RESET_BYTES;
        while (open.values().stream().mapToLong(client -> client.resets(now)).sum() > most) {
            open.values().stream()
                    .max(Comparator.comparingInt(client -> client.resets(now)))
                    .filter(client -> client.resets(now) > 0)
                    .ifPresent(client -> client.endForResets(now));
        }
    }

    /** Closes the connection that has been idle for longest if there are too many, so that a probe or an operator gets through. */
    private void makeRoom() {
        if (open.size() <= maxConnections) {
            return;
        }
        open.values().removeIf(client -> !client.isOpen());
        long now = scheduler.nanoTime();
        if (open.size() > maxConnections) {
            if (warnings.admits()) {
                LOG.warn(
                        "this node has all {} connections of clients that it takes: idle ones are closed, and new ones wait for that",
                        maxConnections);
            }
            open.values().stream()
                    .max(Comparator.comparingLong(client -> client.idleNanos(now)))
                    .filter(client -> client.idleNanos(now) > MIN_IDLE.toNanos())
                    .ifPresent(ClientConnection::closeIdle);
        }
    }
}
