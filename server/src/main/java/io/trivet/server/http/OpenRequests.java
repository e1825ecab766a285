package io.trivet.server.http;

import io.trivet.server.config.MemoryBudget;
import io.trivet.server.config.Quota;
import io.trivet.server.http.connection.RequestEnd;
import io.trivet.server.http.message.ErrorAnswers;
import io.trivet.server.http.message.ProblemException;
import io.undertow.server.HttpServerExchange;

/** Limits the memory of requests in progress. Those that may wait for long leave some to the others. Thread-safe. */
final class OpenRequests {
    /** What a request takes beside its body and its response. */
    private static final int REQUEST_BYTES = 4 << 10;

    /** Bodies up to this length are part of {@link #REQUEST_BYTES}. */
    private static final int TINY_BYTES = 512;

    private final Quota memory;
    private final Quota waitingBodies;

    OpenRequests(MemoryBudget budget) {
        this.memory = budget.openRequests();
        this.waitingBodies = new Quota(budget.transferBytes() / 2);
    }

    void begins() {
        memory.take(REQUEST_BYTES);
    }

    void ends() {
        memory.giveBack(REQUEST_BYTES);
    }

    /** @throws ProblemException 503 when there are too many */
    void admit() {
        if (memory.free() < 0) {
            throw tooMany();
        }
    }

    /**
     * Lets a request wait, such as for a lock.
     *
     * @throws ProblemException 503 when too many do
     */
    void admitWaiting(HttpServerExchange exchange, int bodyBytes) {
        long bytes = Math.min(bodyBytes, waitingBodies.limit());
        if (!memory.hasSpare(0)) {
            throw tooMany();
        } else if (bytes > TINY_BYTES && !exchange.isComplete()) {
            if (!waitingBodies.tryTake(bytes)) {
                throw ErrorAnswers.overloaded(
                        "the bodies of waiting requests take all the memory that this node has for them");
            }
            RequestEnd.then(exchange, () -> waitingBodies.giveBack(bytes));
        }
    }

    private static ProblemException tooMany() {
        return ErrorAnswers.overloaded("open requests and watches take all the memory that this node has for them");
    }
}
