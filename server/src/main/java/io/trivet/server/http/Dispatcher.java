package io.trivet.server.http;

import io.trivet.server.auth.Authorization;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.http.access.IncarnationGuard;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.audit.RequestAudit;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.connection.ClientConnections;
import io.trivet.server.http.connection.Flow;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.http.connection.TurnBudget;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.etcd.rpc.CallMetrics;
import io.trivet.server.http.load.RequestLoad;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.ErrorFormat;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Parameters;
import io.trivet.server.http.message.PercentEncoding;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.page.PageHandler;
import io.trivet.server.http.response.Responder;
import io.trivet.server.http.v1.WatchHandler;
import io.trivet.server.http.websocket.WebSocketHandshake;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.ShortTimeouts;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import io.undertow.util.AttachmentKey;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import io.undertow.util.SameThreadExecutor;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles each request: finds the route, asks the {@link AccessGuard}, receives the body, calls the endpoint, sends the
 * response. Everything up to the endpoint runs on the connection's I/O thread. The response is sent on the thread that
 * completes the endpoint's future.
 */
final class Dispatcher implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

    /** The route label of requests that are refused before their route is known. */
    private static final String NO_ROUTE = "none";

    private static final byte[] NO_BODY = {};

    /**
     * Spreads long bodies over the turns of an I/O thread. Parsing one takes tens of milliseconds, and many may be
     * ready at once.
     */
    private static final ThreadLocal<TurnBudget> LONG_BODIES = ThreadLocal.withInitial(TurnBudget::new);

    private static final AttachmentKey<Long> BEGUN = AttachmentKey.create(Long.class);
    private static final Set<HttpString> READ_METHODS = Set.of(Methods.GET, Methods.HEAD, Methods.OPTIONS);

    private final Scheduler scheduler;
    private final Limits limits;
    private final NodeMemory memory;
    private final AccessGuard access;
    private final OriginPolicy origins;
    private final ClientConnections connections;
    private final BodyReader bodies;
    private final UnreadBodies unread;
    private final Responder responder;
    private final @Nullable RequestAudit audit;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final HttpMetrics metrics;
    private final CountedStatus counted;
    private final CallMetrics etcdCalls;
    private final RequestLoad load;
    private volatile String waitsFor = "has not opened its store and log yet";
    private volatile RouteIndex routes = new RouteIndex(List.of());
    private volatile @Nullable IncarnationGuard incarnation;
    private volatile boolean serves;
    private volatile boolean stopping;

    Dispatcher(
            Scheduler scheduler,
            NodeConfig config,
            NodeMemory memory,
            AccessGuard access,
            ClientConnections connections,
            Responder responder,
            @Nullable RequestAudit audit,
            Metrics metrics,
            RequestLoad load) {
        this.scheduler = scheduler;
        this.limits = config.limits();
        this.memory = memory;
        this.access = access;
        this.origins = new OriginPolicy(config.http().allowedOrigins());
        this.connections = connections;
        this.unread = new UnreadBodies(config.http().requestBodyTimeout());
        this.bodies = new BodyReader(unread);
        this.responder = responder;
        this.audit = audit;
        this.metrics = new HttpMetrics(metrics, inFlight);
        this.counted = new CountedStatus(limits);
        this.etcdCalls = new CallMetrics(metrics);
        this.load = load;
    }

    /** Sets what the node is doing before it can serve. */
    void starting(String now) {
        waitsFor = now;
    }

    String waitsFor() {
        return waitsFor;
    }

    /** From now on, calls about data know the cluster incarnation. */
    void guardWith(IncarnationGuard guard) {
        incarnation = guard;
    }

    /** From now on, a request that its client has cut short does not count as a failure. */
    void countWith(ShortTimeouts timeouts) {
        counted.use(timeouts);
    }

    /** Serves these routes until {@link #serve} is called. */
    void serveWhileStarting(List<Route> few) {
        routes = new RouteIndex(few);
    }

    /** Starts to serve these routes. Until then nearly every request gets a 503. */
    void serve(List<Route> all) {
        routes = new RouteIndex(all);
        serves = true;
    }

    /** The metrics of etcd's API, which count its calls once their paths are registered. */
    CallMetrics etcdCalls() {
        return etcdCalls;
    }

    /** From now on every new request gets a 503. */
    void refuseNewRequests() {
        stopping = true;
    }

    /** The number of requests that have not completed yet. */
    int inFlight() {
        return inFlight.get();
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        boolean isHttp2 = !(exchange.getConnection() instanceof HttpServerConnection);
        if (isHttp2 && !connections.admits(exchange, EtcdApi.has(exchange.getRequestURI()))) {
            return;
        }
        inFlight.incrementAndGet();
        Flow.begin(exchange, () -> deadline(exchange));
        ClientConnection.requestBegins(exchange);
        long begun = scheduler.nanoTime();
        exchange.putAttachment(BEGUN, begun);
        load.begins(exchange, begun);
        AccessGuard.begin(exchange);
        String path = rawPath(exchange);
        exchange.getResponseHeaders().put(Headers.CACHE_CONTROL, Routes.cacheControl(path));
        String method = exchange.getRequestMethod().toString();
        Route route;
        try {
            HttpFraming.check(exchange);
            origins.check(exchange);
            Response fixed = fixedResponse(exchange, path);
            if (fixed != null) {
                count(exchange, NO_ROUTE, method);
                sendAtOnce(exchange, fixed);
                return;
            }
            etcdCalls.begins(exchange, path);
            access.countForRate(exchange, path, false);
            route = route(exchange, method, path);
            if (audit != null) {
                audit.admit(exchange, path, route.write(), route.rule() == Rule.BACKUP);
            }
        } catch (ProblemException problem) {
            count(exchange, NO_ROUTE, method);
            sendAtOnce(exchange, refusal(exchange, problem, !READ_METHODS.contains(exchange.getRequestMethod())));
            return;
        }
        count(exchange, label(route, exchange.getQueryString()), method);
        if (stopping) {
            sendAtOnce(exchange, refusal(exchange, ErrorResponses.stopping(), route.write()));
            return;
        }
        CompletableFuture<Authorization> authorized = access.authorize(exchange, route, path);
        if (authorized.isDone()) {
            exchange.dispatch(
                    SameThreadExecutor.INSTANCE,
                    () -> authorized.whenComplete(
                            (caller, refusal) -> receive(exchange, route, path, caller, refusal)));
        } else if (!Flow.memory(exchange).buffer(0, 0)) {
            sendAtOnce(exchange, refusal(exchange, BodyReception.noMemory(), route.write()));
        } else {
            RequestLoad.beginPhase(exchange, Wait.BARRIER); // to look the token up
            exchange.dispatch(
                    SameThreadExecutor.INSTANCE,
                    () -> authorized.whenCompleteAsync(
                            (caller, refusal) -> receive(exchange, route, path, caller, refusal),
                            exchange.getIoThread()));
        }
    }

    /** The response to a request that needs neither a route nor a token; null for all others. */
    private @Nullable Response fixedResponse(HttpServerExchange exchange, String path) {
        if (OriginPolicy.isPreflight(exchange)) {
            return OriginPolicy.preflight(exchange);
        } else if (WebSocketHandshake.isOfOtherVersion(exchange) && routes.webSocket(path) != null) {
            return WebSocketHandshake.otherVersion();
        }
        return PageHandler.redirect(exchange, path);
    }

    private void receive(
            HttpServerExchange exchange,
            Route route,
            String path,
            @Nullable Authorization caller,
            @Nullable Throwable refusal) {
        if (caller == null) {
            sendAtOnce(exchange, refusal(exchange, Objects.requireNonNull(refusal), route.write()));
        } else if (exchange.isRequestComplete() && Routes.isForMonitoring(path)) {
            // A probe waits for nothing, as a failed one may get the node killed.
            handle(exchange, route, path, caller, NO_BODY);
        } else {
            if (!exchange.isRequestComplete()) {
                RequestLoad.beginPhase(exchange, Wait.CLIENT);
            }
            bodies.receive(
                    exchange,
                    route.maxBody(),
                    body -> handle(exchange, route, path, caller, body),
                    problem -> send(exchange, refusal(exchange, problem, route.write()), route.write()));
        }
    }

    /** Sends a response without waiting for the request's body. */
    private void sendAtOnce(HttpServerExchange exchange, Response response) {
        unread.discard(exchange);
        send(exchange, response, false);
    }

    /** Every response is sent through this method, so that the audit log sees it. */
    private void send(HttpServerExchange exchange, Response response, boolean write) {
        String path = rawPath(exchange);
        Response sent = path.equals(Routes.WATCH) ? WatchHandler.forBrowser(exchange, response) : response;
        ErrorFormat errors = errors(exchange, path);
        load.responding(exchange, sent);
        Flow.memory(exchange).beforeResponse();
        Response reserved = responder.reserve(exchange, sent, write, errors);
        boolean isLarge = Flow.memory(exchange).holdsTransaction();
        if (audit == null) {
            sendAudited(exchange, reserved, isLarge);
        } else {
            audit.recordAndSend(
                    exchange,
                    AccessGuard.caller(exchange),
                    path,
                    sent,
                    CountedStatus.asInOwnApi(exchange, sent.status()),
                    errors,
                    audited -> sendAudited(exchange, audited.equals(sent) ? reserved : audited, isLarge));
        }
    }

    /** @param isLarge whether the request is a large transaction, whose memory is released before the response is read */
    private void sendAudited(HttpServerExchange exchange, Response response, boolean isLarge) {
        if (isLarge) {
            AuditSubject.keepOnlyFirst(exchange);
        }
        responder.send(exchange, response);
    }

    private Response refusal(HttpServerExchange exchange, Throwable failure, boolean write) {
        responder.mayHold(exchange);
        boolean isForHeap = memory.isHeapFull() && ErrorResponses.isOverload(failure);
        Response response =
                errors(exchange, rawPath(exchange)).response(isForHeap ? FailureException.heapFull() : failure, write);
        counted.failed(exchange, failure, response, Duration.ofNanos(nanosTaken(exchange)));
        return response;
    }

    private long nanosTaken(HttpServerExchange exchange) {
        return scheduler.nanoTime() - exchange.getAttachment(BEGUN);
    }

    private static ErrorFormat errors(HttpServerExchange exchange, String path) {
        return EtcdApi.has(path) ? EtcdApi.errors(exchange, path) : ErrorResponses::response;
    }

    /**
     * The route's label in the metrics. Long polls are counted separately, or they would hide the latency of other
     * reads.
     */
    private static String label(Route route, String query) {
        boolean waits = query.contains("wait=") && route.parameters().contains("wait");
        return waits ? route.path() + "?wait" : route.path();
    }

    private void count(HttpServerExchange exchange, String route, String method) {
        exchange.setStatusCode(CountedStatus.GAVE_UP); // until there is a response
        RequestEnd.then(exchange, () -> {
            Flow.of(exchange).exchangeCompleted();
            try {
                ended(exchange, route, method, nanosTaken(exchange));
            } catch (RuntimeException | Error e) { // Undertow would close the connection, and lose the response
                LOG.error("a request was not counted", e);
            }
        });
    }

    private void ended(HttpServerExchange exchange, String route, String method, long nanos) {
        ClientConnection.requestEnds(exchange);
        inFlight.decrementAndGet();
        int status = CountedStatus.of(exchange);
        metrics.recordResponse(route, method, status, nanos);
        if (status >= 400 && !Routes.isForMonitoring(rawPath(exchange))) {
            load.countRefusal(AccessGuard.caller(exchange), status);
        }
        if (!route.equals(NO_ROUTE)) {
            load.ended(exchange, AccessGuard.caller(exchange), route, rawPath(exchange), status, nanos);
        }
    }

    /**
     * Calls the endpoint, and sends its response.
     *
     * <p>After a refusal because of the token, the endpoint is called a second time if {@link AccessGuard#reconsider} allows the request. So an endpoint that
     * fails with such a refusal must have changed nothing, and must have sent nothing. A read is also repeated if its response finds no memory.
     */
    private void handle(HttpServerExchange exchange, Route route, String path, Authorization caller, byte[] body) {
        RequestLoad.beginPhase(exchange, Wait.STORE);
        Supplier<CompletableFuture<Response>> attempt = () -> call(exchange, route, path, caller, body)
                .exceptionallyCompose(failure -> access.reconsider(exchange, route, path, failure)
                        .thenComposeAsync(now -> call(exchange, route, path, now, body), exchange.getIoThread()));
        Runnable respond = () -> attempt.get()
                .thenCompose(response -> mayWaitForResponse(exchange, route, path)
                        ? responder.reserveForRead(exchange, response, attempt)
                        : CompletableFuture.completedFuture(response))
                .whenComplete((response, failure) -> send(
                        exchange,
                        failure == null ? response : refusal(exchange, failure, route.write()),
                        route.write()))
                .whenComplete((response, failure) -> Flow.memory(exchange).workEnds());
        Flow.of(exchange).workBegins();
        if (body.length <= FlowLimits.SMALL_BYTES) {
            respond.run();
        } else {
            LONG_BODIES.get().run(body.length, respond);
        }
    }

    /** A full heap refuses the large responses that would wait, and the metrics are needed most then. */
    private boolean mayWaitForResponse(HttpServerExchange exchange, Route route, String path) {
        return isRepeatable(exchange, route, path) && !(memory.isHeapFull() && Routes.isForMonitoring(path));
    }

    /** Whether the request only reads, and so may be repeated. An operator's action is neither a write nor a read. */
    private static boolean isRepeatable(HttpServerExchange exchange, Route route, String path) {
        return route.write()
                ? Request.onlyReads(exchange)
                : READ_METHODS.contains(exchange.getRequestMethod()) || !path.startsWith("/v1/");
    }

    private CompletableFuture<Response> call(
            HttpServerExchange exchange, Route route, String path, Authorization caller, byte[] body) {
        try {
            if (path.equals(Routes.RECORDS)) {
                throw ErrorResponses.emptyKey(
                        "there is no key behind " + path + "; a list is at /v1/kv?prefix=…, without the last slash");
            }
            Request request = request(exchange, route, path, caller, body);
            route.check(request);
            return callEndpoint(exchange, route, path, request)
                    .handle((response, failure) -> route.rule().checked(response, failure, caller, route.write()));
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A watch checks the incarnation itself, as it can begin anew. etcd's API has no such header. */
    private CompletableFuture<Response> callEndpoint(
            HttpServerExchange exchange, Route route, String path, Request request) {
        IncarnationGuard guard = incarnation;
        if (guard == null || !Routes.isDataPath(path) || EtcdApi.has(path)) {
            return route.endpoint().handle(request);
        }
        guard.label(exchange);
        return path.equals(Routes.WATCH) ? route.endpoint().handle(request) : guard.call(route.endpoint(), request);
    }

    private Request request(HttpServerExchange exchange, Route route, String path, Authorization caller, byte[] body) {
        Parameters parameters = Parameters.parse(exchange.getQueryString(), route.parameters());
        byte[] key = PercentEncoding.decodePath(route.rawKey(path));
        return new Request(exchange, parameters, key, body, limits, caller, null);
    }

    /** The timeout that the client has asked for. etcd's clients cancel their calls by themselves. */
    private @Nullable Duration deadline(HttpServerExchange exchange) {
        Deque<String> timeout = exchange.getQueryParameters().get(Flow.TIMEOUT);
        try {
            return timeout == null ? null : Request.timeout(timeout.getFirst(), limits);
        } catch (ProblemException invalid) {
            return null; // the endpoint reports the error
        }
    }

    private Route route(HttpServerExchange exchange, String method, String path) {
        boolean starting = !serves;
        Route webSocket = WebSocketHandshake.isHandshake(exchange) ? routes.webSocket(path) : null;
        Route route = webSocket == null ? routes.find(method, path) : webSocket;
        if (route != null) {
            return route;
        }
        throw starting ? ErrorResponses.starting(waitsFor) : ErrorResponses.noSuchRoute(path);
    }

    /** The path as it was sent, without the scheme and host that a request to a proxy contains, and without an alias. */
    private static String rawPath(HttpServerExchange exchange) {
        String uri = exchange.getRequestURI();
        if (!exchange.isHostIncludedInRequestURI()) {
            return EtcdApi.withoutAlias(uri);
        }
        int authority = uri.indexOf("//") + 2;
        int slash = uri.indexOf('/', authority);
        return slash < 0 ? "/" : EtcdApi.withoutAlias(uri.substring(slash));
    }
}
