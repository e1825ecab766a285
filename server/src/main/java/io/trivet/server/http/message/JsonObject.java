package io.trivet.server.http.message;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object in a body, with its path in that body, which every error message names. Every accessor may throw a 400.
 */
public final class JsonObject {
    /** The time to convert a number grows with the square of its length. */
    private static final int MAX_DIGITS = 1000;

    private static final JsonMapper MAPPER = JsonMapper.builder(JsonReader.parsers(MAX_DIGITS))
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** The fields that hold bytes, keyed by the name of their base64 form. */
    private static final Map<String, String> BY_BASE64_NAME = Stream.of("key", "value", "prefix", "start", "end")
            .collect(Collectors.toUnmodifiableMap(name -> name + "_base64", name -> name));

    private final String path;
    private final JsonNode fields;

    private JsonObject(String path, JsonNode fields) {
        this.path = path;
        this.fields = fields;
    }

    public static JsonObject parse(byte[] body) {
        JsonNode fields = JsonReader.read(body, MAPPER.getFactory(), MAPPER::readTree, JsonObject::malformed);
        return new JsonObject("", fields);
    }

    private static ProblemException malformed(String detail) {
        return ErrorResponses.badRequest("invalid_json", detail);
    }

    /** Creates the error for a field, with its path, for example {@code then[2].value}. */
    public ProblemException wrong(String name, String what) {
        String at = path.isEmpty() ? name : name.isEmpty() ? path : path + "." + name;
        return malformed(at + " " + what);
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
                throw wrong(JsonMistakes.excerpt(name), "is not known here; known are " + String.join(", ", known));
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
            objects.add(new JsonObject(at, item));
        }
        return objects;
    }

    @Nullable JsonObject object(String name) {
        JsonNode object = fields.get(name);
        return object != null && object.isObject()
                ? new JsonObject(path.isEmpty() ? name : path + "." + name, object)
                : null;
    }

    public @Nullable String text(String name) {
        JsonNode text = fields.get(name);
        if (text == null) {
            return null;
        } else if (!text.isTextual()) {
            throw wrong(name, "must be text in double quotes");
        }
        return text.textValue();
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
        return text == null ? null : JsonReader.utf8(text, what -> wrong(name, what));
    }

    byte[] requiredBytes(String name) {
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
