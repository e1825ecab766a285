package io.trivet.server.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.KeyValue;
import io.trivet.client.Keys;
import io.trivet.server.http.message.RecordJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Converts records to and from the JSON of the HTTP API. */
public final class KeyValueJson {
    private KeyValueJson() {}

    public static ObjectNode of(KeyValue record) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        RecordJson.put(json, "key", Keys.bytes(record.key()));
        RecordJson.put(json, "value", record.value());
        json.put("content_type", record.contentType())
                .put("mod_revision", record.modRevision())
                .put("create_revision", record.createRevision())
                .put("version", record.version());
        if (record.modified() != null) {
            json.put("modified", record.modified().toString());
        }
        if (record.ttl() != null) {
            json.put("ttl", record.ttl().toMillis() + "ms");
        }
        if (record.lease() != null) {
            json.put("lease", record.lease());
        }
        return json;
    }

    /** Reads a key that is given as text or in base64; empty if it is missing. */
    static String text(JsonNode json, String name) {
        return Keys.of(bytes(json, name));
    }

    /** Reads a value that is given as text or in base64; empty if it is missing. */
    static byte[] bytes(JsonNode json, String name) {
        return json.path(name).isTextual()
                ? json.path(name).asText().getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode(json.path(name + "_base64").asText());
    }
}
