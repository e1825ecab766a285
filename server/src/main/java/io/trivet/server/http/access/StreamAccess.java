package io.trivet.server.http.access;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.http.message.ErrorResponses;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.TokenService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Authorizes each message of a stream by its client's permissions when the message arrives. A stream can last for
 * months, during which its user gains and loses roles. Each step of a long deletion is authorized in the same way.
 * Thread-safe; no method blocks.
 */
public final class StreamAccess {
    private final Scheduler scheduler;
    private final TokenService tokens;

    public StreamAccess(Services services) {
        this.scheduler = services.scheduler();
        this.tokens = services.tokens();
    }

    /**
     * Runs the action for a message. A refusal is definite: this node had applied all changes of users and roles.
     *
     * @param stream the request that has opened the stream
     * @param action checks the permissions of the request that it gets, and has no effect if it is refused. Runs here,
     *     and perhaps again on the request's thread
     */
    public <T> CompletableFuture<T> decide(Request stream, Function<Request, CompletableFuture<T>> action) {
        return attempt(stream, action, Deadline.after(stream.timeout(), scheduler), true);
    }

    private <T> CompletableFuture<T> attempt(
            Request stream, Function<Request, CompletableFuture<T>> action, Deadline deadline, boolean isFirst) {
        Request now;
        try {
            now = stream.withAuthorization(stream.authorization().now());
        } catch (FailureException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
        return CompletableFuture.completedFuture(now).thenCompose(action).exceptionallyCompose(failure -> {
            boolean wasChangedMeanwhile = ErrorResponses.is(Failure.Unauthenticated.class, failure);
            boolean mayBeBehind = isFirst && ErrorResponses.isRefusal(failure);
            if (!mayBeBehind && (!wasChangedMeanwhile || deadline.hasPassed())) {
                return CompletableFuture.failedFuture(failure);
            }
            return tokens.latest(stream.linearizable(), stream.executor())
                    .thenComposeAsync(all -> attempt(stream, action, deadline, false), stream.executor());
        });
    }
}
