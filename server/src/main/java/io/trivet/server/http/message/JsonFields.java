package io.trivet.server.http.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The body of a call that takes a JSON object with certain fields, all of them strings. Strict: an unknown, missing or
 * duplicate field is an error, as the client will want to know about it. Unlike {@link JsonObject} it builds no tree and
 * stops at the first wrong field, and each of its messages shows the object that was expected.
 */
public final class JsonFields {
    /** Needs no limit on digits: numbers are refused without being converted. */
    private static final JsonFactory PARSERS = JsonReader.parsers(Integer.MAX_VALUE);

    private final List<String> names;
    private final Map<String, byte[]> values = new HashMap<>();

    private JsonFields(List<String> names) {
        this.names = names;
    }

    /**
     * Reads an object with exactly these fields.
     *
     * @throws ProblemException 400 when the bytes are anything else
     */
    public static JsonFields parse(byte[] body, String... names) {
        JsonFields fields = new JsonFields(List.of(names));
        JsonReader.read(body, PARSERS, fields::read, fields::malformed);
        for (String name : names) {
            if (!fields.values.containsKey(name)) {
                throw fields.malformed(name, "is missing");
            }
        }
        return fields;
    }

    /** The text of a field in UTF-8. */
    public byte[] utf8(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    public String text(String name) {
        return new String(utf8(name), StandardCharsets.UTF_8);
    }

    private JsonFields read(JsonParser json) throws IOException {
        json.nextToken();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            readField(json);
        }
        return this;
    }

    private void readField(JsonParser json) throws IOException {
        String name = json.currentName();
        if (!names.contains(name)) {
            throw malformed(name, "is not known here");
        }
        JsonToken token = json.nextToken();
        if (token != JsonToken.VALUE_STRING) {
            throw malformed(name, "is " + kind(token) + ", not text in double quotes");
        }
        if (values.put(name, JsonReader.utf8(json.getText(), what -> malformed(name, what))) != null) {
            throw malformed(name, "is given twice");
        }
    }

    private static String kind(JsonToken token) {
        return switch (token) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_NULL, VALUE_TRUE, VALUE_FALSE -> token.asString();
            default -> "a number";
        };
    }

    private ProblemException malformed(String field, String what) {
        return malformed("the field \"" + JsonMistakes.excerpt(field) + "\" " + what);
    }

    private ProblemException malformed(String detail) {
        String expected =
                names.stream().map(name -> "\"" + name + "\":\"…\"").collect(Collectors.joining(",", "{", "}"));
        return ErrorResponses.badRequest("invalid_json", detail + "; expected " + expected);
    }
}
