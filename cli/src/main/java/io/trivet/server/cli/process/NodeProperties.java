package io.trivet.server.cli.process;

import java.security.Security;

/** The JVM properties of a node's process. */
public final class NodeProperties {
    private static final String TTL = "networkaddress.cache.ttl";

    private NodeProperties() {}

    /** Must be called before a name is resolved or TLS is used. */
    public static void set() {
        // A restarted container has another address, and the JVM would cache the old one for 30 s. An operator's
        // setting is kept.
        if (Security.getProperty(TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(TTL, "1");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
        }
        // No client needs TLS renegotiation, and the server is built only for the first handshake.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }
}
