package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads and writes that return a large record, beside those that return a small one. */
class LargeResultsTest {
    private static final byte[] LARGE = {'l'};
    private static final byte[] SMALL = {'s'};
    private static final byte[] OTHER = {'o'};
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ReadOptions FRESH = ReadOptions.linearizable(TIMEOUT);

    private final ManualScheduler scheduler = new ManualScheduler();
    private Store store;
    private AppliedLog log;
    private KeyValueService keys;
    private ListService lists;
    private boolean hasRoom = true;

    @BeforeEach
    void open(@TempDir Path folder) {
        store = Store.open(folder, "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        log = new AppliedLog(store) {
            @Override
            public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
                return CompletableFuture.completedFuture(null);
            }
        };
        log.apply(List.of(new Command.RaiseLevel(Level.NEWEST)));
        log.apply(List.of(
                new Command.Put(LARGE, new byte[1_400_000], "", Condition.ALWAYS),
                new Command.Put(SMALL, new byte[2_000], "", Condition.ALWAYS)));
        keys = new KeyValueService(
                scheduler, log, store, Runnable::run, 10_000, bytes -> hasRoom, (message, cause) -> {}, new Metrics());
        lists = new ListService(scheduler, keys, store, 1);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void when_aReadIsLarge_then_itLeavesTheThreadsOfSmallOnes() {
        CompletableFuture<Boolean> room = new CompletableFuture<>();
        keys = new KeyValueService(
                SystemScheduler.INSTANCE,
                log,
                store,
                Runnable::run,
                100,
                bytes -> room.join(), // holds up the threads of large reads
                (message, cause) -> {},
                new Metrics());
        List<CompletableFuture<?>> large = reads(LARGE);
        assertTrue(reads(SMALL).stream().allMatch(CompletableFuture::isDone));
        assertTrue(large.stream().noneMatch(CompletableFuture::isDone));

        room.complete(true);
        large.forEach(read -> assertNotNull(read.join()));
    }

    @Test
    void when_thereIsNoRoom_then_onlyLargeReadsAreRefused() {
        hasRoom = false;
        List<CompletableFuture<?>> large = new ArrayList<>(reads(LARGE));
        large.add(select(LARGE));
        List<CompletableFuture<?>> small = new ArrayList<>(reads(SMALL));
        small.add(select(SMALL));

        large.forEach(LargeResultsTest::assertRefused);
        small.forEach(read -> assertNotNull(read.getNow(null)));
    }

    @Test
    void when_thereIsNoRoom_then_aWriteThatReturnsMuchIsNotProposed() {
        hasRoom = false;
        assertRefused(write(new Operation.Get(LARGE)));
        assertRefused(write(new Operation.Delete(LARGE, true)));
        assertRefused(write(new Operation.DeleteRange(KeyRange.ALL, 0, true)));
        assertEquals(List.of(), log.proposed);

        assertInstanceOf(
                Outcome.Transacted.class, write(new Operation.Get(SMALL)).getNow(null));
    }

    @Test
    void when_aTransactionReturnsManyKeysWithoutValues_then_itIsLarge() {
        log.apply(IntStream.range(0, 300)
                .mapToObj(i -> ("k" + i + "x".repeat(1_000)).getBytes(StandardCharsets.UTF_8))
                .<Command>map(key -> new Command.Put(key, new byte[0], "", Condition.ALWAYS))
                .toList());
        Operation list = new Operation.ListRange(KeyRange.ALL, 1_000, false, false);
        hasRoom = false;

        assertRefused(write(list));
        assertRefused(keys.read(new Command.Transaction(List.of(), List.of(list), List.of()), TIMEOUT, Runnable::run));
        assertEquals(List.of(), log.proposed);
    }

    @Test
    void when_manyWritesReturnMuch_then_fewAreProposed_andSmallOnesPass() {
        log.losesWrites = true;
        List<CompletableFuture<Outcome>> large = Stream.generate(() -> write(new Operation.Get(LARGE)))
                .limit(100)
                .toList();
        int proposed = log.proposed.size();
        assertTrue(proposed < large.size(), proposed + " were proposed");

        log.losesWrites = false;
        assertInstanceOf(
                Outcome.Transacted.class, write(new Operation.Get(SMALL)).getNow(null));

        scheduler.advance(TIMEOUT);
        large.subList(proposed, large.size()).forEach(LargeResultsTest::assertRefused);
        assertEquals(proposed + 1, log.proposed.size());
    }

    private List<CompletableFuture<?>> reads(byte[] key) {
        Command.Transaction get = new Command.Transaction(List.of(), List.of(new Operation.Get(key)), List.of());
        ReadOptions past = new ReadOptions(FRESH.consistency(), null, 0, store.revision(), TIMEOUT);
        return List.of(
                keys.read(key, FRESH, Runnable::run),
                keys.read(key, past, Runnable::run),
                keys.read(get, TIMEOUT, Runnable::run));
    }

    private CompletableFuture<?> select(byte[] key) {
        return lists.select(KeyRange.ofKey(key), RangeFilter.ALL, FRESH, Runnable::run);
    }

    private CompletableFuture<Outcome> write(Operation returning) {
        Command transaction =
                new Command.Transaction(List.of(), List.of(new Operation.Delete(OTHER, false), returning), List.of());
        return keys.write(new Write(transaction), TIMEOUT, Runnable::run);
    }

    private static void assertRefused(CompletableFuture<?> operation) {
        Throwable failure = Threads.unwrap(assertThrows(RuntimeException.class, () -> operation.getNow(null)));
        assertEquals(Failure.Cause.OVERLOADED, Failure.causeOf(assertInstanceOf(FailureException.class, failure)));
    }
}
