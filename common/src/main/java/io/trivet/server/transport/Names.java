package io.trivet.server.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import org.jspecify.annotations.Nullable;

/** Resolves host names, which may take seconds. */
public final class Names {
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String TTL_OPTION = "sun.net.inetaddr.ttl";
    private static final String SECONDS = "1";

    private Names() {}

    /**
     * Makes the JVM cache resolved names for a second instead of half a minute: a container that was restarted has
     * another address, and a name that did not exist may exist by now. Must be called before the first name is
     * resolved. If the operator has set {@code sun.net.inetaddr.ttl}, or the cache times in the JVM's
     * {@code java.security}, that setting is kept.
     */
    public static void cacheBriefly() {
        if (Security.getProperty(TTL) == null && System.getProperty(TTL_OPTION) == null) {
            Security.setProperty(TTL, SECONDS);
            Security.setProperty(NEGATIVE_TTL, SECONDS);
        }
    }

    /** The address of a host, null when it is unknown. */
    public static @Nullable InetAddress lookUp(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return null;
        }
    }
}
