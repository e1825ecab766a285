package io.trivet.server.auth;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.service.TokenService;
import io.trivet.statemachine.accounts.Accounts;
import io.trivet.statemachine.accounts.Permissions;
import io.trivet.statemachine.accounts.Token;
import io.trivet.statemachine.command.AccountChange;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the client of a request by the token in {@code Authorization}. Tokens are on if the node's configuration
 * has a root token, or if they were turned on in the cluster. Thread-safe; no method blocks. Futures fail with
 * {@link FailureException}.
 */
public final class Authenticator implements AutoCloseable {
    private static final Pattern BEARER = Pattern.compile("Bearer +(\\S+) *", Pattern.CASE_INSENSITIVE);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Scheduler scheduler;
    private final boolean isConfigured;
    private final boolean usesCertificates;
    private final RootTokens roots;
    private final Passwords passwords;
    private final WrongTokens wrong;
    private final ExpiringTokens expiring;
    private volatile @Nullable TokenService tokens;
    private volatile @Nullable OpenAccess open;

    public Authenticator(Scheduler scheduler, NodeConfig.Auth config) {
        this.scheduler = scheduler;
        isConfigured = config.isOn();
        usesCertificates = config.clientCertificates();
        roots = new RootTokens(scheduler, config);
        passwords = new Passwords(scheduler);
        wrong = new WrongTokens(scheduler);
        expiring = new ExpiringTokens(scheduler);
    }

    /** Adds the meters of the tokens that expire while clients use them. */
    public void addMeters(Metrics metrics) {
        expiring.addMeters(metrics);
    }

    /** Starts accepting the cluster's tokens, in addition to those of the configuration. */
    public void use(TokenService service) {
        open = new OpenAccess(service, isConfigured);
        tokens = service;
        expiring.start(service);
    }

    /** Whether the configuration of this node turns tokens on, whatever the cluster says. */
    public boolean isConfigured() {
        return isConfigured;
    }

    /** Whether a client without a token can be identified by its certificate. */
    public boolean usesCertificates() {
        return usesCertificates;
    }

    /** Whether clients need tokens, as far as this node knows. */
    public boolean isOn() {
        TokenService service = tokens;
        return isConfigured || (service != null && service.known().isOn());
    }

    /**
     * Whether clients need tokens, as confirmed by the cluster. Without a confirmation only true is safe, so the future
     * fails rather than complete with false.
     */
    public CompletableFuture<Boolean> isOnNow(Executor thread) {
        TokenService service = tokens;
        if (isConfigured) {
            return CompletableFuture.completedFuture(true);
        } else if (service == null) {
            return CompletableFuture.failedFuture(starting());
        }
        return service.latest(TIMEOUT, thread).handle((all, failure) -> {
            if (failure == null || isOn()) {
                return isOn();
            }
            throw FailureException.unavailable(
                    Objects.requireNonNullElse(Failure.causeOf(failure), Cause.NO_LEADER),
                    "this node cannot tell whether authentication is on: "
                            + Threads.unwrap(failure).getMessage());
        });
    }

    /** Whether a client has a root token of the configuration, which is known without the store. */
    public boolean isRoot(Credentials credentials) {
        String secret = bearerSecret(credentials.authorization());
        return secret != null && roots.contain(Secrets.hash(secret));
    }

    /** Returns the secret in an {@code Authorization} header, or null if it has none. */
    private static @Nullable String bearerSecret(@Nullable String header) {
        Matcher bearer = BEARER.matcher(Objects.requireNonNullElse(header, ""));
        return bearer.matches() ? bearer.group(1) : null;
    }

    public Passwords passwords() {
        return passwords;
    }

    /** The authorization of a call that is open to all. */
    public static Authorization openCall(InetAddress address) {
        return new Authorization(Caller.unknown(address), Permissions.NONE, () -> true);
    }

    private Authorization withoutTokens(InetAddress address) {
        return Objects.requireNonNull(open).authorization(address);
    }

