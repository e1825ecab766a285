package io.trivet.bench.crowd;

import com.google.common.base.Throwables;
import io.trivet.bench.crowd.Deployment.Server;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** How a server treated some clients. */
record Outcome(int refusals, Optional<Throwable> failure, Duration time) {

    /** What the clients do. They throw an {@link AssertionError} for a wrong response, and an exception for a missing one. */
    interface Clients {
        void run(Crowd crowd) throws Exception;
    }

    /** Runs the clients, and then disconnects them. */
    static Outcome of(Server server, Clients clients) {
        long start = System.nanoTime();
        try (Crowd crowd = new Crowd(server)) {
            Optional<Throwable> failure = Optional.empty();
            try {
                crowd.run(1, only -> clients.run(crowd));
            } catch (CompletionException e) {
                failure = Optional.of(e.getCause());
            }
            return new Outcome(crowd.refusals.get(), failure, Duration.ofNanos(System.nanoTime() - start));
        }
    }

    boolean isServed() {
        return refusals == 0 && failure.isEmpty();
    }

    boolean isWrong() {
        return failure.stream()
                .flatMap(thrown -> Throwables.getCausalChain(thrown).stream())
                .anyMatch(AssertionError.class::isInstance);
    }

    @Override
    public String toString() {
        return (isServed() ? "served" : refusals + " refusals") + " in " + time.toMillis() + " ms"
                + failure.map(thrown -> "; " + describe(thrown)).orElse("");
    }

    private static String describe(Throwable thrown) {
        return Throwables.getCausalChain(thrown).stream()
                .filter(cause -> !(cause instanceof CompletionException))
                .map(cause -> cause.getMessage() == null ? cause.toString() : cause.getMessage())
                .collect(Collectors.joining(": "));
    }
}
