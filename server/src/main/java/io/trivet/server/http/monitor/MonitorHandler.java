package io.trivet.server.http.monitor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.monitor.Alert;
import io.trivet.server.monitor.ArchiveMonitor;
import io.trivet.server.monitor.ArchiveStatus;
import io.trivet.server.monitor.Figure;
import io.trivet.server.monitor.FigureHistory;
import io.trivet.server.monitor.FigureHistory.Figures;
import io.trivet.server.monitor.Monitor;
import io.trivet.server.raft.peer.ClusterStatus;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Responds from what the {@link Monitor} has in memory, so it contacts no other member. */
public final class MonitorHandler {
    private static final MathContext DIGITS = new MathContext(4);

    private final Monitor monitor;
    private final ArchiveMonitor reports;
    private final String nodeId;
    private final Executor executor;

    /**
     * @param executor builds the responses, as an hour of history takes some milliseconds; rejects tasks when
     *     overloaded
     */
    public MonitorHandler(Monitor monitor, ArchiveMonitor reports, String nodeId, Executor executor) {
        this.monitor = monitor;
        this.reports = reports;
        this.nodeId = nodeId;
        this.executor = executor;
    }

    /** Adds the alerts to the response of {@code GET /v1/cluster}. */
    public void addAlerts(ArrayNode alerts, ClusterStatus status) {
        for (Alert alert : monitor.alerts(status)) {
            ObjectNode json = alerts.addObject()
                    .put("name", alert.name())
                    .put("severity", alert.severity().name().toLowerCase(Locale.ROOT))
                    .put("firing", alert.isFiring())
                    .put("since", alert.since().toString());
            if (alert.member() != null) {
                json.put("member", alert.member());
            }
            json.put("title", alert.title()).put("summary", alert.summary()).put("section", alert.section());
        }
    }

    /** Adds how far the archive is complete to the response of {@code GET /v1/cluster}, if an archiver is known. */
    public void addArchive(ObjectNode cluster) {
        ArchiveStatus archive = monitor.archive();
        if (archive != null) {
            Instant complete = archive.complete();
            cluster.putObject("archive")
                    .put("complete", complete == null ? null : complete.toString())
                    .put("age_seconds", BigDecimal.valueOf(archive.age().toMillis(), 3))
                    .put("timeline", reports.timeline());
        }
    }

    /** {@code GET /v1/cluster/history}. */
    public CompletableFuture<Response> history(Request request) {
        String after = request.parameters().text("after");
        if (after != null && !after.matches("[0-9]{1,15}")) {
            throw ErrorResponses.badRequest("invalid_parameter", "after must be a Unix time in milliseconds");
        }
        return respond(() -> history(monitor.past(Instant.ofEpochMilli(after == null ? 0 : Long.parseLong(after)))));
    }

    private ObjectNode history(Monitor.Past past) {
        ObjectNode body = Json.object()
                .put("node", nodeId)
                .put("now", past.now().toEpochMilli())
                .put("interval_seconds", FigureHistory.INTERVAL.toSeconds());
        ArrayNode times = body.putArray("times");
        past.points().forEach(point -> times.add(point.time().toEpochMilli()));
        ArrayNode leaders = body.putArray("leaders");
        past.leaders()
                .forEach(change -> leaders.addObject()
                        .put("time", change.time().toEpochMilli())
                        .put("leader", change.leader())
                        .put("term", change.term()));
        ArrayNode members = body.putArray("members");
        for (String id : past.members()) {
            addFigures(
                    members.addObject().put("id", id),
                    past.points().stream()
                            .<@Nullable Figures>map(point -> point.members().get(id))
                            .toList());
        }
        return body;
    }

    /** @param points null where the node was not a member */
    private static void addFigures(ObjectNode member, List<@Nullable Figures> points) {
        ArrayNode responded = member.putArray("answered");
        for (Figures point : points) {
            responded.add(point == null ? null : Boolean.valueOf(point.hasResponded()));
        }
        for (Figure figure : Figure.values()) {
            ArrayNode values = member.putArray(figure.name().toLowerCase(Locale.ROOT));
            for (Figures point : points) {
                values.add(point == null ? null : rounded(point.get(figure)));
            }
        }
    }

    /** Whole numbers get no exponent, which people would have to convert. */
    private static @Nullable BigDecimal rounded(float value) {
        if (!Float.isFinite(value)) {
            return null;
        }
        BigDecimal shortest = new BigDecimal(value, DIGITS).stripTrailingZeros();
        return shortest.scale() < 0 ? shortest.setScale(0) : shortest;
    }

    /** {@code GET /v1/cluster/load}. */
    public CompletableFuture<Response> load(Request ignored) {
        return respond(() -> {
            ObjectNode body = Json.object();
            ArrayNode nodes = body.putArray("nodes");
            monitor.loads()
                    .forEach(report -> nodes.addObject()
                            .put("time", report.time().toString())
                            .setAll(report.load()));
            return body;
        });
    }

    private CompletableFuture<Response> respond(Supplier<ObjectNode> body) {
        try {
            return CompletableFuture.supplyAsync(() -> Response.json(body.get()), executor);
        } catch (RejectedExecutionException e) {
            throw ErrorResponses.overloaded("too many requests for the history and the load are under way");
        }
    }
}
