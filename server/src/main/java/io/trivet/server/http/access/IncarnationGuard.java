package io.trivet.server.http.access;

import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.Takeover;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.Endpoint;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.message.Response;
import io.trivet.server.service.StoreAccess;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.HttpString;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * {@code Kv-Incarnation}. Another cluster at the same address may use the same revisions, and so the same ETags and fencing tokens, for
 * other things. So a response names its cluster incarnation, and a request may name the one that its revisions are from. Thread-safe.
 */
public final class IncarnationGuard {
    public static final String HEADER = "Kv-Incarnation";

    private static final HttpString RESPONSE_HEADER = new HttpString(HEADER);

    private final StoreAccess access;
    private final String own;

    /** This incarnation, and those that it has taken over from: a takeover reuses none of their revisions. */
    private final Set<String> continued = new HashSet<>();

    public IncarnationGuard(Services services) {
        Incarnation incarnation = services.cluster().incarnation();
        this.access = services.access();
        this.own = incarnation.id();
        continued.add(own);
        Takeover takeover = incarnation.takeover();
        if (takeover != null) {
            continued.addAll(takeover.predecessors());
        }
    }

    /** Names this node's incarnation in a response. */
    public void label(HttpServerExchange exchange) {
        exchange.getResponseHeaders().put(RESPONSE_HEADER, own);
    }

    /**
     * Calls an endpoint, unless the request names another incarnation. The refusal needs a quorum: this node may itself be a leftover of
     * the former cluster, and its client must then try another.
     */
    public CompletableFuture<Response> call(Endpoint endpoint, Request request) {
        String named = request.singleHeader(HEADER);
        if (named == null || continued.contains(named)) {
            return endpoint.handle(request);
        }
        return access.whenFresh(request.linearizable(), request.executor(), Runnable::run, () -> own)
                .thenApply(confirmed -> {
                    throw new FailureException(new Failure.Compacted(
                            0,
                            "the cluster was restored or replaced, and is the incarnation " + confirmed
                                    + "; the revisions of the one in " + HEADER + " are gone"));
                });
    }
}
