package io.trivet.server.auth;

import io.trivet.statemachine.accounts.Permissions;
import java.net.InetAddress;

/** For tests of other packages. */
public final class Authorizations {
    /** Of a client that may do everything. */
    public static final Authorization ALL =
            Authorization.of(Caller.unknown(InetAddress.getLoopbackAddress()), Permissions.ALL, null, () -> true);

    private Authorizations() {}
}