    /**
     * Identifies the client of a request.
     *
     * @param latest whether the cluster must confirm that the token is as this node knows it, or that none is needed
     * @param thread runs what has to wait for the cluster
     */
    public CompletableFuture<Authorization> authenticate(
            Credentials credentials, InetAddress address, boolean latest, Executor thread) {
        if (isOn()) {
            return known(credentials, address, latest, thread);
        } else if (tokens == null) {
            return CompletableFuture.failedFuture(starting());
        } else if (!latest) {
            return CompletableFuture.completedFuture(withoutTokens(address));
        }
        return isOnNow(thread)
                .thenCompose(isOn -> isOn
                        ? known(credentials, address, true, thread)
                        : CompletableFuture.completedFuture(withoutTokens(address)));
    }

    private CompletableFuture<Authorization> known(
            Credentials credentials, InetAddress address, boolean latest, Executor thread) {
        String name = credentials.certificate();
        return credentials.authorization() == null && name != null
                ? byCertificate(name, address, latest, thread)
                : byToken(credentials.authorization(), address, latest, thread);
    }

    /**
     * Authenticates by a certificate's name. The node verified the certificate in the handshake, so the name is as good
     * as a token.
     */
    private CompletableFuture<Authorization> byCertificate(
            String name, InetAddress address, boolean latest, Executor thread) {
        TokenService service = tokens;
        if (service == null) {
            return CompletableFuture.failedFuture(starting());
        }
        Token known = service.known().named(name);
        if (known != null && !latest && TokenGrant.isValid(service, expiring, service.known(), known)) {
            return CompletableFuture.completedFuture(authorization(service, service.known(), known, address));
        }
        return service.latest(TIMEOUT, thread).thenApply(all -> {
            Token token = all.named(name);
            if (!isOn()) {
                return withoutTokens(address);
            } else if (token == null || !TokenGrant.isValid(service, expiring, all, token)) {
                throw new FailureException(
                        new Failure.Forbidden("without a token the client's certificate counts, but no user"
                                + " and no single token has its name " + KeyText.quoted(name)));
            }
            return authorization(service, all, token, address);
        });
    }

    private CompletableFuture<Authorization> byToken(
            @Nullable String header, InetAddress address, boolean latest, Executor thread) {
        String secret = bearerSecret(header);
        if (secret == null) {
            return withoutToken(address, thread);
        }
        byte[] hash = Secrets.hash(secret);
        TokenService service = tokens;
        if (roots.contain(hash)) {
            return CompletableFuture.completedFuture(new RootGrant(roots, hash).authorization(address));
        }
        String id = Secrets.id(secret);
        if (id == null) {
            return refused(address);
        } else if (service == null) {
            return CompletableFuture.failedFuture(starting());
        }
        Accounts known = service.known();
        Token token = known.tokens().get(id);
        if (token != null && !awaitsFirstUse(token) && !latest) {
            return decided(service, known, id, hash, address);
        }
        return service.latest(TIMEOUT, thread).thenCompose(all -> decided(service, all, id, hash, address));
    }

    /** Refuses the request, unless tokens were turned off and this node has not applied that yet. */
    private CompletableFuture<Authorization> withoutToken(InetAddress address, Executor thread) {
        return isOnNow(thread).thenApply(isOn -> {
            if (isOn) {
                throw unauthenticated(
                        "a token is needed, as Authorization: Bearer …; the command trivet takes it from --token-file"
                                + rootTokenHint());
            }
            return withoutTokens(address);
        });
    }

    private CompletableFuture<Authorization> decided(
            TokenService service, Accounts all, String id, byte[] hash, InetAddress address) {
        Token token = all.tokens().get(id);
        if (token == null
                || !MessageDigest.isEqual(token.hash(), hash)
                || !TokenGrant.isValid(service, expiring, all, token)) {
            return refused(address);
        }
        return CompletableFuture.completedFuture(authorization(service, all, token, address));
    }

