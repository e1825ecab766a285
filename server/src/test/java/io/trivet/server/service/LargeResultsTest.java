package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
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

    @AutoClose
    private Store store;

    private AppliedLog log;
    private KeyValueService keys;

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
                scheduler,
                log,
                store,
                Runnable::run,
                10_000,
                MemoryBudget.ofHeap(512 << 20),
                bytes -> hasRoom,
                (message, cause) -> {},
                new Metrics());
    }

    @Test
    void when_aReadIsLarge_then_itLeavesTheThreadsOfSmallOnes() {

        keys = log.service(SystemScheduler.INSTANCE, 100);
        Thread own = Thread.currentThread();

        CompletableFuture<Thread> large = keys.whenFresh(
                FRESH, Runnable::run, Runnable::run, LargeReads.SMALL_BYTES, () -> threadThatReads(LARGE));

        assertNotEquals(own, large.join());
        assertTrue(reads(SMALL).stream().allMatch(CompletableFuture::isDone));
        reads(LARGE).forEach(read -> assertNotNull(read.join()));
    }

    /** As when the record has grown after their nodes looked at it. */
    @Test
    void when_manyWritesOfOneEntryReturnARecord_then_theyShareItsValue_andAreNotEncodedWithoutLimit() {
        Write lock = new Write(
                new Command.Lock(LARGE, new LockRequest(OTHER, OTHER, "", new Lifetime.Ttl(1_000), "1s"), false));
        byte[] entry = ProposalCodec.encode(new Proposal(0, Collections.nCopies(20, lock)));

        List<Outcome> held = store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(entry))))
                .get(0);

        assertSame(
                ((Outcome.LockHeld) held.get(0)).record().value(),
                ((Outcome.LockHeld) held.get(19)).record().value());
        assertNull(OutcomeCodec.encode(held, 1 << 20));
        assertNotNull(OutcomeCodec.encode(List.of(held.get(0), new Outcome.LockQueued(1)), 1 << 20));
    }

    private Thread threadThatReads(byte[] key) {
        store.read(key);
        return Thread.currentThread();
    }

    @Test
    void when_thereIsRoomAgain_then_aRequestForALargeLockIsProposed() {
        hasRoom = false;
        LockRequest request = new LockRequest(OTHER, OTHER, "", new Lifetime.Ttl(1_000), "1s");
        CompletableFuture<Outcome> lock =
                keys.write(new Write(new Command.Lock(LARGE, request, false)), TIMEOUT, Runnable::run);
        assertEquals(List.of(), log.proposed);

        hasRoom = true;
        scheduler.advance(Duration.ofSeconds(1));

        assertInstanceOf(Outcome.LockHeld.class, lock.getNow(null));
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
        large.subList(proposed, large.size()).forEach(this::assertRefused);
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

    private CompletableFuture<Outcome> write(Operation returning) {
        Command transaction =
                new Command.Transaction(List.of(), List.of(new Operation.Delete(OTHER, false), returning), List.of());
        return keys.write(new Write(transaction), TIMEOUT, Runnable::run);
    }

    private void assertRefused(CompletableFuture<?> operation) {
        scheduler.advance(TIMEOUT);
        Throwable failure = Threads.unwrap(assertThrows(RuntimeException.class, () -> operation.getNow(null)));
        assertEquals(Failure.Cause.OVERLOADED, Failure.causeOf(assertInstanceOf(FailureException.class, failure)));
    }
}
