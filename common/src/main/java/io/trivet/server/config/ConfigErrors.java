package io.trivet.server.config;

import io.trivet.server.config.ConfigException.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Collects errors, so that all of them are reported at once. */
public final class ConfigErrors {
    /** The beginning of a key or certificate. */
    static final String PEM = "-----BEGIN";

    private static final int MAX_SHOWN = 60;

    /** What follows may be a secret: a root token after a mistyped separator, or a key instead of its file. */
    private static final Pattern SECRET = Pattern.compile("(root_token\\W|" + PEM + ").+", Pattern.DOTALL);

    private final List<Problem> found = new ArrayList<>();

    /** @param line from 1, 0 when there is none */
    void add(String path, int line, String sentence) {
        found.add(new Problem(printable(path), line, sentence));
    }

    /** @throws ConfigException when there are any */
    void throwIfAny(String source) throws ConfigException {
        if (!found.isEmpty()) {
            found.sort(Comparator.comparingInt(problem -> problem.line() == 0 ? Integer.MAX_VALUE : problem.line()));
            throw new ConfigException(source, found);
        }
    }

    /** Quotes a user's text, without secrets, shortened and sanitized to fit on one line. */
    static String quoted(String text) {
        return '"' + printable(text) + '"';
    }

    private static String printable(String text) {
        String safe = SECRET.matcher(text).replaceFirst("$1...");
        String shown = safe.length() > MAX_SHOWN ? safe.substring(0, MAX_SHOWN) + "..." : safe;
        return shown.replaceAll("\\p{Cntrl}", "?");
    }
}
