package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Utf8;
import io.trivet.statemachine.storage.KeyRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Records in JSON: UTF-8 text as it is, everything else in base64. */
public final class RecordJson {
    private static final String ENCODED = "_base64";

    private RecordJson() {}

    /**
     * @param withValue whether to include the value
     * @param clusterMillis the cluster's time, from which the remaining TTL is computed
     */
    public static void write(JsonGenerator json, byte[] key, KeyRecord record, boolean withValue, long clusterMillis)
            throws IOException {
        json.writeStartObject();
        writeFields(json, key, record, withValue, clusterMillis);
        json.writeEndObject();
    }

    /** Like {@link #write}, but into an open object that has other fields too. */
    static void writeFields(JsonGenerator json, byte[] key, KeyRecord record, boolean withValue, long clusterMillis)
            throws IOException {
        write(json, "key", key);
        if (withValue) {
            write(json, "value", record.value());
        }
        json.writeStringField("content_type", record.contentType());
        json.writeNumberField("mod_revision", record.modRevision());
        json.writeNumberField("create_revision", record.createRevision());
        json.writeNumberField("version", record.version());
        if (record.modifiedMillis() > 0) {
            json.writeStringField(
                    "modified", Instant.ofEpochMilli(record.modifiedMillis()).toString());
        }
        if (record.expiry() != null) {
            json.writeStringField("ttl", record.expiry().left(clusterMillis) + "ms");
        }
        if (record.lease() > 0) {
            json.writeStringField("lease", Lifetimes.text(record.lease()));
        }
        if (record.holder() != null) {
            json.writeBooleanField("lock", true);
        }
    }

    /** Writes bytes as {@code name}, or as {@code name_base64}. */
    public static void write(JsonGenerator json, String name, byte[] bytes) throws IOException {
        if (Utf8.isWellFormed(bytes)) {
            json.writeFieldName(name);
            json.writeUTF8String(bytes, 0, bytes.length);
        } else {
            json.writeBinaryField(name + ENCODED, bytes);
        }
    }

    /** Puts bytes as {@code name}, or as {@code name_base64}. */
    public static void put(ObjectNode json, String name, byte[] bytes) {
        String text = Json.text(bytes);
        if (text != null) {
            json.put(name, text);
        } else {
            json.put(name + ENCODED, bytes);
        }
    }

    /** Reads back what {@link #put} has stored; null if the field is missing. */
    public static byte @Nullable [] bytes(ObjectNode json, String name) {
        if (json.get(name) instanceof TextNode text) {
            return text.textValue().getBytes(StandardCharsets.UTF_8);
        }
        return json.get(name + ENCODED) instanceof BinaryNode encoded ? encoded.binaryValue() : null;
    }

    /** Adds bytes to the list {@code name}, or to {@code name_base64} beside it. */
    public static void add(ObjectNode json, String name, byte[] bytes) {
        String text = Json.text(bytes);
        if (text != null) {
            json.withArrayProperty(name).add(text);
        } else {
            json.withArrayProperty(name + ENCODED).add(bytes);
        }
    }
}
