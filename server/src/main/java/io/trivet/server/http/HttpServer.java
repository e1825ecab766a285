package io.trivet.server.http;

import io.trivet.server.auth.Authenticator;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.flow.Pool;
import io.trivet.server.http.access.IncarnationGuard;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.audit.AuditLog;
import io.trivet.server.http.audit.RequestAudit;
import io.trivet.server.http.connection.ClientConnections;
import io.trivet.server.http.connection.Http2Upgrade;
import io.trivet.server.http.connection.LastingResponses;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.load.RequestLoad;
import io.trivet.server.http.monitor.MonitorHandler;
import io.trivet.server.http.response.Responder;
import io.trivet.server.http.response.ResponseLimits;
import io.trivet.server.http.v1.InitHandler;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.join.FormingOrder;
import io.trivet.server.service.ClusterService.Health;
import io.trivet.server.transport.IoThreads;
import io.trivet.server.transport.TlsConnections;
import io.undertow.UndertowOptions;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.protocol.http.HttpOpenListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.channels.AcceptingChannel;

/** The listener: Undertow with the API's handler and its limits. HTTP/1.0, HTTP/1.1 and HTTP/2, with and without TLS. */
public final class HttpServer {
    /** The size allowed for the head of a request, in addition to its keys. */
    private static final int HEADER_BYTES = 64 << 10;

    /** A head may have two keys, such as the bounds of a range, and percent-encoding triples each. */
    private static final int HEADER_BYTES_PER_KEY_BYTE = 2 * 3;

    private static final int MAX_HEADERS = 100;
    private static final int BACKLOG = 1000;
    private static final int BUFFER_BYTES = 16 << 10;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** How long a stopping node waits for its gRPC clients to receive the GOAWAY. */
    private static final Duration GOAWAY_TIMEOUT = Duration.ofMillis(500);

    private final Scheduler scheduler;
    private final AcceptingChannel<StreamConnection> listener;
    private final AccessGuard access;
    private final Dispatcher dispatcher;
    private final ResponseLimits responseLimits;
    private final ClientConnections connections;
    private final HeapBreaker breaker;
    private final LastingResponses lasting;
    private final Authenticator authenticator;
    private final RequestLoad load;
    private final FormingOrder formingOrder;
    private final InitHandler init;

    private final NodeConfig config;
    private final NodeMemory memory;
    private final MetricsHandler scrape;
    private final ProbeServer probeServer;
    private volatile Probes probes;

