package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Command.Transaction.ResponseFormat;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    private WriteService service;

    @BeforeEach
    void follow(@TempDir Path folder) {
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
        service = new WriteService(log.access(new ManualScheduler(), WRITES), 1_536 << 10);
    }

    private void write(int records) {
        List<Operation> gets = Collections.nCopies(records, new Operation.Get(KEY));
        write(new Write(new Command.Transaction(List.of(), gets, List.of())));
    }

    private void write(Write write) {
        for (int i = 0; i < WRITES; i++) {
            var _ = service.write(write, Duration.ofSeconds(5), Runnable::run);
        }
    }

    /** Each would otherwise take a third round trip. */
    @ParameterizedTest
    @CsvSource({"1, 24", "2, 12", "100, 9"})
    void when_theirLargestResultsWouldFit_then_theyDoNotWaitForTheStore(int records, int atOnce) {
        write(records);
        assertEquals(atOnce, proposed.size());
    }

    /** A limit of 1 is how etcd's clients ask for the owner of a lock. */
    @ParameterizedTest
    @CsvSource({"JSON, 0, 9", "PROTOBUF, 0, 4", "PROTOBUF, 1, 24", "PROTOBUF, 9223372036854775807, 4"})
    void when_theyReturnARange_then_itsLimitAndTheFormatBoundTheirResults(
            ResponseFormat format, long limit, int atOnce) {
        RangeFilter filter =
                new RangeFilter(limit, RangeFilter.Order.NONE, RangeFilter.Target.KEY, 0, 0, 0, 0, false, false);
        List<Operation> select = List.of(new Operation.Select(KeyRange.ALL, 0, filter));

        write(new Write(new Command.Transaction(List.of(), select, List.of(), format, 0)));

        assertEquals(atOnce, proposed.size());
    }

    @Test
    void when_theStoreCatchesUp_then_allButAFewAreProposedWithTheRecordsLength() {
        write(2);
        log.apply(List.of(new Command.Put(KEY, new byte[VALUE_BYTES], "", Condition.ALWAYS)));
        barrier.complete(null);

        assertEquals(WRITES, proposed.size());
        assertTrue(proposed.stream().filter(bytes -> bytes < VALUE_BYTES).count() < WRITES / 4, proposed::toString);
    }

    @Test
    void when_thereIsNoLeader_then_theyAreProposedToWaitForOne() {
        write(1);
        barrier.completeExceptionally(FailureException.noLeader("the cluster has no leader now"));

        assertEquals(WRITES, proposed.size());
    }
}
