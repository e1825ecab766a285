package io.trivet.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.JsonCodec;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between the API's JSON and this client's types. */
final class Json {
    /** Matches paths with empty or dot segments, which proxies normalize. */
    private static final Pattern CHANGED_BY_PROXIES = Pattern.compile("^/|//|(^|/)\\.\\.?(/|$)");

    private Json() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static byte[] bytes(ObjectNode json) {
        try {
            return JsonCodec.write(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("a text has half of a surrogate pair", e);
        }
    }

    static JsonNode parse(byte[] json) {
        try {
            return JsonCodec.read(json);
        } catch (IOException e) {
            throw new TrivetException("what responds is no Trivet node", 200, "", e);
        }
    }

    static JsonNode body(CallResult response) {
        try {
            return parse(response.body());
        } catch (TrivetException e) {
            throw new TrivetException(
                    "what responds at " + response.node() + " is no Trivet node", 200, "", e.getCause());
        }
    }

    /** Encodes a key for a path. */
    static String path(String key) {
        String latin1 = new String(Keys.bytes(key), StandardCharsets.ISO_8859_1);
        String encoded = URLEncoder.encode(latin1, StandardCharsets.ISO_8859_1).replace("+", "%20");
        return CHANGED_BY_PROXIES.matcher(key).find() ? encoded.replace(".", "%2E") : encoded.replace("%2F", "/");
    }

    /** Decodes a key from a path. */
    static String key(String path) {
        String latin1 = URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        return Keys.of(latin1.getBytes(StandardCharsets.ISO_8859_1));
    }

    static ObjectNode put(ObjectNode json, String name, String key) {
        return Keys.isText(key) ? json.put(name, key) : put(json, name, Keys.bytes(key));
    }

    static ObjectNode put(ObjectNode json, String name, byte[] value) {
        return json.put(name + "_base64", Base64.getEncoder().encodeToString(value));
    }

    private static byte[] bytes(JsonNode json, String name) {
        JsonNode text = json.path(name);
        return text.isTextual()
                ? text.asText().getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode(json.path(name + "_base64").asText());
    }

    static String key(JsonNode json, String name) {
        JsonNode text = json.path(name);
        return text.isTextual() ? text.asText() : Keys.of(bytes(json, name));
    }

    static List<String> keys(JsonNode json, String name) {
        List<String> keys = new ArrayList<>();
        json.path(name).forEach(key -> keys.add(key.asText()));
        json.path(name + "_base64")
                .forEach(key -> keys.add(Keys.of(Base64.getDecoder().decode(key.asText()))));
        return List.copyOf(keys);
    }

    static KeyValue record(JsonNode json) {
        return new KeyValue(
                key(json, "key"),
                bytes(json, "value"),
                json.path("content_type").asText(),
                json.path("mod_revision").asLong(),
                json.path("create_revision").asLong(),
                json.path("version").asLong(),
                instant(json.path("modified").textValue()),
                millis(json.path("ttl").textValue()),
                json.path("lease").textValue());
    }

    static KeyValue record(String key, CallResult response) {
        return new KeyValue(
                key,
                response.body(),
                response.headers().firstValue("Content-Type").orElse(""),
                response.number("ETag"),
                response.number("Kv-Create-Revision"),
                response.number("Kv-Version"),
                instant(header(response, "Kv-Modified")),
                millis(header(response, "Kv-Ttl")),
                header(response, "Kv-Lease"));
    }

    private static @Nullable String header(CallResult response, String name) {
        return response.headers().firstValue(name).orElse(null);
    }

    static List<KeyValue> records(JsonNode list) {
        return AdminJson.all(list, Json::record);
    }

    /** @param beforeCursor what {@link History#next} has before the node's cursor */
    static History history(JsonNode json, String beforeCursor) {
        String cursor = json.path("cursor").textValue();
        return new History(
                json.path("revision").asLong(),
                AdminJson.all(json.path("items"), Json::change),
                json.path("compacted_revision").asLong(),
                instant(json.path("compacted_time").textValue()),
                cursor == null ? null : beforeCursor + cursor);
    }

    private static History.Change change(JsonNode json) {
        WatchEvent.Type type =
                WatchEvent.Type.valueOf(json.path("type").asText().toUpperCase(Locale.ROOT));
        return new History.Change(
                json.path("revision").asLong(),
                instant(json.path("time").textValue()),
                json.path("author").textValue(),
                type,
                key(json, "key"),
                type == WatchEvent.Type.PUT ? record(json) : null);
    }

    static @Nullable Instant instant(@Nullable String text) {
        return text == null ? null : Instants.parse(text);
    }

    /** Parses a remaining time, which the API always gives in milliseconds. */
    static @Nullable Duration millis(@Nullable String text) {
        return text == null ? null : Duration.ofMillis(Long.parseLong(text.substring(0, text.length() - 2)));
    }

    static String duration(Duration duration) {
        return duration.toMillis() + "ms";
    }
}
