package io.trivet.server.http.v1;

import io.trivet.server.http.access.Services;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.raft.read.LogPage;
import io.trivet.server.service.ReadOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The calls of an archiver: {@code /v1/log} and {@code /v1/archive}. */
public final class ArchiveHandler {
    /** The maximum age: longer than any archive exists, and short enough that the time lies after 1970. */
    private static final Duration MAX_AGE = Duration.ofDays(50 * 365);

    private final Services services;

    public ArchiveHandler(Services services) {
        this.services = services;
    }

    public CompletableFuture<Response> log(Request request) {
        Instant time = Instant.now();
        ReadOptions options = request.readOptions();
        request.expectLongRunning(); // when this is slow, so are the requests that people wait for
        return services.log().read(after(request), options, request.executor(), page -> response(page, time, options));
    }

    private static OptionalLong after(Request request) {
        long after = request.parameters().number("after", 0, Long.MAX_VALUE, -1);
        return after < 0 ? OptionalLong.empty() : OptionalLong.of(after);
    }

    private Response response(LogPage page, Instant time, ReadOptions options) {
        Map<String, String> headers = KvHandler.readHeaders(
                page.revision(), options.consistency(), services.access().staleness());
        byte[] body = LogPageFormat.encode(
                services.cluster().clusterId(), services.cluster().incarnation().id(), time, page);
        return new Response(200, headers, "application/octet-stream", body);
    }

    public CompletableFuture<Response> report(Request request) {
        JsonObject json = JsonObject.parse(request.body());
        json.requireOnly(Set.of("incarnation", "timeline", "age"));
        String incarnation = json.requiredText("incarnation");
        String age = json.text("age");
        String timeline = json.text("timeline");
        if (timeline != null && !timeline.matches("[\\w.=/-]{1,512}")) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter", "timeline must be an ID as trivet archive list shows it");
        }
        request.expectLongRunning();
        return services.archive()
                .report(
                        incarnation,
                        timeline,
                        age == null ? null : Request.duration("age", age, Duration.ZERO, MAX_AGE))
                .thenApply(done -> Response.empty(204, Map.of()));
    }

    public CompletableFuture<Response> forget(Request ignored) {
        return services.archive().forget().thenApply(done -> Response.empty(204, Map.of()));
    }
}
