package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockServiceTest {
    private static final byte[] KEY = {'k'};
    private static final byte[] TICKET = {1};

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"0, true, 0", "0, false, 1", "60, true, 0", "60, false, 1"})
    void when_theClientHasLeftBeforeItsLockIsGranted_then_nobodyHoldsIt(int waitSeconds, boolean hasLeft, int held) {
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            AppliedLog log = new AppliedLog(store);
            Metrics metrics = new Metrics();
            StoreAccess access = log.access(SystemScheduler.INSTANCE, 1);
            try (LockService locks = new LockService(
                    SystemScheduler.INSTANCE,
                    access,
                    new ReadService(access),
                    new WriteService(access, 1 << 20),
                    log,
                    store,
                    Runnable::run,
                    1,
                    metrics)) {
                LockRequest wanted = new LockRequest(TICKET, new byte[0], "", new Lifetime.Ttl(60_000), "60s");
                CompletableFuture<Void> departure = new CompletableFuture<>();
                CompletableFuture<Void> committed = new CompletableFuture<>();
                LockService.Request request = new LockService.Request(
                        KEY,
                        TICKET,
                        false,
                        waits -> committed.thenApply(now -> log.apply(List.of(new Command.Lock(KEY, wanted, waits)))));
                CompletableFuture<Outcome> answer = locks.lock(
                        request,
                        Duration.ofSeconds(waitSeconds),
                        ReadOptions.linearizable(Duration.ofSeconds(5)),
                        new WaitingClient(departure, () -> true, () -> true),
                        Runnable::run);
                if (hasLeft) {
                    departure.complete(null);
                }
                committed.complete(null);
                assertEquals(held, store.keys());
                assertEquals(held == 1, answer.join() instanceof Outcome.Locked, "the answer says so");
            }
        }
    }

    @Test
    void when_aRequestMayNotStayAndLosesAFreeLock_then_itIsRefusedAndTakesNoPlace() {
        try (Store store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20))) {
            AppliedLog log = new AppliedLog(store) {
                @Override
                public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
                    return CompletableFuture.completedFuture(null);
                }
            };
            StoreAccess access = log.access(SystemScheduler.INSTANCE, 1);
            try (LockService locks = new LockService(
                    SystemScheduler.INSTANCE,
                    access,
                    new ReadService(access),
                    new WriteService(access, 1 << 20),
                    log,
                    store,
                    Runnable::run,
                    1,
                    new Metrics())) {
                LockRequest wanted = new LockRequest(TICKET, new byte[0], "", new Lifetime.Ttl(60_000), "60s");
                LockService.Request request = new LockService.Request(KEY, TICKET, false, waits -> {
                    log.apply(List.of(new Command.Put(KEY, KEY, "", Condition.ALWAYS)));
                    return CompletableFuture.completedFuture(log.apply(List.of(new Command.Lock(KEY, wanted, waits))));
                });

                CompletableFuture<Outcome> response = locks.lock(
                        request,
                        Duration.ofSeconds(1),
                        ReadOptions.linearizable(Duration.ofSeconds(5)),
                        new WaitingClient(new CompletableFuture<>(), () -> true, () -> false),
                        Runnable::run);

                Throwable refusal =
                        assertThrows(CompletionException.class, response::join).getCause();
                assertEquals(Failure.Cause.OVERLOADED, Failure.causeOf((FailureException) refusal));
            }
        }
    }
}
