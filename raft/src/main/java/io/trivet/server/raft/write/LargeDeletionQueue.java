package io.trivet.server.raft.write;

import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Limits each {@linkplain Command.Transaction#isLarge large transaction} to the space that the members have for its history. It is
 * appended only once the one before has its outcome, or both would count on the same space. Other writes do not wait here.
 *
 * <p>The {@link Window} bounds how many wait. Thread-safe; one that has waited is appended on the thread that completed the previous one.
 */
final class LargeDeletionQueue {
    private final LongSupplier historyBytes;
    private final Function<List<Write>, CompletableFuture<List<Outcome>>> log;

    /** Completes when the newest large transaction has its outcome, or has failed. */
    private final AtomicReference<CompletableFuture<Void>> last =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /**
     * @param historyBytes how much history one entry may write now
     * @param log appends an entry, and completes when it is applied
     */
    LargeDeletionQueue(LongSupplier historyBytes, Function<List<Write>, CompletableFuture<List<Outcome>>> log) {
        this.historyBytes = historyBytes;
        this.log = log;
    }

    /** Appends the writes of one entry. A large transaction is alone in its entry. */
    CompletableFuture<List<Outcome>> append(List<Write> writes) {
        Write write = writes.get(0);
        if (writes.size() > 1
                || !(write.command() instanceof Command.Transaction transaction)
                || !transaction.isLarge()) {
            return log.apply(writes);
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<List<Outcome>> outcomes = last.getAndSet(ended).thenCompose(turn -> {
            Command limited = transaction.large(historyBytes.getAsLong());
            return log.apply(List.of(new Write(limited, write.token(), write.idempotencyKey(), write.lock())));
        });
        outcomes.whenComplete((applied, failure) -> ended.complete(null));
        return outcomes;
    }
}
