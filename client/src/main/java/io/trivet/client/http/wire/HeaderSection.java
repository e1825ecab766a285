package io.trivet.client.http.wire;

import java.net.ProtocolException;
import java.net.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The fields of one response, collected line by line (RFC 9112, 5). Not thread-safe. */
final class HeaderSection {
    /** White space before the colon is invalid, and is dropped as a proxy would drop it. */
    private static final Pattern NAME = Pattern.compile("([-!#$%&'*+.^_`|~0-9A-Za-z]++)[ \t]*+:");

    private final Map<String, List<StringBuilder>> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private @Nullable StringBuilder lastValue;

    /** @param line not empty, and without its line break */
    void add(String line) throws ProtocolException {
        Matcher name = NAME.matcher(line);
        if (name.lookingAt()) {
            lastValue = new StringBuilder(clean(line.substring(name.end())));
            fields.computeIfAbsent(name.group(1), same -> new ArrayList<>()).add(lastValue);
        } else if (lastValue != null && (line.startsWith(" ") || line.startsWith("\t"))) { // a folded line (5.2)
            lastValue.append(' ').append(clean(line));
        } else {
            throw new ProtocolException("a header of the response has no name");
        }
    }

    /** A bare CR or a NUL becomes a space (RFC 9110, 5.5). */
    private static String clean(String value) {
        return value.replace('\r', ' ').replace('\0', ' ').trim();
    }

    boolean has(String name) {
        return fields.containsKey(name);
    }

    /** Returns the elements of a comma-separated field in lower case, without the empty ones (RFC 9110, 5.6.1). */
    List<String> elements(String name) {
        List<String> elements = new ArrayList<>();
        for (StringBuilder value : fields.getOrDefault(name, List.of())) {
            for (String element : value.toString().split(",", -1)) {
                if (!element.isBlank()) {
                    elements.add(element.trim().toLowerCase(Locale.ROOT));
                }
            }
        }
        return elements;
    }

    HttpHeaders toHeaders() {
        Map<String, List<String>> texts = new TreeMap<>();
        fields.forEach((name, values) ->
                texts.put(name, values.stream().map(String::valueOf).toList()));
        return HttpHeaders.of(texts, (name, value) -> true);
    }
}
