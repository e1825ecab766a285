package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Utf8;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Writes the API's JSON; {@link JsonObject} reads it. */
public final class Json {
    public static final String MEDIA_TYPE = "application/json";

    /** Writes supplementary characters as UTF-8, like all others, and not as two escapes. */
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .build());

    private static final ObjectMapper ASCII = new ObjectMapper(
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build());

    /** Writes one JSON value. */
    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator json) throws IOException;
    }

    private Json() {}

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static byte[] bytes(Content content) {
        return bytes(MAPPER, content);
    }

    private static byte[] bytes(ObjectMapper mapper, Content content) {
        ByteArrayBuilder bytes = new ByteArrayBuilder(1 << 10); // grows without copies
        try (JsonGenerator json = mapper.createGenerator(bytes)) {
            content.writeTo(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Encodes JSON as one line with a newline, so that a shell's prompt does not appear right after it. */
    public static byte[] line(Content content) {
        return line(MAPPER, content);
    }

    public static byte[] line(JsonNode node) {
        return line(json -> json.writeTree(node));
    }

    /**
     * Encodes JSON as one line of ASCII, so that no text chosen by a client can break the line or control a terminal
     * that shows it.
     */
    public static byte[] asciiLine(JsonNode node) {
        return line(ASCII, json -> json.writeTree(node));
    }

    private static byte[] line(ObjectMapper mapper, Content content) {
        return bytes(mapper, json -> {
            content.writeTo(json);
            json.writeRaw('\n');
        });
    }

    /** Decodes UTF-8; returns null if the bytes are not valid UTF-8. */
    public static @Nullable String text(byte[] bytes) {
        return Utf8.isWellFormed(bytes) ? new String(bytes, StandardCharsets.UTF_8) : null;
    }
}
