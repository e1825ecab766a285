package io.trivet.server.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Resolves host names, which may take seconds. */
public final class HostResolver {

    private HostResolver() {}

    /** The address of a host, null when it is unknown. */
    public static @Nullable InetAddress lookUp(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return null;
        }
    }
}
