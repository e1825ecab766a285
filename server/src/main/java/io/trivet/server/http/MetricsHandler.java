package io.trivet.server.http;

import io.trivet.server.auth.Authorization;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.command.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** {@code /metrics}: this node's metrics, for Prometheus. */
final class MetricsHandler {
    private static final String MEDIA_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final Metrics metrics;
    private final Executor executor;

    MetricsHandler(Metrics metrics, Executor executor) {
        this.metrics = metrics;
        this.executor = executor;
    }

    CompletableFuture<Response> scrape(Request request) {
        Authorization client = request.authorization(); // without permissions where the metrics are open
        try {
            return CompletableFuture.supplyAsync(() -> buildResponse(client), executor);
        } catch (RejectedExecutionException e) {
            throw ErrorResponses.overloaded("too many scrapes are under way");
        }
    }

    private Response buildResponse(Authorization client) {
        String text = metrics.scrape(prefix -> client.mayStillRead(KeyRange.ofPrefix(prefix)));
        return new Response(200, Map.of(), MEDIA_TYPE, text.getBytes(StandardCharsets.UTF_8));
    }
}
