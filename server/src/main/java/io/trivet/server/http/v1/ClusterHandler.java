package io.trivet.server.http.v1;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.http.monitor.IntegrityJson;
import io.trivet.server.http.monitor.MonitorHandler;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The state of the node and of its cluster, and changes of the members and the leader. */
public final class ClusterHandler {
    private static final String OBSERVER = "observer";

    private final ClusterService cluster;
    private final TokenService tokens;
    private final MonitorHandler monitor;

    public ClusterHandler(ClusterService cluster, TokenService tokens, MonitorHandler monitor) {
        this.tokens = tokens;
        this.cluster = cluster;
        this.monitor = monitor;
    }

    public CompletableFuture<Response> status(Request request) {
        return cluster.status().thenApply(status -> Response.json(body(status)));
    }

    private ObjectNode body(ClusterStatus status) {
        ObjectNode body = Json.object()
                .put("cluster_id", cluster.clusterId())
                .put("node", cluster.nodeId())
                .put("leader", status.leader())
                .put("term", status.term())
                .put("revision", status.revision())
                .put("level", status.level());
        ArrayNode members = body.putArray("members");
        status.members().forEach(view -> member(members.addObject(), view, status.behind(view)));
        if (cluster.incarnation().takeover() != null) {
            body.set("takeover", TakeoverHandler.decided(cluster.incarnation()));
        }
        auth(body.putObject("auth"), status);
        monitor.addArchive(body);
        monitor.addAlerts(body.putArray("alerts"), status);
        return body;
    }

    private void auth(ObjectNode auth, ClusterStatus status) {
        Accounts all = tokens.known();
        auth.put("requirement", all.requirement().word()).put("users_enabled", all.usersEnabled());
        status.membersWith(RootToken.PRESENT).forEach(auth.putArray("with_root_token")::add);
        status.membersWith(RootToken.ABSENT).forEach(auth.putArray("without_root_token")::add);
    }

    private void member(ObjectNode node, MemberView view, @Nullable Duration behind) {
        MemberStatus status = view.status();
        node.put("id", view.member().id())
                .put("raft", view.member().raft().toString())
                .put("http", view.member().http().toString())
                .put("role", status.role().apiName());
        if (status.role() == Role.UNREACHABLE) {
            node.putNull("applied_index")
                    .putNull("committed_index")
                    .putNull("lag")
                    .putNull("version")
                    .putNull("level");
        } else {
            node.put("applied_index", status.appliedIndex())
                    .put("committed_index", status.committedIndex())
                    .put("lag", view.lag())
                    .put("version", status.version())
                    .put("level", status.level())
                    .put("leader_priority", view.priority());
        }
        if (status.role() == Role.LEADER && !status.candidacy().deferral().isEmpty()) {
            node.put("leads_because", status.candidacy().deferral());
        }
        node.put("behind_seconds", behind == null ? null : BigDecimal.valueOf(behind.toMillis(), 3));
        node.put("votes", cluster.hasVote(view.member()));
        if (view.observer()) {
            node.put(OBSERVER, true);
        }
        if (!status.shortage().isEmpty()) {
            node.put("shortage", status.shortage());
        }
        if (!status.fault().isEmpty()) {
            node.put("fault", status.fault());
        }
        if (status.loading().totalBytes() > 0) {
            node.put("loaded_bytes", status.loading().loadedBytes())
                    .put("total_bytes", status.loading().totalBytes());
        }
        if (status.role() != Role.UNREACHABLE || status.isCorrupt()) {
            IntegrityJson.write(status.integrity(), node);
        }
    }

    public CompletableFuture<Response> check(Request request) {
        return cluster.check(request.timeout(), request.queueTimeout())
                .thenApply(index -> Response.json(202, Map.of(), Json.object().put("index", index)));
    }

    public CompletableFuture<Response> addMember(Request request) {
        JsonObject member = JsonObject.parse(request.body());
        member.requireOnly(Set.of("id", "raft", "http", OBSERVER));
        String id = member.requiredText("id");
        request.setSubjects(() -> List.of(AuditSubject.ofMember(id)));
        String raft = member.requiredText("raft");
        String http = member.requiredText("http");
        boolean observer = member.flag(OBSERVER);
        return cluster.addMember(
                        id, raft, http, observer, request.authorization().token(), request.timeout())
                .thenApply(done -> {
                    ObjectNode added =
                            Json.object().put("id", id).put("raft", raft).put("http", http);
                    return Response.json(
                            201,
                            Map.of("Location", "/v1/cluster/members/" + id),
                            observer ? added.put(OBSERVER, true) : added);
                });
    }

    public CompletableFuture<Response> changeMember(Request request) {
        String id = request.keyText();
        JsonObject wanted = JsonObject.parse(request.body());
        wanted.requireOnly(Set.of(OBSERVER, "http"));
        if (wanted.has("http") && wanted.has(OBSERVER)) {
            throw wanted.wrong("http", "needs a request of its own, without observer");
        } else if (wanted.has("http")) {
            String http = wanted.requiredText("http");
            return cluster.updateMember(id, http, request.authorization().token(), request.timeout())
                    .thenApply(done -> Response.json(Json.object().put("id", id).put("http", http)));
        } else if (!wanted.has(OBSERVER)) {
            throw wanted.wrong(OBSERVER, "is missing");
        }
        boolean observes = wanted.flag(OBSERVER);
        return cluster.observe(id, observes, request.authorization().token(), request.timeout())
                .thenApply(done -> Response.json(Json.object().put("id", id).put(OBSERVER, observes)));
    }

    public CompletableFuture<Response> removeMember(Request request) {
        String id = request.keyText();
        return cluster.removeMember(id, request.authorization().token(), request.timeout())
                .thenApply(done -> Response.empty(204, Map.of()));
    }

    public CompletableFuture<Response> transfer(Request request) {
        String to = JsonObject.parseTexts(request.body(), "to").requiredText("to");
        request.setSubjects(() -> List.of(AuditSubject.ofMember(to)));
        return cluster.transferLeadership(to, request.authorization().token(), request.timeout())
                .thenApply(done -> Response.json(Json.object().put("leader", to)));
    }
}
