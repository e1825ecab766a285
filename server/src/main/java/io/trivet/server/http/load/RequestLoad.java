package io.trivet.server.http.load;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.http.message.Body;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.RecordJson;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.message.Subject;
import io.undertow.server.HttpServerExchange;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Follows each request from its head to the end of its answer. Thread-safe; no method blocks. */
public final class RequestLoad {
    /** A key can have 4096 bytes, each of which can take six characters. */
    private static final int MAX_SUBJECT = 1000;

    private static final double LEAST_SHOWN = 0.05; // a second

    private final Scheduler scheduler;
    private final String nodeId;
    private final long slowNanos;
    private final SlowRequests slow;
    private final RequestCounts counts;

    public RequestLoad(Scheduler scheduler, NodeConfig config) {
        this.scheduler = scheduler;
        this.nodeId = config.nodeId();
        this.slowNanos = config.http().slowRequest().toNanos();
        this.slow = new SlowRequests(scheduler);
        this.counts = new RequestCounts(scheduler);
    }

    /** Must be called first, if at all. */
    public void begins(HttpServerExchange exchange, long now) {
        if (slowNanos > 0) {
            exchange.putAttachment(Request.THREAD, new TimedRequest(scheduler, exchange.getIoThread(), now));
        }
    }

    /** Ends a phase of a request, and says what it was spent on, as far as the services do not know better. */
    public static void endPhase(HttpServerExchange exchange, Wait reason) {
        TimedRequest thread = exchange.getAttachment(Request.THREAD);
        if (thread != null) {
            thread.endPhase(reason);
        }
    }

    /** The request is about to be answered. */
    public void answering(HttpServerExchange exchange, Response response) {
        endPhase(exchange, Wait.STORE);
        if (response.body() instanceof Body.Pushed) {
            Request.expectToLast(exchange);
        }
    }

    /**
     * The request was answered.
     *
     * @param route the path with a name in place of the key
     * @param path as it was sent
     * @param nanos how long it took
     */
    public void ended(HttpServerExchange exchange, Caller caller, String route, String path, int status, long nanos) {
        counts.count(caller, () -> Subject.of(exchange, path));
        TimedRequest thread = exchange.getAttachment(Request.THREAD);
        if (thread != null && nanos >= slowNanos && !thread.lasts()) {
            thread.end(Wait.CLIENT, nanos);
            slow.add(() -> String.format(
                    Locale.ROOT,
                    "%s %s took %d ms: %s; status %d, client %s%s",
                    exchange.getRequestMethod(),
                    route,
                    nanos / 1_000_000,
                    waits(thread),
                    status,
                    caller.address().getHostAddress(),
                    subject(caller, Subject.of(exchange, path))));
        }
    }

    private static String waits(TimedRequest thread) {
        return thread.waits().entrySet().stream()
                .filter(wait -> wait.getValue() >= 1_000_000)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(wait -> wait.getKey().name().toLowerCase(Locale.ROOT) + " " + wait.getValue() / 1_000_000 + " ms")
                .collect(Collectors.joining(", "));
    }

    /** What clients have chosen, if anything. It is in JSON and ASCII, so that it cannot look like another line. */
    private static String subject(Caller caller, List<Subject> subjects) {
        ObjectNode json = Json.object();
        if (!caller.name().isEmpty()) {
            json.put("token_name", caller.name());
        }
        subjects.stream().limit(1).forEach(subject -> json.setAll(subject.fields()));
        if (json.isEmpty()) {
            return "";
        }
        String text = ", " + new String(Json.asciiLine(json), StandardCharsets.US_ASCII).strip();
        return text.length() <= MAX_SUBJECT ? text : text.substring(0, MAX_SUBJECT) + "...";
    }

    /** {@code GET /v1/load}. */
    public CompletableFuture<Response> get(Request ignored) {
        ObjectNode body = Json.object().put("node", nodeId);
        ArrayNode clients = body.putArray("clients");
        counts.clients().stream()
                .filter(rate -> rate.perSecond() >= LEAST_SHOWN)
                .forEach(rate -> {
                    ObjectNode client =
                            clients.addObject().put("address", rate.item().address());
                    if (!rate.item().token().isEmpty()) {
                        client.put("token_name", rate.item().token());
                    }
                    client.put("requests_per_second", rounded(rate.perSecond()));
                });
        ArrayNode prefixes = body.putArray("prefixes");
        counts.prefixes().stream()
                .filter(rate -> rate.perSecond() >= LEAST_SHOWN)
                .forEach(rate -> {
                    ObjectNode prefix = prefixes.addObject();
                    RecordJson.put(prefix, "prefix", rate.item().array());
                    prefix.put("requests_per_second", rounded(rate.perSecond()));
                });
        return CompletableFuture.completedFuture(Response.json(200, Map.of(), body));
    }

    private static double rounded(double perSecond) {
        return Math.round(perSecond * 10) / 10.0;
    }
}
