package io.trivet.server.auth;

import io.trivet.server.auth.Authorization.Grant;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.TokenVersion;
import java.net.InetAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A stored token as it was when a client presented it, and its state since. Thread-safe. */
final class TokenGrant implements Grant {
    private final TokenService tokens;
    private final ExpiringTokens expiring;
    private final OpenAccess open;
    private final Token token;
    private final TokenVersion version;
    private final Permissions permissions;

    /** @param all the accounts, which contain the token */
    TokenGrant(TokenService tokens, ExpiringTokens expiring, OpenAccess open, Accounts all, Token token) {
        this.tokens = tokens;
        this.expiring = expiring;
        this.open = open;
        this.token = token;
        this.version = all.version(token);
        this.permissions = all.permissions(token);
    }

    /**
     * Whether a token that a client uses is valid. Any client can create users while authentication is off, so a user is valid only once
     * an administrator has turned it on.
     */
    static boolean isValid(TokenService tokens, ExpiringTokens expiring, Accounts all, Token token) {
        long remainingMillis = tokens.remainingMillis(token);
        expiring.noteUse(token, remainingMillis);
        return remainingMillis > 0 && (token.login() == null || all.usersEnabled());
    }

    Authorization authorization(InetAddress address) {
        return new Authorization(new Caller(token.id(), token.name(), address), permissions, this);
    }

    /** The newest version of the token that has the same permissions. */
    @Override
    public TokenVersion version() {
        TokenVersion now = tokens.known().successor(token, version, permissions);
        return now == null ? version : now;
    }

    @Override
    public boolean isCurrent() {
        Accounts all = tokens.known();
        return all.successor(token, version, permissions) != null && isValid(tokens, expiring, all, token);
    }

    @Override
    public boolean isConfirmed() {
        return tokens.isConfirmed();
    }

    @Override
    public @Nullable Authorization now(Authorization before) {
        InetAddress address = before.caller().address();
        Accounts all = tokens.known();
        if (open.isOpenBy(all)) {
            return open.authorization(address);
        }
        Token now = all.tokens().get(token.id());
        if (now == null || !Arrays.equals(now.hash(), token.hash()) || !isValid(tokens, expiring, all, now)) {
            return null;
        }
        return all.version(now).equals(version)
                ? before
                : new TokenGrant(tokens, expiring, open, all, now).authorization(address);
    }
}