    /**
     * Starts to listen. Until {@link #serve} is called, requests get the response that the node is starting.
     *
     * @param threads serve the connections
     * @param tls null for plaintext connections
     * @param audit records requests; null if that is off
     * @param scrapes builds the responses of {@code /metrics}; rejects tasks when overloaded
     * @throws RuntimeException caused by {@link java.net.BindException} when the address is not available
     */
    public HttpServer(
            Scheduler scheduler,
            NodeConfig config,
            NodeMemory memory,
            IoThreads threads,
            @Nullable TlsConnections tls,
            @Nullable AuditLog audit,
            Metrics metrics,
            Executor scrapes) {
        this.scheduler = scheduler;
        this.config = config;
        this.memory = memory;
        NodeConfig.Http http = config.http();
        scrape = new MetricsHandler(metrics, scrapes);
        authenticator = new Authenticator(scheduler, config.auth());
        authenticator.addMeters(metrics);
        HttpOpenListener opened =
                new HttpOpenListener(new DefaultByteBufferPool(true, BUFFER_BYTES), options(http, config.limits()));
        metrics.gauge(
                "trivet.http.unread.bytes", "Responses that clients have not read yet", memory.responses(), Pool::used);
        metrics.gauge(
                "trivet.http.request.memory.bytes",
                "Requests in progress, with their bodies",
                memory,
                NodeMemory::requestBytes);
        responseLimits = new ResponseLimits(scheduler, http.idleTimeout());
        connections = new ClientConnections(scheduler, config, tls, opened, memory);
        breaker = new HeapBreaker(memory, connections, metrics);
        lasting = new LastingResponses();
        load = new RequestLoad(scheduler, config);
        access = new AccessGuard(scheduler, config, authenticator);
        dispatcher = new Dispatcher(
                scheduler,
                config,
                memory,
                access,
                connections,
                new Responder(responseLimits, lasting),
                audit == null ? null : new RequestAudit(scheduler, audit, Routes::isDataPath),
                metrics,
                load);
        formingOrder = new FormingOrder(scheduler);
        init = new InitHandler(config, formingOrder, dispatcher::waitsFor);
        probes = Probes.whileStarting(dispatcher::waitsFor);
        dispatcher.serveWhileStarting(Routes.whileStarting(probes, scrape, init, config));
        probeServer = new ProbeServer(config, scrape, probes);
        opened.setRootHandler(new Http2Upgrade(dispatcher));
        try {
            listener = threads.listen(
                    new InetSocketAddress(http.listen().host(), http.listen().port()),
                    socketOptions(connections.maxAccepted()),
                    connections::accept);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        connections.closeIdle(threads.worker().getIoThread());
        listener.resumeAccepts();
    }

    static OptionMap socketOptions(int maxConnections) {
        return OptionMap.builder()
                .set(Options.TCP_NODELAY, true)
                .set(Options.REUSE_ADDRESSES, true)
                .set(Options.BACKLOG, BACKLOG)
                .set(Options.CONNECTION_HIGH_WATER, maxConnections)
                .set(Options.CONNECTION_LOW_WATER, maxConnections)
                .getMap();
    }

    private static OptionMap options(NodeConfig.Http http, NodeConfig.Limits limits) {
        int maxHeaderBytes = HEADER_BYTES + HEADER_BYTES_PER_KEY_BYTE * limits.maxKeyBytes();
        return OptionMap.builder()
                .set(UndertowOptions.BUFFER_PIPELINED_DATA, true)
                .set(UndertowOptions.ENABLE_HTTP2, true)
                .set(UndertowOptions.HTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, FlowLimits.MAX_STREAMS)
                .set(UndertowOptions.HTTP2_SETTINGS_INITIAL_WINDOW_SIZE, FlowLimits.STREAM_WINDOW_BYTES)
                .set(UndertowOptions.QUEUED_FRAMES_HIGH_WATER_MARK, FlowLimits.MAX_QUEUED_FRAMES)
                .set(UndertowOptions.QUEUED_FRAMES_LOW_WATER_MARK, FlowLimits.MAX_QUEUED_FRAMES)
                // Keys are bytes: the path is kept as it was sent, and so is what looks like a path parameter.
                .set(UndertowOptions.DECODE_URL, false)
                .set(UndertowOptions.ALLOW_UNESCAPED_CHARACTERS_IN_URL, true)
                // BodyReader has a limit for each route; Undertow's default would abort every body over 2 MiB.
                .set(UndertowOptions.MAX_ENTITY_SIZE, -1L)
                .set(UndertowOptions.MAX_HEADER_SIZE, maxHeaderBytes)
                .set(UndertowOptions.MAX_HEADERS, MAX_HEADERS)
                .set(UndertowOptions.MAX_PARAMETERS, HEADER_BYTES) // each call checks its own parameters
                .set(UndertowOptions.REQUEST_PARSE_TIMEOUT, (int)
                        http.requestHeaderTimeout().toMillis())
                // Proxies and gRPC clients cancel many streams; a cancelled request keeps its reservation until its
                // work ends.
                .set(UndertowOptions.MAX_RST_FRAMES_PER_WINDOW, Integer.MAX_VALUE)
                .getMap();
    }

    /** Serves probes and metrics at another address too, until the result is closed. */
    public AutoCloseable listenForProbes(IoThreads threads, NodeConfig.Address address) throws IOException {
        return probeServer.listen(threads, address);
    }

    /** Sets what the node is waiting for before it can serve; responses report it until then. */
    public void starting(String reason) {
        dispatcher.starting(reason);
    }

    /** The result of {@code /readyz}. Does not block. */
    public Health readiness() {
        return probes.ready();
    }

    public HeapBreaker breaker() {
        return breaker;
    }

    public RequestLoad load() {
        return load;
    }

    /** What clients order with {@code trivet init}. */
    public FormingOrder formingOrder() {
        return formingOrder;
    }

    /** Starts to serve the API. */
    public void serve(Services services, MonitorHandler monitor) {
        authenticator.use(services.tokens());
        Probes serving = Probes.of(services.cluster(), connections::servesGrpc);
        List<Route> routes = new ArrayList<>(
                Routes.of(services, serving, authenticator, load, scrape, monitor, init, responseLimits, config));
        EtcdMethods etcd = new EtcdMethods(
                responseLimits,
                memory.budget(),
                dispatcher.etcdCalls(),
                () -> services.cluster().own().leader() != null);
        EtcdApi.addTo(etcd, services, authenticator, config);
        routes.addAll(Routes.ofEtcd(serving, etcd));
        access.awaitDataOf(services.cluster());
        dispatcher.guardWith(new IncarnationGuard(services));
        dispatcher.countWith(services.access().shortTimeouts());
        serve(routes);
        probes = serving;
        probeServer.use(probes);
    }

    void serve(List<Route> routes) {
        dispatcher.serve(routes);
    }

    /**
     * Sets whether this node can serve gRPC clients; initially it cannot. They stay with a node that accepts their
     * connection, whatever it responds, so they are kept waiting, or sent away, until it can.
     */
    public void serveGrpc(boolean canServe) {
        if (canServe) {
            connections.serveGrpc();
        } else {
            connections.sendGrpcAway();
        }
    }

    /**
     * Closes long-lived responses, so that their clients move to another node. gRPC clients are sent a GOAWAY first, or
     * they would retry here. Blocks for a moment.
     */
    public void sendAway() throws InterruptedException {
        long end = scheduler.nanoTime() + GOAWAY_TIMEOUT.toNanos();
        while (!connections.announceStop() && scheduler.nanoTime() < end) {
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        connections.refuseGrpc();
        lasting.closeAll();
    }

    /** Refuses new requests with 503, and waits until those in flight have completed or the timeout expires. Blocks. */
    public void drain(Duration timeout) throws InterruptedException {
        dispatcher.refuseNewRequests();
        long end = scheduler.nanoTime() + timeout.toNanos();
        while (dispatcher.inFlight() > 0 && scheduler.nanoTime() < end) {
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Closes the listener and all connections, without a response to any request in progress. Blocks until they are closed. */
    public void abort() {
        IoUtils.safeClose(listener);
        connections.abort().join();
    }

    /** Closes the listener. Connections close when their threads exit. */
    public void stop() {
        IoUtils.safeClose(listener);
        authenticator.close();
    }
}
