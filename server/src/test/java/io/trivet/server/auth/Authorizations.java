package io.trivet.server.auth;

import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.command.Permission;
import java.net.InetAddress;
import java.util.List;
import java.util.function.BooleanSupplier;

/** For tests of other packages. */
public final class Authorizations {
    /** Of a client that may do everything. */
    public static final Authorization ALL =
            new Authorization(Caller.unknown(InetAddress.getLoopbackAddress()), Permissions.ALL, () -> true);

    private Authorizations() {}

    /** Returns the authorization of the token {@code t}. */
    public static Authorization of(BooleanSupplier isCurrent, Permission... allow) {
        Caller caller = new Caller("t", "", InetAddress.getLoopbackAddress());
        return new Authorization(caller, new Permissions(List.of(allow), false), isCurrent::getAsBoolean);
    }

    /** Returns an authorization that is current as far as the node knows, which no leader has confirmed. */
    public static Authorization unconfirmed() {
        return new Authorization(ALL.caller(), Permissions.ALL, new Authorization.Grant() {
            @Override
            public boolean isCurrent() {
                return true;
            }

            @Override
            public boolean isConfirmed() {
                return false;
            }
        });
    }
}
