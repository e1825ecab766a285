package io.trivet.server.http.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.AppliedLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A lease of 12 s, on a follower whose estimate of the cluster's time stands still. */
class LeasePromiseTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final Deque<Long> latencies = new ArrayDeque<>();

    @AutoClose
    private Store store;

    private AppliedLog log;

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store);
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
    }

    /** Grants the lease. Writes take these times, and fail after the last. */
    private LeasePromise grant(Long... millis) {
        latencies.addAll(List.of(millis));
        return LeasePromise.of(LeaseCalls.grant(7, 12), this::write, log.access(scheduler, 1))
                .join();
    }

    private CompletableFuture<Outcome> write(Command command) {
        if (latencies.isEmpty()) {
            return CompletableFuture.failedFuture(FailureException.noLeader("there is none"));
        }
        scheduler.advance(Duration.ofMillis(latencies.remove()));
        return CompletableFuture.completedFuture(log.apply(List.of(command)));
    }

    @ParameterizedTest
    @CsvSource({"0, 12", "249, 12", "250, 11", "1001, 10", "5999, 6"})
    void when_aWriteTakesTime_then_onlyTheRestIsPromised(long millis, long seconds) {
        assertEquals(seconds, grant(millis, 0L).seconds());
        assertEquals(1, latencies.size());
    }

    @ParameterizedTest
    @CsvSource({"10500, 1, 12", "30000, 1, 12", "6000, 7500, 4"})
    void when_halfOfTheTtlIsUsedUp_then_theLeaseIsRenewedOnceMore(long first, long second, long seconds) {
        assertEquals(seconds, grant(first, second, 0L).seconds());
        assertEquals(1, latencies.size());
    }

    @Test
    void when_theSecondRenewalFails_then_theRestOfTheFirstIsPromised() {
        assertEquals(1, grant(10_500L).seconds());
    }

    @Test
    void when_theResponseWaits_then_itsTtlRuns_andNoTimeIsNotReportedAsNoLease() {
        LeasePromise promise = grant(0L);
        scheduler.advance(Duration.ofSeconds(11));
        assertEquals(1, promise.seconds());
        scheduler.advance(Duration.ofMillis(1));
        assertInstanceOf(
                Failure.Unknown.class,
                assertThrows(FailureException.class, promise::seconds).failure());
    }
}
