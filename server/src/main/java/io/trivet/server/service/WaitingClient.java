package io.trivet.server.service;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The client of a request that waits. The wait ends early when the client leaves or its token ends. Thread-safe.
 *
 * @param departure completes when the client has left
 * @param allowed whether its token is as it was; asked before each try, on any thread. A future would complete too late: a change
 *     right behind the end of the token would wake the request first, and the client would read it.
 * @param staying takes the memory for a request that waits, and says whether there was any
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
