package io.trivet.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.admin.AuthStatus;
import io.trivet.client.admin.ClusterHistory;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.Integrity;
import io.trivet.client.admin.LeaseStatus;
import io.trivet.client.admin.LockList;
import io.trivet.client.admin.LogLevels;
import io.trivet.client.admin.NodeLoad;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Quota;
import io.trivet.client.admin.StoreUsage;
import io.trivet.client.admin.Takeover;
import io.trivet.client.admin.Token;
import io.trivet.client.http.CallResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the JSON of the calls for operators, as {@link Json} does for the rest. */
final class AdminJson {
    private AdminJson() {}

    static boolean hasLeader(CallResult status) {
        try {
            return Json.body(status).path("leader").isTextual();
        } catch (TrivetException e) { // the server is not a Trivet node
            return false;
        }
    }

    static ClusterStatus status(CallResult response) {
        JsonNode json = Json.body(response);
        return new ClusterStatus(
                response.node(),
                json.path("cluster_id").asText(),
                json.path("leader").textValue(),
                json.path("term").asLong(),
                json.path("revision").asLong(),
                json.path("level").asInt(),
                all(json.path("members"), AdminJson::member),
                json.path("takeover").isObject() ? takeover(json.path("takeover")) : null,
                all(json.path("alerts"), AdminJson::alert),
                json.path("archive").isObject() ? archive(json.path("archive")) : null,
                authStatus(json.path("auth")));
    }

    private static AuthStatus authStatus(JsonNode json) {
        return new AuthStatus(
                json.path("requirement").asText(),
                json.path("users_enabled").asBoolean(),
                all(json.path("with_root_token"), JsonNode::asText),
                all(json.path("without_root_token"), JsonNode::asText));
    }

    private static ClusterStatus.Archive archive(JsonNode json) {
        String complete = json.path("complete").textValue();
        return new ClusterStatus.Archive(
                complete == null ? null : Instant.parse(complete),
                Duration.ofMillis(Math.round(json.path("age_seconds").asDouble() * 1000)),
                json.path("timeline").textValue());
    }

