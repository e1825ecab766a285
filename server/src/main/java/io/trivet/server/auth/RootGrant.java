package io.trivet.server.auth;

import io.trivet.server.auth.Authorization.Grant;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.command.TokenVersion;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A root token of the configuration, which a client has presented. Thread-safe.
 *
 * <p>Its writes carry no token while the cluster's level is low, as it is in a new cluster. Replicas refuse such a write once the cluster
 * requires tokens. So the version is looked up for each write, and a refused request waits until this node knows the level.
 */
final class RootGrant implements Grant {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final RootTokens roots;
    private final byte[] hash;
    private final @Nullable TokenService tokens;

    /** @param tokens null while the node starts */
    RootGrant(RootTokens roots, byte[] hash, @Nullable TokenService tokens) {
        this.roots = roots;
        this.hash = hash;
        this.tokens = tokens;
    }

    /** Never fails: the token is valid without a quorum. The parameters are those of {@link Authenticator#authenticate}. */
    CompletableFuture<Authorization> authorization(InetAddress address, boolean latest, Executor thread) {
        String root = TokenVersion.ROOT.id();
        Authorization authorization = new Authorization(new Caller(root, root, address), Permissions.ALL, this);
        return latest && tokens != null && version() == null
                ? tokens.latest(TIMEOUT, thread).handle((all, failure) -> authorization)
                : CompletableFuture.completedFuture(authorization);
    }

    @Override
    public @Nullable TokenVersion version() {
        return tokens == null ? null : tokens.root();
    }

    @Override
    public boolean isCurrent() {
        return roots.contain(hash);
    }
}
