package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many writes return a record that the follower's store does not have yet. */
class ReturningWritesTest {
    private static final byte[] KEY = {'k'};
    private static final int WRITES = 100;
    private static final int VALUE_BYTES = 10_000;

    private final CompletableFuture<Void> barrier = new CompletableFuture<>();

    /** The expected length of each outcome. */
    private final List<Long> proposed = new ArrayList<>();

    @AutoClose
    private Store store;

    private AppliedLog log;

    @BeforeEach
    void writeAtAFollower(@TempDir Path folder) {
        store = Store.open(folder, "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store) {
            @Override
            public CompletableFuture<Outcome> propose(
                    Write write, long outcomeBytes, Deadline deadline, Executor thread) {
                ReturningWritesTest.this.proposed.add(outcomeBytes);
                return new CompletableFuture<>();
            }

            @Override
            public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
                return barrier;
            }
        };
        log.leader = false;
        WriteService service = new WriteService(log.access(new ManualScheduler(), WRITES));
        Write write = new Write(new Command.Transaction(List.of(), List.of(new Operation.Get(KEY)), List.of()));
        for (int i = 0; i < WRITES; i++) {
            var _ = service.write(write, Duration.ofSeconds(5), Runnable::run);
        }
    }

    @Test
    void when_theStoreCatchesUp_then_allButAFewAreProposedWithTheRecordsLength() {
        log.apply(List.of(new Command.Put(KEY, new byte[VALUE_BYTES], "", Condition.ALWAYS)));
        barrier.complete(null);

        assertEquals(WRITES, proposed.size());
        assertTrue(proposed.stream().filter(bytes -> bytes < VALUE_BYTES).count() < WRITES / 4, proposed::toString);
    }

    @Test
    void when_thereIsNoLeader_then_theyAreProposedToWaitForOne() {
        barrier.completeExceptionally(FailureException.noLeader("the cluster has no leader now"));

        assertEquals(WRITES, proposed.size());
    }
}
