package io.trivet.server.config;

import io.trivet.server.config.NodeConfig.Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses addresses without using the network. */
final class Addresses {
    static final int MIN_PORT = 1;
    /** JRaft refuses 65535. */
    static final int MAX_PORT = 65_534;

    /** Without quotes, YAML reads brackets as a list. */
    static final String IPV6_IN_YAML = "write IPv6 in brackets and quotes, like \"[::1]:7001\"";

    private static final Pattern FORM = Pattern.compile("(?:\\[([0-9a-fA-F:.]+)]|([^\\[\\]:]+)):([1-9][0-9]{0,4})");
    private static final Pattern OCTET = Pattern.compile("0|[1-9][0-9]?|1[0-9]{2}|2[0-4][0-9]|25[0-5]");
    private static final Pattern LABEL = Pattern.compile("[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9_])?");
    private static final Pattern DIGITS = Pattern.compile("[0-9]+");
    private static final Pattern UNBRACKETED = Pattern.compile("[0-9a-fA-F]*:[0-9a-fA-F.]*:[0-9a-fA-F:.]+");
    private static final Pattern ZEROS = Pattern.compile("\\b0(?::0)+\\b");
    private static final int MAX_NAME = 253;

    private Addresses() {}

    /** The address, or null when the text is not a valid {@code host:port}. */
    static @Nullable Address parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return null;
        }
        String ipv6 = form.group(1);
        String host = ipv6 == null ? ipv4OrName(form.group(2).toLowerCase(Locale.ROOT)) : canonical(ipv6);
        int port = Integer.parseInt(form.group(3));
        return host != null && port >= MIN_PORT && port <= MAX_PORT ? new Address(host, port) : null;
    }

    /**
     * The canonical form of an IPv6 literal (RFC 5952), or of the IPv4 address that it represents; null when it is
     * invalid.
     */
    private static @Nullable String canonical(String ipv6) {
        InetAddress literal;
        try {
            // Java parses a host in brackets as an IPv6 literal, and never looks it up as a name.
            literal = InetAddress.getByName("[" + ipv6 + "]");
        } catch (UnknownHostException e) {
            return null;
        }
        String groups = literal.getHostAddress();
        MatchResult longest = ZEROS.matcher(groups)
                .results()
                .reduce((one, other) -> other.group().length() > one.group().length() ? other : one)
                .orElse(null);
        if (longest == null || !(literal instanceof Inet6Address)) {
            return groups;
        }
        String before = groups.substring(0, longest.start());
        String after = groups.substring(longest.end());
        return (before.isEmpty() ? ":" : before) + (after.isEmpty() ? ":" : after);
    }

    /** A hint on how to correct an invalid address; empty when there is none. */
    static String advice(String text) {
        if (text.contains("%")) {
            return "a zone, from % on, means something on one machine only, so use an address that needs none";
        }
        return UNBRACKETED.matcher(text).matches() ? IPV6_IN_YAML : "";
    }

    /** If the last label of a name is a number, the name would be read as an IPv4 address (RFC 3696, section 2). */
    private static @Nullable String ipv4OrName(String host) {
        String[] labels = host.split("\\.", -1);
        boolean valid = DIGITS.matcher(labels[labels.length - 1]).matches()
                ? labels.length == 4 && all(labels, OCTET)
                : host.length() <= MAX_NAME && all(labels, LABEL);
        return valid ? host : null;
    }

    private static boolean all(String[] labels, Pattern pattern) {
        return Arrays.stream(labels).allMatch(pattern.asMatchPredicate());
    }
}
