package io.trivet.server.http.v1;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.Takeover;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.ClusterService;
import io.trivet.statemachine.command.Member;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Makes the reachable members a cluster of their own, or reports what that would do. */
public final class TakeoverHandler {
    private static final String LOST = "lost";

    private final ClusterService cluster;

    public TakeoverHandler(ClusterService cluster) {
        this.cluster = cluster;
    }

    public CompletableFuture<Response> plan(Request request) {
        request.expectLongRunning();
        return cluster.planTakeover(request.authorization().token())
                .thenApply(planned -> Response.json(planned(planned)));
    }

    public CompletableFuture<Response> takeOver(Request request) {
        JsonObject body = JsonObject.parse(request.body());
        body.requireOnly(Set.of(LOST));
        Set<String> lost = new LinkedHashSet<>(body.requiredTexts(LOST));
        request.setSubjects(() -> lost.stream().map(AuditSubject::ofMember).toList());
        request.expectLongRunning();
        return cluster.takeOver(lost, request.authorization().token())
                .thenApply(decided -> Response.json(decided(decided)));
    }

    /** @param incarnation a cluster incarnation that began with a takeover */
    static ObjectNode decided(Incarnation incarnation) {
        return Json.object()
                .put("id", incarnation.id())
                .put(
                        "time",
                        Objects.requireNonNull(incarnation.takeover()).time().toString())
                .setAll(planned(incarnation));
    }

    private static ObjectNode planned(Incarnation incarnation) {
        Takeover takeover = Objects.requireNonNull(incarnation.takeover());
        ObjectNode json = Json.object()
                .put("newest", takeover.source())
                .put("revision", takeover.revision())
                .put("age_seconds", takeover.age().toMillis() / 1000.0);
        incarnation.members().stream().map(Member::id).forEach(json.putArray("members")::add);
        takeover.lost().forEach(json.putArray(LOST)::add);
        takeover.reasons().forEach(json.putObject("lost_reasons")::put);
        return json;
    }
}
