package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stale reads of a node that has acknowledged a write which its store does not have yet. */
class OwnWritesTest {
    private static final byte[] KEY = {'k'};

    @TempDir
    private Path folder;

    /** Of a follower whose store does not get on. */
    private static final class SlowLog extends AppliedLog {
        int barriers;
        Deadline last;

        SlowLog(Store store) {
            super(store);
            leader = false;
        }

        @Override
        public Duration staleness() {
            return Duration.ofHours(1);
        }

        @Override
        public CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
            return CompletableFuture.completedFuture(new Outcome.RecordsDeleted(7, 0));
        }

        @Override
        public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
            barriers++;
            last = deadline;
            return deadline.bound(new CompletableFuture<>(), () -> FailureException.late("late"));
        }
    }

    @Test
    void when_aReadHasTooLittleTime_then_itIsLate_andOthersStillWaitForTheWrite() {
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            SlowLog log = new SlowLog(store);
            StoreAccess access = log.access(SystemScheduler.INSTANCE, 10);
            Command write = new Command.Expire(List.of(), List.of());
            assertEquals(
                    7,
                    new WriteService(access, 1 << 20)
                            .write(new Write(write), Duration.ofSeconds(9), Runnable::run)
                            .join()
                            .revision());

            CompletableFuture<KvRead> hasty = read(access, Duration.ofMillis(1));
            Throwable late =
                    assertThrows(CompletionException.class, hasty::join).getCause();
            assertInstanceOf(
                    Failure.Late.class,
                    assertInstanceOf(FailureException.class, late).failure());

            read(access, Duration.ofHours(1)).join(); // it waits no longer than for a node that is cut off
            assertEquals(2, log.barriers);
        }
    }

    @Test
    void when_aReadLimitsItsStaleness_then_itsDeadlineIsNeverPostponed() {
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            SlowLog log = new SlowLog(store);
            ManualScheduler clock = new ManualScheduler();
            ReadOptions options = new ReadOptions(
                    Consistency.STALE,
                    Duration.ofSeconds(1),
                    0,
                    0,
                    Duration.ofSeconds(5),
                    QueueTimeout.of(Duration.ofMinutes(1)));

            CompletableFuture<KvRead> read = new ReadService(log.access(clock, 10)).read(KEY, options, Runnable::run);

            assertFalse(read.isDone());
            assertEquals(5_000, log.last.latest().remainingMillis());
        }
    }

    private static CompletableFuture<KvRead> read(StoreAccess access, Duration timeout) {
        return new ReadService(access)
                .read(KEY, new ReadOptions(Consistency.STALE, null, 0, 0, timeout), Runnable::run);
    }
}
