package io.trivet.server.cli.takeover;

import io.trivet.client.http.CallResult;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.cluster.ClusterException;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.cli.options.PollTimeout;
import io.trivet.server.config.ConfigException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Finds the node to ask. All endpoints are tried at the same time, because the first ones are often those of the lost site. */
final class NodeChoice {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * After one node has refused, how long to wait for a status from another. A status takes half a second while
     * members do not respond.
     */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private NodeChoice() {}

    /** The first node that returns its cluster's status, or else one that returns an error. */
    static URI of(Endpoints endpoints) throws ClusterException, ConfigException, InterruptedException {
        List<URI> nodes = endpoints.all();
        if (nodes.size() == 1) {
            return nodes.get(0);
        }
        List<CompletableFuture<CallResult>> asked = nodes.stream()
                .map(node -> endpoints.get(node, "/v1/cluster", TIMEOUT))
                .toList();
        try {
            await(asked, TIMEOUT.plus(GRACE), response -> isStatus(response) || isRefusal(response));
            await(asked, GRACE, NodeChoice::isStatus);
            return first(asked, NodeChoice::isStatus)
                    .or(() -> first(asked, NodeChoice::isRefusal))
                    .or(() -> first(asked, response -> response.status() != 0))
                    .orElseThrow(() -> noResponse(asked));
        } finally {
            asked.forEach(response -> response.cancel(false));
        }
    }

    private static boolean isStatus(CallResult response) {
        return response.status() == 200
                && response.headers().firstValue("Content-Type").orElse("").contains("json");
    }

    private static boolean isRefusal(CallResult response) {
        return !response.code().isEmpty();
    }

    private static void await(List<CompletableFuture<CallResult>> asked, Duration time, Predicate<CallResult> wanted)
            throws InterruptedException {
        PollTimeout timeout = new PollTimeout(time);
        while (first(asked, wanted).isEmpty() && !asked.stream().allMatch(CompletableFuture::isDone)) {
            if (!timeout.pause()) {
                return;
            }
        }
    }

    private static Optional<URI> first(List<CompletableFuture<CallResult>> asked, Predicate<CallResult> wanted) {
        return arrived(asked).stream().filter(wanted).map(CallResult::node).findFirst();
    }

    private static List<CallResult> arrived(List<CompletableFuture<CallResult>> asked) {
        return asked.stream()
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .toList();
    }

    private static ClusterException noResponse(List<CompletableFuture<CallResult>> asked) {
        Map<URI, Throwable> silent = new LinkedHashMap<>();
        arrived(asked).forEach(response -> silent.putAll(response.silent()));
        return new ClusterException(ClientFailure.noResponse(silent));
    }
}