    private static ClusterStatus.Alert alert(JsonNode json) {
        return new ClusterStatus.Alert(
                json.path("name").asText(),
                json.path("severity").asText(),
                json.path("firing").asBoolean(),
                Instant.parse(json.path("since").asText()),
                json.path("member").textValue(),
                json.path("title").asText(),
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
                        json.has("repair") ? repair(json.path("repair")) : null),
                json.path("votes").asBoolean(),
                json.has("leader_priority") ? json.path("leader_priority").asInt() : null,
                json.path("leads_because").asText(""));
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
        JsonNode reasonsJson = json.path("lost_reasons");
        reasonsJson
                .fieldNames()
                .forEachRemaining(id -> reasons.put(id, reasonsJson.path(id).asText()));
        return new Takeover(
                json.path("id").asText(""),
                Json.instant(json.path("time").textValue()),
                json.path("newest").asText(),
                json.path("revision").asLong(),
                age.isNumber() ? Duration.ofMillis(Math.round(age.asDouble() * 1000)) : null,
                all(json.path("members"), JsonNode::asText),
                all(json.path("lost"), JsonNode::asText),
                reasons);
    }

    static LogLevels logLevels(JsonNode json) {
        return new LogLevels(json.path("node").asText(), all(json.path("loggers"), AdminJson::logger));
    }

    private static LogLevels.Logger logger(JsonNode json) {
        return new LogLevels.Logger(
                json.path("logger").asText(),
                json.path("level").asText(),
                json.path("configured").textValue(),
                Json.millis(json.path("remaining").textValue()));
    }

    static NodeLoad load(JsonNode json) {
        return new NodeLoad(
                json.path("node").asText(),
                all(json.path("clients"), AdminJson::client),
                all(json.path("prefixes"), AdminJson::prefix),
                all(json.path("refused_clients"), AdminJson::client),
                all(json.path("slow_requests"), AdminJson::slowRequest),
                Json.instant(json.path("time").textValue()));
    }

    private static NodeLoad.Client client(JsonNode json) {
        return new NodeLoad.Client(
                json.path("address").asText(),
                json.path("token_name").asText(""),
                json.path("requests_per_second").asDouble());
    }

    private static NodeLoad.Prefix prefix(JsonNode json) {
        return new NodeLoad.Prefix(
                Json.key(json, "prefix"), json.path("requests_per_second").asDouble());
    }

    private static NodeLoad.SlowRequest slowRequest(JsonNode json) {
        Map<String, Duration> waits = new HashMap<>();
        JsonNode millis = json.path("waits");
        millis.fieldNames()
                .forEachRemaining(cause ->
                        waits.put(cause, Duration.ofMillis(millis.path(cause).asLong())));
        return new NodeLoad.SlowRequest(
                Instant.parse(json.path("time").asText()),
                json.path("method").asText(),
                json.path("route").asText(),
                json.path("status").asInt(),
                json.path("address").asText(),
                json.path("token_name").asText(""),
                optionalKey(json, "key"),
                optionalKey(json, "prefix"),
                optionalKey(json, "start"),
                Duration.ofMillis(json.path("millis").asLong()),
                waits);
    }

    static ClusterHistory history(JsonNode json) {
        List<Instant> times = all(json.path("times"), time -> Instant.ofEpochMilli(time.asLong()));
        return new ClusterHistory(
                json.path("node").asText(),
                Instant.ofEpochMilli(json.path("now").asLong()),
                Duration.ofSeconds(json.path("interval_seconds").asLong()),
                all(json.path("leaders"), AdminJson::leaderChange),
                all(json.path("members"), member -> memberHistory(member, times)));
    }

    private static ClusterHistory.LeaderChange leaderChange(JsonNode json) {
        return new ClusterHistory.LeaderChange(
                Instant.ofEpochMilli(json.path("time").asLong()),
                json.path("leader").asText(),
                json.path("term").asLong());
    }

    /** The API has one array per metric, parallel to the times. */
    private static ClusterHistory.Member memberHistory(JsonNode json, List<Instant> times) {
        List<ClusterHistory.Sample> samples = new ArrayList<>();
        for (int i = 0; i < times.size(); i++) {
            JsonNode responded = json.path("answered").path(i);
            if (responded.isBoolean()) { // null while it was not a member
                samples.add(new ClusterHistory.Sample(
                        times.get(i),
                        responded.asBoolean(),
                        metric(json, "requests_per_second", i),
                        metric(json, "read_seconds", i),
                        metric(json, "write_seconds", i),
                        metric(json, "sync_seconds", i),
                        metric(json, "syncs_per_second", i),
                        metric(json, "memory_bytes", i),
                        metric(json, "free_bytes", i),
                        metric(json, "behind_seconds", i)));
            }
        }
        return new ClusterHistory.Member(json.path("id").asText(), samples);
    }

    private static double metric(JsonNode json, String name, int index) {
        JsonNode value = json.path(name).path(index);
        return value.isNumber() ? value.asDouble() : Double.NaN;
    }

    static LockList locks(JsonNode json) {
        return new LockList(
                json.path("revision").asLong(),
                all(json.path("locks"), AdminJson::lock),
                json.path("more").asBoolean(),
                json.path("complete").asBoolean());
    }

    private static LockList.Entry lock(JsonNode json) {
        return new LockList.Entry(
                json.path("kind").asText(),
                Json.key(json, "key"),
                lockClient(json.path("holder")),
                json.path("waiting").asLong(),
                all(json.path("waiters"), AdminJson::lockClient));
    }

    private static LockList.Client lockClient(JsonNode json) {
        String value = Json.key(json, "value");
        return new LockList.Client(
                value,
                json.path("value_bytes").asLong(Keys.bytes(value).length),
                json.path("token").asLong(),
                Json.instant(json.path("since").textValue()),
                Json.instant(json.path("asked").textValue()),
                Json.instant(json.path("modified").textValue()),
                Json.millis(json.path("remaining").textValue()),
                json.path("lease").textValue());
    }

    static StoreUsage usage(JsonNode json) {
        JsonNode files = json.path("files");
        return new StoreUsage(
                json.path("revision").asLong(),
                prefixUsage(json),
                all(json.path("records"), key -> new StoreUsage.Key(Json.key(key, "key"), size(key))),
                json.path("history_revision").asLong(),
                json.at("/retention/revisions_left").asLong(),
                Objects.requireNonNullElse(
                        Json.millis(json.at("/retention/min_age").textValue()), Duration.ZERO),
                files.isObject()
                        ? new StoreUsage.Files(
                                files.path("bytes").asLong(),
                                files.path("max_bytes").asLong())
                        : null,
                all(json.path("quotas"), AdminJson::quota));
    }

    private static StoreUsage.Prefix prefixUsage(JsonNode json) {
        return new StoreUsage.Prefix(
                Json.key(json, "prefix"), size(json), all(json.path("prefixes"), AdminJson::prefixUsage));
    }

    private static StoreUsage.Size size(JsonNode json) {
        return new StoreUsage.Size(
                json.path("keys").asLong(),
                json.path("bytes").asLong(),
                json.path("history_bytes").asLong());
    }

    static Quota quota(JsonNode json) {
        return new Quota(
                Json.key(json, "prefix"),
                limit(json.path("max_bytes")),
                limit(json.path("max_keys")),
                json.path("bytes").asLong(),
                json.path("keys").asLong());
    }

    private static @Nullable Long limit(JsonNode json) {
        return json.isNumber() ? json.asLong() : null;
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
                Json.millis(json.path("remaining").textValue()),
                all(json.path("roles"), JsonNode::asText));
    }

    private static Permission permission(JsonNode json) {
        return new Permission(
                json.path("access").asText(),
                optionalKey(json, "key"),
                optionalKey(json, "prefix"),
                optionalKey(json, "start"),
                optionalKey(json, "end"));
    }

    private static @Nullable String optionalKey(JsonNode json, String name) {
        return json.has(name) || json.has(name + "_base64") ? Json.key(json, name) : null;
    }

    static ObjectNode allow(List<Permission> permissions) {
        ObjectNode json = Json.object();
        ArrayNode allow = json.putArray("allow");
        for (Permission permission : permissions) {
            if (permission.start() != null || permission.end() != null) {
                throw new IllegalArgumentException("a token can be allowed keys and prefixes, but not ranges");
            }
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
