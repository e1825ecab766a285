package io.trivet.server.http.message;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a query. Strict: an unknown or duplicate parameter is an error. A misspelt one must not silently
 * change what a read guarantees.
 */
public final class Parameters {
    /** The suffix that marks a parameter as repeatable in the list of those that a call accepts. */
    public static final String REPEATED = "...";

    private final Map<String, List<byte[]>> values;

    private Parameters(Map<String, List<byte[]>> values) {
        this.values = values;
    }

    /**
     * @param query what follows the question mark, still encoded
     * @param known the names that this call accepts
     */
    public static Parameters parse(String query, Set<String> known) {
        Parameters parameters = parse(query);
        parameters.values.forEach((name, all) -> {
            boolean isRepeated = known.contains(name + REPEATED);
            if (!isRepeated && !known.contains(name)) {
                throw ErrorResponses.badRequest("unknown_parameter", "the parameter '" + name + "' is not known here");
            } else if (all.size() > 1 && !isRepeated) {
                throw ErrorResponses.badRequest("duplicate_parameter", "the parameter " + name + " is given twice");
            }
        });
        return parameters;
    }

    /** Parses all parameters of a query, whatever the call accepts. */
    static Parameters parse(String query) {
        Map<String, List<byte[]>> values = new LinkedHashMap<>();
        for (String pair : query.isEmpty() ? new String[0] : query.split("&", -1)) {
            int equals = pair.indexOf('=');
            String name = text(PercentEncoding.decodeQuery(equals < 0 ? pair : pair.substring(0, equals)), "name");
            byte[] value = PercentEncoding.decodeQuery(equals < 0 ? "" : pair.substring(equals + 1));
            values.computeIfAbsent(name, first -> new ArrayList<>()).add(value);
        }
        return new Parameters(values.isEmpty() ? Map.of() : values);
    }

    public byte @Nullable [] bytes(String name) {
        List<byte[]> all = all(name);
        return all.isEmpty() ? null : all.get(0);
    }

    /** The values of a parameter that may be given several times. */
    public List<byte[]> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    public @Nullable String text(String name) {
        byte[] value = bytes(name);
        return value == null ? null : text(value, "value of " + name);
    }

    /** @param absent the default when the parameter is missing */
    public long number(String name, long min, long max, long absent) {
        String text = text(name);
        if (text == null) {
            return absent;
        } else if (!text.matches("0|[1-9][0-9]{0,17}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw ErrorResponses.badRequest(
                    "invalid_parameter",
                    name + " must be a whole number from " + min + (max == Long.MAX_VALUE ? "" : " to " + max)
                            + ", but is '" + text + "'");
        }
        return Long.parseLong(text);
    }

    private static String text(byte[] bytes, String what) {
        String text = Json.text(bytes);
        if (text == null) {
            throw ErrorResponses.badRequest("invalid_parameter", "the " + what + " is not UTF-8");
        }
        return text;
    }
}
