package io.trivet.server.http;

import io.trivet.server.auth.Authenticator;
import io.trivet.server.auth.Authorization;
import io.trivet.server.auth.Caller;
import io.trivet.server.auth.Credentials;
import io.trivet.server.auth.RateLimit;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.failure.Failure;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.connection.ClientConnection;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.PercentEncoding;
import io.trivet.server.http.message.ProblemException;
import io.trivet.server.service.ClusterService;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import io.undertow.util.HeaderValues;
import io.undertow.util.Headers;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the sender of a request, and decides whether it may use the route: by its token, its {@code Host} and
 * its rate. Thread-safe; no method blocks.
 */
final class AccessGuard {
    private static final AttachmentKey<Caller> CALLER = AttachmentKey.create(Caller.class);
    private static final AttachmentKey<Credentials> CREDENTIALS = AttachmentKey.create(Credentials.class);

    private final Limits limits;
    private final Authenticator authenticator;
    private final HostPolicy hosts;
    private final RateLimit rate;
    private volatile @Nullable ClusterService cluster;

    AccessGuard(Scheduler scheduler, NodeConfig config, Authenticator authenticator) {
        this.limits = config.limits();
        this.authenticator = authenticator;
        this.hosts = new HostPolicy(config, this::members);
        this.rate = new RateLimit(scheduler, limits.rate());
    }

    private List<NodeConfig.Member> members() {
        ClusterService node = cluster;
        return node == null ? List.of() : node.members();
    }

    /** From now on, requests that need the store are refused until it has the cluster's data. */
    void awaitDataOf(ClusterService node) {
        cluster = node;
    }

    /** Gives a new request its {@link #caller}, which is unknown until it is authenticated. */
    static void begin(HttpServerExchange exchange) {
        exchange.putAttachment(
                CALLER, Caller.unknown(exchange.getSourceAddress().getAddress()));
    }

    static Caller caller(HttpServerExchange exchange) {
        return exchange.getAttachment(CALLER);
    }

    /** Fails if the sender may not use the route. Usually completes at once. */
    CompletableFuture<Authorization> authorize(HttpServerExchange exchange, Route route, String path) {
        return admit(exchange, route, path)
                .thenApply(caller -> {
                    checkHost(exchange, route, path, caller);
                    countForRate(exchange, path, true);
                    return allowed(route, path, caller);
                })
                .exceptionallyCompose(refusal -> ErrorResponses.is(Failure.Forbidden.class, refusal)
                        ? reconsider(exchange, route, path, refusal)
                        : CompletableFuture.failedFuture(refusal));
    }

    /**
     * Checks {@code Host} if tokens are off. That is known only once the client is admitted: a node that starts cannot
     * tell. Probes and metrics have no data, and load balancers call them by any name.
     */
    private void checkHost(HttpServerExchange exchange, Route route, String path, Authorization caller) {
        boolean isOpen = route.rule() == Rule.OPEN
                ? !authenticator.isOn()
                : caller.caller().token().isEmpty();
        if (isOpen && !Routes.isForMonitoring(path)) {
            hosts.check(exchange);
        }
    }

    /**
     * Refuses requests over {@code limits.rate}. Each token has its own rate, so a request with a token is counted once
     * it is authenticated.
     *
     * @throws ProblemException 429
     */
    void countForRate(HttpServerExchange exchange, String path, boolean isKnown) {
        boolean hasToken = authenticator.isOn() && credentials(exchange).authorization() != null;
        if (hasToken == isKnown && !Routes.isForMonitoring(path) && !rate.admits(caller(exchange))) {
            throw ErrorResponses.rateExceeded(limits.rate());
        }
    }

    /**
     * Authenticates the client, after waiting for the cluster's data if the request needs the store. A store that has
     * never had that data knows neither the records nor the tokens.
     */
    private CompletableFuture<Authorization> admit(HttpServerExchange exchange, Route route, String path) {
        boolean latest = route.rule() == Rule.OPERATE || route.rule() == Rule.ADMIN;
        ClusterService node = cluster;
        return node == null || node.hasData() || !needsStore(exchange, route, path)
                ? identify(exchange, route, latest)
                : node.awaitData(exchange.getIoThread())
                        .thenComposeAsync(arrived -> identify(exchange, route, latest), exchange.getIoThread());
    }

    private boolean needsStore(HttpServerExchange exchange, Route route, String path) {
        return Routes.isDataPath(path)
                || switch (route.rule()) {
                    case OPEN -> false;
                    case ANY_TOKEN, OPERATE_ALONE -> !authenticator.isRoot(credentials(exchange));
                    default -> true;
                };
    }

    /**
     * Authenticates the client. Usually completes at once.
     *
     * @param latest as in {@link Authenticator#authenticate}
     */
    private CompletableFuture<Authorization> identify(HttpServerExchange exchange, Route route, boolean latest) {
        InetAddress address = exchange.getSourceAddress().getAddress();
        if (route.rule() == Rule.OPEN) {
            return CompletableFuture.completedFuture(Authenticator.openCall(address));
        }
        return authenticator
                .authenticate(credentials(exchange), address, latest, exchange.getIoThread())
                .thenApply(caller -> {
                    exchange.putAttachment(CALLER, caller.caller());
                    return caller;
                });
    }

    /**
     * The request's credentials. They are cached, so that every check sees the same ones, even if the connection has
     * closed meanwhile.
     */
    private Credentials credentials(HttpServerExchange exchange) {
        Credentials known = exchange.getAttachment(CREDENTIALS);
        if (known == null) {
            known = new Credentials(
                    authorization(exchange),
                    authenticator.usesCertificates() ? ClientConnection.certificateName(exchange) : null);
            exchange.putAttachment(CREDENTIALS, known);
        }
        return known;
    }

    private static @Nullable String authorization(HttpServerExchange exchange) {
        if (EtcdApi.has(exchange.getRequestURI())) {
            return EtcdApi.credentials(exchange);
        }
        HeaderValues header = exchange.getRequestHeaders().get(Headers.AUTHORIZATION);
        return header == null ? null : String.join(", ", header);
    }

    /** Returns the caller, or throws if it may not use the route. */
    private static Authorization allowed(Route route, String path, Authorization caller) {
        if (!caller.allowsAll()) {
            route.rule().check(caller, PercentEncoding.decodePath(route.rawKey(path)));
        }
        return caller;
    }

    /**
     * Authorizes a request again that was refused and has had no effect: the token may have been changed, and this node
     * may have applied the change only now, or not yet.
     */
    CompletableFuture<Authorization> reconsider(
            HttpServerExchange exchange, Route route, String path, Throwable refusal) {
        if (!ErrorResponses.isRefusal(refusal)) {
            return CompletableFuture.failedFuture(refusal);
        }
        return identify(exchange, route, true)
                .thenApply(caller -> allowed(route, path, caller))
                .exceptionallyCompose(
                        now -> CompletableFuture.failedFuture(ErrorResponses.isRefusal(now) ? now : refusal));
    }
}
