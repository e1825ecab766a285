package io.trivet.server.http.load;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.undertow.server.HttpServerExchange;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tracks each request from its head to the end of its response. Thread-safe; no method blocks. */
public final class RequestLoad {
    private static final double MIN_SHOWN_RATE = 0.05; // requests per second

    private final Scheduler scheduler;
    private final String nodeId;
    private final long slowNanos;
    private final SlowRequests slow;
    private final RequestCounts counts;
    private final RequestCounts refusals;

    public RequestLoad(Scheduler scheduler, NodeConfig config) {
        this.scheduler = scheduler;
        this.nodeId = config.nodeId();
        this.slowNanos = config.http().slowRequest().toNanos();
        this.slow = new SlowRequests(scheduler);
        this.counts = new RequestCounts(scheduler);
        this.refusals = new RequestCounts(scheduler);
    }

    /** Starts timing a request. Must be called before the other methods, if at all. */
    public void begins(HttpServerExchange exchange, long now) {
        if (slowNanos > 0) {
            exchange.putAttachment(Request.THREAD, new TimedRequest(scheduler, exchange.getIoThread(), now));
        }
    }

    /** Says what a request waits for from now on, unless the services record something more precise. */
    public static void beginPhase(HttpServerExchange exchange, Wait reason) {
        TimedRequest thread = exchange.getAttachment(Request.THREAD);
        if (thread != null) {
            thread.beginPhase(reason);
        }
    }

    /** Called when the response is about to be sent. */
    public void responding(HttpServerExchange exchange, Response response) {
        if (response.body() instanceof Body.Pushed) {
            Request.expectLongRunning(exchange);
        }
    }

    /**
     * Called when a request has completed.
     *
     * @param route the path with a placeholder for the key
     * @param path the path as it was sent
     * @param nanos how long the request took
     */
    public void ended(HttpServerExchange exchange, Caller caller, String route, String path, int status, long nanos) {
        counts.count(caller, () -> AuditSubject.of(exchange, path));
        TimedRequest thread = exchange.getAttachment(Request.THREAD);
        if (thread != null && nanos >= slowNanos && !thread.isLongRunning()) {
            thread.end(nanos);
            slow.add(() -> new SlowRequest(
                    Instant.now().truncatedTo(ChronoUnit.MILLIS),
                    exchange.getRequestMethod().toString(),
                    route,
                    status,
                    caller,
                    AuditSubject.of(exchange, path).stream()
                            .findFirst()
                            .orElseGet(AuditSubject::none)
                            .withoutGrant(),
                    nanos / 1_000_000,
                    waits(thread)));
        }
    }

    /** Counts the client of a completed request if that was refused, even before its route was known. */
    public void countRefusal(Caller caller, int status) {
        if (status == 401 || status == 403 || status == 429 || status == 503 || status == 507) {
            refusals.count(caller, List::of);
        }
    }

    private static Map<String, Long> waits(TimedRequest thread) {
        Map<String, Long> millis = new LinkedHashMap<>();
        thread.waits().entrySet().stream()
                .filter(wait -> wait.getValue() >= 1_000_000)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(
                        wait -> millis.put(wait.getKey().name().toLowerCase(Locale.ROOT), wait.getValue() / 1_000_000));
        return millis;
    }

    /** {@code GET /v1/load}. */
    public CompletableFuture<Response> get(Request ignored) {
        return CompletableFuture.completedFuture(Response.json(json()));
    }

    /** The clients and the prefixes with the most requests, the clients that are refused most, and the last slow requests. */
    public ObjectNode json() {
        ObjectNode body = Json.object().put("node", nodeId);
        addClients(body.putArray("clients"), counts);
        addClients(body.putArray("refused_clients"), refusals);
        ArrayNode prefixes = body.putArray("prefixes");
        counts.prefixes().stream()
                .filter(rate -> rate.perSecond() >= MIN_SHOWN_RATE)
                .forEach(rate -> {
                    ObjectNode prefix = prefixes.addObject();
                    RecordJson.put(prefix, "prefix", rate.item().array());
                    prefix.put("requests_per_second", rounded(rate.perSecond()));
                });
        body.putArray("slow_requests").addAll(slow.last());
        return body;
    }

    private static void addClients(ArrayNode clients, RequestCounts counts) {
        counts.clients().stream()
                .filter(rate -> rate.perSecond() >= MIN_SHOWN_RATE)
                .forEach(rate -> {
                    ObjectNode client =
                            clients.addObject().put("address", rate.item().address());
                    if (!rate.item().token().isEmpty()) {
                        client.put("token_name", rate.item().token());
                    }
                    client.put("requests_per_second", rounded(rate.perSecond()));
                });
    }

    private static double rounded(double perSecond) {
        return Math.round(perSecond * 10) / 10.0;
    }
}
