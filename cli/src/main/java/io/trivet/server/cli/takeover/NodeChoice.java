package io.trivet.server.cli.takeover;

import io.trivet.client.http.Answer;
import io.trivet.server.backup.ClientFailure;
import io.trivet.server.cli.options.Endpoints;
import io.trivet.server.cli.options.Patience;
import io.trivet.server.client.ClusterException;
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
        List<CompletableFuture<Answer>> asked = nodes.stream()
                .map(node -> endpoints.get(node, "/v1/cluster", TIMEOUT))
                .toList();
        try {
            await(asked, TIMEOUT.plus(GRACE), answer -> isStatus(answer) || isRefusal(answer));
            await(asked, GRACE, NodeChoice::isStatus);
            return first(asked, NodeChoice::isStatus)
                    .or(() -> first(asked, NodeChoice::isRefusal))
                    .or(() -> first(asked, answer -> answer.status() != 0))
                    .orElseThrow(() -> noAnswer(asked));
        } finally {
            asked.forEach(answer -> answer.cancel(false));
        }
    }

    private static boolean isStatus(Answer answer) {
        return answer.status() == 200
                && answer.headers().firstValue("Content-Type").orElse("").contains("json");
    }

    private static boolean isRefusal(Answer answer) {
        return !answer.code().isEmpty();
    }

    private static void await(List<CompletableFuture<Answer>> asked, Duration time, Predicate<Answer> wanted)
            throws InterruptedException {
        Patience patience = new Patience(time);
        while (first(asked, wanted).isEmpty() && !asked.stream().allMatch(CompletableFuture::isDone)) {
            if (!patience.pause()) {
                return;
            }
        }
    }

    private static Optional<URI> first(List<CompletableFuture<Answer>> asked, Predicate<Answer> wanted) {
        return arrived(asked).stream().filter(wanted).map(Answer::node).findFirst();
    }

    private static List<Answer> arrived(List<CompletableFuture<Answer>> asked) {
        return asked.stream()
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .toList();
    }

    private static ClusterException noAnswer(List<CompletableFuture<Answer>> asked) {
        Map<URI, Throwable> silent = new LinkedHashMap<>();
        arrived(asked).forEach(answer -> silent.putAll(answer.silent()));
        return new ClusterException(ClientFailure.noAnswer(silent));
    }
}
