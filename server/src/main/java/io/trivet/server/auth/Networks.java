package io.trivet.server.auth;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/** Groups addresses by client. Stateless. */
final class Networks {
    private Networks() {}

    /** A key that is equal for the addresses of one client: an IPv4 address, or the first 64 bits of an IPv6 address. */
    static Object of(InetAddress address) {
        return address instanceof Inet6Address
                ? ByteBuffer.wrap(address.getAddress()).getLong()
                : address;
    }
}
