package io.trivet.server.text;

import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address of a node, as people write it. */
public final class NodeUrl {
    private static final Pattern FORM = Pattern.compile(
            "(?:(https?)://)?(\\[[0-9a-f]*:[0-9a-f:.]+(?:%[\\w.-]+)?]|[\\w.-]+)(?::([0-9]{1,5}))?(?:/.*)?",
            Pattern.CASE_INSENSITIVE);
    private static final int MAX_PORT = 65_535;

    private NodeUrl() {}

    /**
     * Parses {@code host:port} or a URL; anything after the port is ignored.
     *
     * @throws IllegalArgumentException when it is neither
     */
    public static URI parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches() || (form.group(1) == null && form.group(3) == null)) {
            throw new IllegalArgumentException("a node is written like node1:8001, 127.0.0.1:8001 or [::1]:8001");
        }
        int port = form.group(3) == null ? -1 : Integer.parseInt(form.group(3));
        if (port == 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("a port is 1 to " + MAX_PORT);
        }
        String scheme = "https".equalsIgnoreCase(form.group(1)) ? "https://" : "http://";
        return URI.create(scheme + form.group(2) + (port < 0 ? "" : ":" + port));
    }

    /** The text for a message, without a login or a query, which may be an attempt to pass a secret. */
    public static String shown(String text) {
        return text.replaceFirst("(?s)^(\\w+://)?.*@", "$1***@").replaceFirst("(?s)([?#]).*", "$1***");
    }
}
