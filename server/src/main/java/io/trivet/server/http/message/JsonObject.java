package io.trivet.server.http.message;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object in a body, with its path in that body, which every error message names. Every accessor may throw a 400.
 */
public final class JsonObject {
    /** Bounds a tree, whose nodes may be 50 times as large as their text. No valid object comes near it. */
    static final int MAX_TOKENS = 10_000;

    /** Jackson keeps thousands of names between bodies, and copies them all for each new one. */
    private static final int MAX_NAME_BYTES = 100;

    private static final JsonMapper TREES = mapper(MAX_TOKENS);

    private static final int MAX_NAME_SHOWN = 20;
    private static final int MAX_MESSAGE_SHOWN = 200;

    /** The fields that hold bytes, keyed by the name of their base64 form. */
    private static final Map<String, String> BY_BASE64_NAME = Stream.of("key", "value", "prefix", "start", "end")
            .collect(Collectors.toUnmodifiableMap(name -> name + "_base64", name -> name));

    /** Reads an object from its first token to its last. */
    @FunctionalInterface
    interface Reader<T> {
        T read(JsonParser json) throws IOException;
    }

    private final String path;
    private final JsonNode fields;

    /** The end of each error message. */
    private final String expected;

    private JsonObject(String path, JsonNode fields, String expected) {
        this.path = path;
        this.fields = fields;
        this.expected = expected;
    }

