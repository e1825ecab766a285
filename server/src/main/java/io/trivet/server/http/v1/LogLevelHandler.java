package io.trivet.server.http.v1;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.Json;
import io.trivet.server.http.message.JsonObject;
import io.trivet.server.http.message.Lifetimes;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.LogLevels;
import io.trivet.server.service.LogLevels.LoggerLevel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** {@code /v1/log-level}: the log levels of the node that receives the request. */
public final class LogLevelHandler {
    private static final String CONFIGURED = "configured";
    private static final String DEFAULT_TTL = "1h";

    private final LogLevels levels;
    private final String nodeId;

    public LogLevelHandler(LogLevels levels, String nodeId) {
        this.levels = levels;
        this.nodeId = nodeId;
    }

    public CompletableFuture<Response> get(Request ignored) {
        ObjectNode body = Json.object().put("node", nodeId);
        ArrayNode loggers = body.putArray("loggers");
        levels.all().forEach(level -> add(loggers.addObject(), level));
        return CompletableFuture.completedFuture(Response.json(body));
    }

    private static void add(ObjectNode node, LoggerLevel level) {
        node.put("logger", level.logger()).put("level", level.level());
        Duration remaining = level.remaining();
        if (remaining != null) {
            node.put(CONFIGURED, level.configured()).put("remaining", remaining.toMillis() + "ms");
        }
    }

    public CompletableFuture<Response> put(Request request) {
        JsonObject json = JsonObject.parse(request.body());
        json.requireOnly(Set.of("level", "logger", "ttl"));
        String level = json.requiredText("level");
        String logger = json.text("logger");
        String ttl = json.text("ttl");
        request.setSubjects(() -> List.of(new AuditSubject(
                Json.object()
                        .put("logger", logger == null ? LogLevels.TRIVET : logger)
                        .put("level", level),
                false)));
        if (!level.equalsIgnoreCase(CONFIGURED)) {
            levels.change(
                    logger == null ? LogLevels.TRIVET : logger,
                    level,
                    Duration.ofMillis(Lifetimes.ttlMillis("ttl", ttl == null ? DEFAULT_TTL : ttl)));
        } else if (logger == null) {
            levels.restoreAll();
        } else {
            levels.restore(logger);
        }
        return get(request);
    }
}
