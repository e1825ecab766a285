package io.trivet.server.auth;

import java.net.InetAddress;

/**
 * The sender of a request.
 *
 * @param token the id of the token that came with it; empty without one, and where tokens are off
 * @param name of that token
 * @param address where the connection comes from
 */
public record Caller(String token, String name, InetAddress address) {

    /** A caller that has presented no token. */
    public static Caller unknown(InetAddress address) {
        return new Caller("", "", address);
    }
}
