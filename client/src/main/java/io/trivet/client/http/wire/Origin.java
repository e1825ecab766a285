package io.trivet.client.http.wire;

import java.net.URI;

/**
 * The scheme, host and port of a node.
 *
 * @param host a name or an address, without brackets
 */
record Origin(boolean hasTls, String host, int port) {
    /** {@link URI} parses no host with an underscore, such as Docker Compose makes. So the authority is split here. */
    static Origin of(URI node) {
        boolean hasTls = node.getScheme().equals("https");
        String authority = node.getRawAuthority();
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = hasPort ? authority.substring(0, colon) : authority;
        return new Origin(
                hasTls,
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                hasPort ? Integer.parseInt(authority.substring(colon + 1)) : defaultPort(hasTls));
    }

    private static int defaultPort(boolean hasTls) {
        return hasTls ? 443 : 80;
    }

    /**
     * The value of {@code Host}. Proxies compare it as text, so it has the normal form, without a default port (RFC 9110, 4.2.3). The zone
     * of an IPv6 address means something only on this machine.
     */
    String hostHeader() {
        String name = host.contains(":") ? "[" + host.split("%", 2)[0] + "]" : host;
        return port == defaultPort(hasTls) ? name : name + ":" + port;
    }
}
