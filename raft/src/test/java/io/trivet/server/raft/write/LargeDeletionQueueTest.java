package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LargeDeletionQueueTest {
    private static final Command.Transaction DELETION =
            new Command.Transaction(List.of(), List.of(new Operation.DeleteRange(KeyRange.ALL, 0)), List.of());

    private final List<Long> limits = new ArrayList<>();
    private final List<CompletableFuture<List<Outcome>>> entries = new ArrayList<>();
    private long space = 1_000;

    private final LargeDeletionQueue queue = new LargeDeletionQueue(() -> space, writes -> {
        limits.add(((Command.Transaction) writes.get(0).command()).historyBytes());
        entries.add(new CompletableFuture<>());
        return entries.get(entries.size() - 1);
    });

    private CompletableFuture<List<Outcome>> append(Command command) {
        return queue.append(List.of(new Write(command, null, null, null)));
    }

    @Test
    void when_largeDeletionsOverlap_then_eachGetsTheSpaceThatTheOneBeforeHasLeft() {
        CompletableFuture<List<Outcome>> first = append(DELETION.large(Long.MAX_VALUE));
        CompletableFuture<List<Outcome>> second = append(DELETION.large(Long.MAX_VALUE));
        append(DELETION);
        assertEquals(List.of(1_000L, 0L), limits, "only the ordinary one passes the first");

        space = 300;
        entries.get(0).complete(List.of());

        assertEquals(List.of(1_000L, 0L, 300L), limits);
        assertTrue(first.isDone());
        assertFalse(second.isDone());
    }

    @Test
    void when_aLargeDeletionFails_then_theNextIsAppended() {
        CompletableFuture<List<Outcome>> first = append(DELETION.large(Long.MAX_VALUE));
        append(DELETION.large(Long.MAX_VALUE));

        entries.get(0).completeExceptionally(FailureException.noLeader("it has stepped down"));

        assertTrue(first.isCompletedExceptionally());
        assertEquals(2, entries.size());
    }
}
