package io.trivet.server.service;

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
