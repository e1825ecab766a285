package io.trivet.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.Integrity;
import io.trivet.client.admin.LeaseStatus;
import io.trivet.client.admin.LogLevels;
import io.trivet.client.admin.NodeLoad;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Takeover;
import io.trivet.client.admin.Token;
import io.trivet.client.http.Answer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@link Json} for what operators ask. */
final class AdminJson {
    private AdminJson() {}

    static boolean hasLeader(Answer status) {
        try {
            return Json.body(status).path("leader").isTextual();
        } catch (TrivetException e) { // what answers is no node
            return false;
        }
    }

    static ClusterStatus status(Answer answer) {
        JsonNode json = Json.body(answer);
        return new ClusterStatus(
                answer.node(),
                json.path("cluster_id").asText(),
                json.path("leader").textValue(),
                json.path("term").asLong(),
                json.path("revision").asLong(),
                json.path("level").asInt(),
                all(json.path("members"), AdminJson::member),
                json.path("takeover").isObject() ? takeover(json.path("takeover")) : null,
                all(json.path("alerts"), AdminJson::alert));
    }

    private static ClusterStatus.Alert alert(JsonNode json) {
        return new ClusterStatus.Alert(
                json.path("name").asText(),
                json.path("severity").asText(),
                json.path("firing").asBoolean(),
                json.path("summary").asText(),
                json.path("section").asText());
    }

    private static ClusterStatus.Member member(JsonNode json) {
        JsonNode behind = json.path("behind_seconds");
        return new ClusterStatus.Member(
                json.path("id").asText(),
                json.path("raft").asText(),
                json.path("http").asText(),
                json.path("role").asText(),
                json.path("applied_index").asLong(),
                json.path("committed_index").asLong(),
                json.path("lag").asLong(),
                json.path("version").asText(""),
                json.path("level").asInt(),
                json.path("shortage").asText(""),
                json.path("observer").asBoolean(),
                json.path("loaded_bytes").asLong(),
                json.path("total_bytes").asLong(),
                behind.isNumber() ? Duration.ofMillis(Math.round(behind.asDouble() * 1000)) : null,
                json.path("fault").asText(""),
                new Integrity(
                        json.path("damaged").asBoolean(),
                        json.has("check") ? check(json.path("check")) : null,
                        json.has("repair") ? repair(json.path("repair")) : null));
    }

    private static Integrity.Check check(JsonNode json) {
        return new Integrity.Check(
                json.path("index").asLong(),
                json.path("running").asBoolean(),
                json.path("scrubs").asBoolean(),
                json.path("verdict").asText(),
                json.path("digest").asText(""),
                json.path("read_bytes").asLong(),
                json.path("total_bytes").asLong());
    }

    private static Integrity.Repair repair(JsonNode json) {
        return new Integrity.Repair(
                json.path("damage").asText(),
                json.path("detail").asText(),
                Instant.parse(json.path("found").asText()),
                Instant.parse(json.path("repaired").asText()),
                json.path("action").asText(),
                json.path("aside").asText(""));
    }

    static Takeover takeover(JsonNode json) {
        JsonNode age = json.path("age_seconds");
        Map<String, String> reasons = new HashMap<>();
        JsonNode told = json.path("lost_reasons");
        told.fieldNames().forEachRemaining(id -> reasons.put(id, told.path(id).asText()));
        return new Takeover(
                json.path("id").asText(""),
                Json.instant(json.path("time").textValue()),
                json.path("newest").asText(),
                json.path("revision").asLong(),
                age.isNumber() ? Duration.ofMillis(Math.round(age.asDouble() * 1000)) : null,
                all(json.path("members"), JsonNode::asText),
                all(json.path("lost"), JsonNode::asText),
                Map.copyOf(reasons));
    }

    static LogLevels logLevels(Answer answer) {
        JsonNode json = Json.body(answer);
        return new LogLevels(json.path("node").asText(), all(json.path("loggers"), AdminJson::logger));
    }

    private static LogLevels.Logger logger(JsonNode json) {
        return new LogLevels.Logger(
                json.path("logger").asText(),
                json.path("level").asText(),
                json.path("configured").textValue(),
                Json.millis(json.path("remaining").textValue()));
    }

    static NodeLoad load(Answer answer) {
        JsonNode json = Json.body(answer);
        return new NodeLoad(
                json.path("node").asText(),
                all(
                        json.path("clients"),
                        client -> new NodeLoad.Client(
                                client.path("address").asText(),
                                client.path("token_name").asText(""),
                                client.path("requests_per_second").asDouble())),
                all(
                        json.path("prefixes"),
                        prefix -> new NodeLoad.Prefix(
                                Json.key(prefix, "prefix"),
                                prefix.path("requests_per_second").asDouble())));
    }

    static <T> List<T> all(JsonNode list, Function<JsonNode, T> type) {
        List<T> all = new ArrayList<>();
        list.forEach(item -> all.add(type.apply(item)));
        return List.copyOf(all);
    }

    static LeaseStatus lease(JsonNode json) {
        return new LeaseStatus(
                json.path("id").asText(),
                Objects.requireNonNull(Json.millis(json.path("remaining").asText("0ms"))),
                Json.keys(json, "keys"));
    }

    static Token token(JsonNode json) {
        return new Token(
                json.path("id").asText(),
                json.path("name").asText(),
                all(json.path("allow"), AdminJson::permission),
                Json.millis(json.path("remaining").textValue()));
    }

    private static Permission permission(JsonNode json) {
        return new Permission(json.path("access").asText(), optionalKey(json, "key"), optionalKey(json, "prefix"));
    }

    private static @Nullable String optionalKey(JsonNode json, String name) {
        return json.has(name) || json.has(name + "_base64") ? Json.key(json, name) : null;
    }

    static ObjectNode allow(List<Permission> permissions) {
        ObjectNode json = Json.object();
        ArrayNode allow = json.putArray("allow");
        for (Permission permission : permissions) {
            ObjectNode entry = allow.addObject().put("access", permission.access());
            if (permission.key() != null) {
                Json.put(entry, "key", permission.key());
            }
            if (permission.prefix() != null) {
                Json.put(entry, "prefix", permission.prefix());
            }
        }
        return json;
    }
}
