package io.trivet.server.raft.peer;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Threads;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The responses of several members that were asked in parallel. Both maps are in the order of the requests.
 *
 * @param failures why each of the other members has not responded
 */
public record Responses<M, T>(Map<M, T> received, Map<M, String> failures) {
    /**
     * Asks all members, and completes when each has responded or failed. Never fails, and does not block.
     *
     * @param request completes soon after the deadline at the latest, as {@link PeerTransport#ask} does
     */
    public static <M, T> CompletableFuture<Responses<M, T>> ofAll(
            Collection<M> members, Deadline deadline, BiFunction<M, Deadline, CompletableFuture<T>> request) {
        return until(members, deadline, request, response -> false);
    }

    /**
     * Like {@link #ofAll}, but completes early at the first response that is enough. The pending requests continue, and
     * are in neither map.
     */
    public static <M, T> CompletableFuture<Responses<M, T>> until(
            Collection<M> members,
            Deadline deadline,
            BiFunction<M, Deadline, CompletableFuture<T>> request,
            Predicate<T> isEnough) {
        Map<M, CompletableFuture<T>> asked = new LinkedHashMap<>();
        members.forEach(member -> asked.put(member, request.apply(member, deadline)));
        CompletableFuture<Void> done = new CompletableFuture<>();
        asked.values()
                .forEach(response -> response.thenAccept(received -> {
                    if (isEnough.test(received)) {
                        done.complete(null);
                    }
                }));
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> done.complete(null));
        return done.thenApply(ended -> collect(asked));
    }

    private static <M, T> Responses<M, T> collect(Map<M, CompletableFuture<T>> asked) {
        Responses<M, T> responses = new Responses<>(new LinkedHashMap<>(), new LinkedHashMap<>());
        asked.forEach((member, response) -> {
            try {
                if (response.isDone()) {
                    responses.received.put(member, response.join());
                }
            } catch (CompletionException e) {
                responses.failures.put(member, String.valueOf(Threads.unwrap(e).getMessage()));
            }
        });
        return responses;
    }
}