    private Authorization authorization(TokenService service, Accounts all, Token token, InetAddress address) {
        return new TokenGrant(service, expiring, Objects.requireNonNull(open), all, token).authorization(address);
    }

    /**
     * Logs a client in.
     *
     * @param name of a user or a token
     * @param password the password of the user, or the secret of the token
     * @return the secret that the client must send with its requests
     */
    public CompletableFuture<String> login(String name, String password, InetAddress address, Executor thread) {
        if (Secrets.id(password) != null || roots.contain(Secrets.hash(password))) {
            return byToken("Bearer " + password, address, false, thread).thenApply(authorization -> {
                if (!authorization.caller().name().equals(name)) {
                    throw unauthenticated("the token has another name");
                }
                return password;
            });
        }
        TokenService service = tokens;
        if (service == null) {
            return CompletableFuture.failedFuture(starting());
        }
        Token known = user(service.known(), name);
        return passwords
                .secret(name, known, password, address)
                .thenComposeAsync(
                        secret -> secret != null
                                ? loggedIn(Objects.requireNonNull(known), secret, thread)
                                : service.latest(TIMEOUT, thread)
                                        .thenCompose(
                                                all -> retryLogin(known, user(all, name), password, address, thread)),
                        thread);
    }

    private static @Nullable Token user(Accounts all, String name) {
        return all.usersEnabled() ? all.user(name) : null;
    }

    /** Retries a login with the latest accounts, as this node may not have known the user, or its new password. */
    private CompletableFuture<String> retryLogin(
            @Nullable Token known, @Nullable Token now, String password, InetAddress address, Executor thread) {
        if (now == null || (known != null && MessageDigest.isEqual(known.hash(), now.hash()))) {
            return refused(address);
        }
        return passwords
                .secret(now.name(), now, password, address)
                .thenComposeAsync(secret -> secret == null ? refused(address) : loggedIn(now, secret, thread), thread);
    }

    /**
     * Completes a login. The first login of a user imported from etcd stores the hash of its secret. Concurrent logins
     * derive the same secret.
     */
    private CompletableFuture<String> loggedIn(Token user, String secret, Executor thread) {
        if (!awaitsFirstUse(user)) {
            return CompletableFuture.completedFuture(secret);
        }
        TokenService service = Objects.requireNonNull(tokens);
        return service.latest(TIMEOUT, thread).thenCompose(all -> {
            Token now = all.tokens().get(user.id());
            if (now == null || !Arrays.equals(now.hash(), user.hash())) {
                return CompletableFuture.completedFuture(secret);
            }
            AccountChange change = Passwords.withSecret(now, Objects.requireNonNull(now.login()), secret);
            return service.tryChange(all, change, TIMEOUT, thread).thenCompose(tried -> loggedIn(user, secret, thread));
        });
    }

    private static boolean awaitsFirstUse(Token token) {
        return token.login() != null && token.login().awaitsFirstUse();
    }

    private static FailureException starting() {
        return FailureException.unavailable(Cause.STARTING, "this node does not know the tokens yet");
    }

    private static FailureException unauthenticated(String detail) {
        return new FailureException(new Failure.Unauthenticated(detail));
    }

    /** Names the way in, if this node has no root token although the cluster relies on one. */
    private String rootTokenHint() {
        TokenService service = tokens;
        return !isConfigured && service != null && service.known().needsRootToken()
                ? ". This node has no root token: set auth.root_token_file in its configuration"
                : "";
    }

    private <T> CompletableFuture<T> refused(InetAddress address) {
        FailureException why =
                unauthenticated("the token is not known; it may have expired, or was revoked" + rootTokenHint());
        long delay = wrong.delayNanos(address);
        return delay == 0
                ? CompletableFuture.failedFuture(why)
                : Deadline.after(Duration.ofNanos(delay), scheduler).bound(new CompletableFuture<>(), () -> why);
    }

    @Override
    public void close() {
        roots.close();
        passwords.close();
        expiring.close();
    }
}