    /** Jackson's limits on depth and numbers apply. The limit on a body's size bounds its strings. */
    public static JsonMapper mapper(long maxTokens) {
        return new JsonMapper(JsonFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES) // a body may have a million names
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNameLength(MAX_NAME_BYTES)
                        .maxTokenCount(maxTokens)
                        .build())
                .errorReportConfiguration(ErrorReportConfiguration.builder()
                        .maxErrorTokenLength(0) // a word that has lost its quotes may be a secret
                        .build())
                .build());
    }

    public static JsonObject parse(byte[] body) {
        return parse(body, "");
    }

    /** Reads an object with no other fields than these texts. Each error message shows that object. */
    public static JsonObject parseTexts(byte[] body, String... names) {
        JsonObject json = parse(body, "; expected {\"" + String.join("\":\"…\",\"", names) + "\":\"…\"}");
        for (Map.Entry<String, JsonNode> field : json.fields.properties()) {
            if (!Arrays.asList(names).contains(field.getKey())) {
                throw json.wrong(shown(field.getKey()), "is not known here");
            }
        }
        return json;
    }

    private static JsonObject parse(byte[] body, String expected) {
        return read(body, TREES, expected, json -> new JsonObject("", json.readValueAsTree(), expected));
    }

    /** Wraps an item of a list that is read as a stream. */
    static JsonObject item(String list, int index, JsonNode fields) {
        return new JsonObject(list + "[" + index + "]", fields, "");
    }

    /** Reads the one object of a body, and reports what is not JSON as a 400. */
    static <T> T read(byte[] body, JsonMapper mapper, String expected, Reader<T> reader) {
        try (JsonParser json = mapper.createParser(new ByteArrayInputStream(body))) {
            if (json.getInputSource() instanceof InputStreamReader utf16) { // it would replace half a surrogate pair
                Charset.forName(utf16.getEncoding()).newDecoder().decode(ByteBuffer.wrap(body));
            }
            json.enable(JsonParser.Feature.INCLUDE_SOURCE_IN_LOCATION); // of a stream, that is only its class
            return readOne(json, expected, reader);
        } catch (IOException e) {
            throw malformed("the body is not valid Unicode; send it in UTF-8" + expected);
        }
    }

    private static <T> T readOne(JsonParser json, String expected, Reader<T> reader) throws IOException {
        String mistake;
        try {
            T value = json.nextToken() == JsonToken.START_OBJECT ? reader.read(json) : null;
            if (value != null && json.nextToken() == null) {
                return value;
            }
            mistake = "the body must be one JSON object";
        } catch (JsonProcessingException e) {
            JsonLocation at = Objects.requireNonNullElse(e.getLocation(), json.currentLocation());
            mistake = "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": "
                    + ErrorResponses.excerpt(e.getOriginalMessage(), MAX_MESSAGE_SHOWN);
        }
        throw malformed(mistake + expected);
    }

    static String shown(String name) {
        return ErrorResponses.excerpt(name, MAX_NAME_SHOWN);
    }

    static ProblemException malformed(String detail) {
        return ErrorResponses.badRequest("invalid_json", detail);
    }

    /** Creates the error for a field, with its path, for example {@code then[2].value}. */
    public ProblemException wrong(String name, String what) {
        String at = path.isEmpty() ? name : name.isEmpty() ? path : path + "." + name;
        return malformed(at + " " + what + expected);
    }

    /** @throws ProblemException when there is a field other than these and their base64 forms */
    public void requireOnly(Set<String> names) {
        for (Iterator<String> present = fields.fieldNames(); present.hasNext(); ) {
            String name = present.next();
            if (!names.contains(BY_BASE64_NAME.getOrDefault(name, name))) {
                Set<String> known = new TreeSet<>(names);
                names.stream()
                        .map(plain -> plain + "_base64")
                        .filter(BY_BASE64_NAME::containsKey)
                        .forEach(known::add);
                throw wrong(shown(name), "is not known here; known are " + String.join(", ", known));
            }
        }
    }

    public boolean has(String name) {
        return fields.has(name);
    }

    /** The objects of a list; empty when the list is missing. */
    List<JsonObject> objects(String name) {
        List<JsonObject> objects = new ArrayList<>();
        JsonNode list = fields.path(name);
        if (!list.isMissingNode() && !list.isArray()) {
            throw wrong(name, "must be a list of objects");
        }
        for (JsonNode item : list) {
            String at = name + "[" + objects.size() + "]";
            if (!item.isObject()) {
                throw wrong(at, "must be an object");
            }
            objects.add(new JsonObject(at, item, expected));
        }
        return objects;
    }

    @Nullable JsonObject object(String name) {
        JsonNode object = fields.get(name);
        return object != null && object.isObject()
                ? new JsonObject(path.isEmpty() ? name : path + "." + name, object, expected)
                : null;
    }

    public @Nullable String text(String name) {
        JsonNode text = fields.get(name);
        if (text == null) {
            return null;
        } else if (!text.isTextual()) {
            throw wrong(name, "must be text in double quotes");
        }
        try {
            var _ = Utf8.encodedLength(text.textValue()); // throws where getBytes would write a question mark
            return text.textValue();
        } catch (IllegalArgumentException e) {
            throw wrong(name, "holds half of a surrogate pair, which is no character");
        }
    }

    public List<String> requiredTexts(String name) {
        JsonNode list = fields.path(name);
        List<String> texts = new ArrayList<>();
        list.forEach(item -> texts.add(item.textValue()));
        if (!list.isArray() || texts.contains(null)) {
            throw wrong(name, list.isMissingNode() ? "is missing" : "must be a list of texts");
        }
        return texts;
    }

    public String requiredText(String name) {
        return required(name, text(name));
    }

    /** The text {@code name} in UTF-8, or the decoded {@code name_base64}; null when both are missing. */
    byte @Nullable [] bytes(String name) {
        String text = text(name);
        String encoded = text(name + "_base64");
        if (text != null && encoded != null) {
            throw wrong(name, "and " + name + "_base64 do not go together");
        } else if (encoded != null) {
            try {
                return Base64.getDecoder().decode(encoded);
            } catch (IllegalArgumentException e) {
                throw wrong(name + "_base64", "is not base64");
            }
        }
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    public byte[] requiredBytes(String name) {
        return required(name, bytes(name));
    }

    private <T> T required(String name, @Nullable T value) {
        if (value == null) {
            throw wrong(name, "is missing");
        }
        return value;
    }

    /** @return the number, or {@code absent} when it is missing */
    long number(String name, long min, long max, long absent) {
        JsonNode number = fields.get(name);
        if (number == null) {
            return absent;
        }
        boolean fits = number.canConvertToExactIntegral() // 7.0 too, which some languages write for 7
                && number.canConvertToLong()
                && number.longValue() >= min
                && number.longValue() <= max;
        if (!fits) {
            throw wrong(name, "must be a whole number from " + min + " to " + max);
        }
        return number.longValue();
    }

    public boolean flag(String name) {
        JsonNode flag = fields.get(name);
        if (flag != null && !flag.isBoolean()) {
            throw wrong(name, "must be true or false");
        }
        return flag != null && flag.booleanValue();
    }
}
