package io.trivet.server.service;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The client of a waiting request. The wait stops early when the client leaves, or its token expires or is revoked.
 * Thread-safe.
 *
 * @param departure completes when the client has left
 * @param allowed whether its token is unchanged; checked before each attempt, on any thread. A future would complete
 *     too late: a change right after the token's revocation would wake the request first, and the client would read it.
 * @param staying reserves the memory for a waiting request, and returns whether it succeeded
 */
public record WaitingClient(CompletableFuture<Void> departure, BooleanSupplier allowed, BooleanSupplier staying) {
    private static final Failure LEFT = new Failure.Unavailable(Cause.STOPPING, "the client has left");

    /** Fails a wait that has ended because its client has left. Only a client that has half-closed its connection receives it. */
    public static FailureException departed() {
        return new FailureException(LEFT);
    }

    /** Whether a request has failed with {@link #departed}, which is no failure of the cluster. */
    public static boolean isDeparture(Throwable failure) {
        return LEFT.equals(Failure.of(failure));
    }

    public boolean hasLeft() {
        return departure.isDone();
    }

    boolean tryStay() {
        return staying.getAsBoolean();
    }

    boolean isAllowed() {
        return allowed.getAsBoolean();
    }
}
