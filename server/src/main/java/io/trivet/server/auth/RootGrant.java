package io.trivet.server.auth;

import io.trivet.server.auth.Authorization.Grant;
import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.command.TokenVersion;
import java.net.InetAddress;

/** A root token of the configuration, which a client has presented. It is valid without a quorum. Thread-safe. */
record RootGrant(RootTokens roots, byte[] hash) implements Grant {

    Authorization authorization(InetAddress address) {
        String root = TokenVersion.ROOT.id();
        return new Authorization(new Caller(root, root, address), Permissions.ALL, this);
    }

    @Override
    public TokenVersion version() {
        return TokenVersion.ROOT;
    }

    @Override
    public boolean isCurrent() {
        return roots.contain(hash);
    }
}
