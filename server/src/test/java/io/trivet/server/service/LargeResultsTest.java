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
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.Poll;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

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
    private StoreAccess access;
    private ReadService reads;
    private WriteService writes;

    private final NodeMemory memory = new NodeMemory(scheduler, MemoryBudget.ofHeap(512 << 20));

    /** The reservations that writes have asked for, by their lengths. */
    private final Map<Long, CompletableFuture<Boolean>> asked = new ConcurrentHashMap<>();

    /** The lengths of the results that had no reservation. */
    private final List<Long> counted = new CopyOnWriteArrayList<>();

    private final WriteService.ResponseMemory responseMemory =
            new WriteService.ResponseMemory(this::reserve, counted::add);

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
        byte[] large = "x".repeat(1_400_000).getBytes(StandardCharsets.UTF_8);
        log.apply(List.of(
                new Command.Lock(LARGE, new LockRequest(LARGE, large, "", new Lifetime.Ttl(60_000), "60s"), false),
                new Command.Put(SMALL, "x".repeat(2_000).getBytes(StandardCharsets.UTF_8), "", Condition.ALWAYS)));
        use(new StoreAccess(
                SystemScheduler.INSTANCE,
                log,
                store,
                Runnable::run,
                10_000,
                memory,
                (message, cause) -> {},
                new Metrics()));
    }

    private void use(StoreAccess given) {
        access = given;
        reads = new ReadService(given);
        writes = new WriteService(given, 1_536 << 10);
    }

    @Test
    void when_aReadIsLarge_then_itLeavesTheThreadsOfSmallOnes() {

        use(log.access(SystemScheduler.INSTANCE, 100));
        Thread own = Thread.currentThread();

        CompletableFuture<Thread> large = access.whenFresh(
                FRESH, Runnable::run, Runnable::run, FlowLimits.READ_BYTES, () -> threadThatReads(LARGE));

        assertNotEquals(own, large.join());
        assertTrue(reads(SMALL).stream().allMatch(CompletableFuture::isDone));
        reads(LARGE).forEach(read -> assertNotNull(read.join()));
    }

    @Test
    void when_aLargeReadWaitsItsTurn_then_itsTimeoutEndsItOnlyIfItsClientHasLeft() {
        assertNotNull(readLate(false).join().record());
        assertInstanceOf(
                FailureException.class, Threads.unwrap(assertThrows(RuntimeException.class, readLate(true)::join)));
    }

    private CompletableFuture<KvRead> readLate(boolean hasLeft) {
        QueueTimeout queue = new QueueTimeout(TIMEOUT, () -> hasLeft);
        return reads.read(LARGE, new ReadOptions(FRESH.consistency(), null, 0, 0, Duration.ZERO, queue), Runnable::run);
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
        fillResponses();
        LockRequest request = new LockRequest(OTHER, OTHER, "", new Lifetime.Ttl(1_000), "1s");
        CompletableFuture<Outcome> lock = writes.write(
                new Write(new Command.Lock(LARGE, request, false)),
                TIMEOUT,
                FRESH.queueTimeout(),
                Runnable::run,
                responseMemory);
        CompletableFuture<Boolean> room = awaitReservation(1_400_000);
        assertEquals(List.of(), log.proposed);

        room.complete(true);

        assertInstanceOf(Outcome.LockHeld.class, lock.join());
    }

    @Test
    void when_thereIsNoRoom_then_aWriteThatReturnsMuchIsNotProposed() {
        fillResponses();
        assertRefused(write(new Operation.Get(LARGE)), 1_400_000);
        assertRefused(write(new Operation.Delete(LARGE, true)), 1_400_000);
        assertRefused(write(new Operation.DeleteRange(KeyRange.ALL, 0, true)), 1_400_000);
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
        fillResponses();

        assertRefused(write(list), 360_000);
        assertEquals(List.of(), log.proposed);
    }

    @Test
    void when_aWriteReturnsSeveralLargeRecords_then_allOfThemAreReserved() {
        fillResponses();
        Operation get = new Operation.Get(LARGE);

        assertRefused(write(get, get, get), 3 * 1_400_000);
    }

    @Test
    void when_manyWritesReturnMuch_then_fewAreProposedWithoutAReservation_andSmallOnesPass() {
        log.losesWrites = true;
        for (int i = 0; i < 100; i++) {
            write(new Operation.Get(LARGE));
        }
        int proposed = log.proposed.size();
        long unreserved = 2L * proposed * 1_400_000; // each with a copy
        assertTrue(
                proposed > 0 && unreserved <= access.memory().responses().limit() + FlowLimits.RESULT_BYTES,
                proposed + " were proposed");

        log.losesWrites = false;
        assertInstanceOf(
                Outcome.Transacted.class, write(new Operation.Get(SMALL)).getNow(null));
    }

    static Stream<Command> largeResults() {
        Operation get = new Operation.Get(LARGE);
        Stream<Command> transactions = Stream.of(
                        get,
                        new Operation.Put(LARGE, SMALL, "", Lifetime.KEPT, Set.of(Operation.Option.RETURN_PREVIOUS)),
                        new Operation.Delete(LARGE, true),
                        new Operation.DeleteRange(KeyRange.ALL, 0, true),
                        new Operation.ListRange(KeyRange.ALL, 10, false, true),
                        new Operation.Select(KeyRange.ALL, 0, RangeFilter.ALL),
                        new Operation.Nested(transaction(get)))
                .map(LargeResultsTest::transaction);
        LockRequest request = new LockRequest(OTHER, OTHER, "", new Lifetime.Ttl(1_000), "1s");
        return Stream.concat(transactions, Stream.of(new Command.Lock(LARGE, request, false)));
    }

    /** Otherwise all I/O threads would encode such results at once, with several copies each. */
    @ParameterizedTest
    @MethodSource("largeResults")
    void when_aResultWithoutAReservationIsLarge_then_itIsCounted_andLeavesItsThread(Command command) {
        assertNotEquals(Thread.currentThread(), threadThatCompletes(command));
        assertEquals(Map.of(), asked);
        assertEquals(1, counted.size());
        assertEquals(1_400_000, counted.getFirst(), 10_000.0);
    }

    @Test
    void when_aLargeResultIsReplayed_then_itIsCountedAgain() {
        Write write =
                new Write(transaction(new Operation.Get(LARGE)), null, new IdempotencyKey(OTHER, new byte[1]), null);
        Supplier<Outcome> send = () -> writes.write(write, TIMEOUT, FRESH.queueTimeout(), Runnable::run, responseMemory)
                .join();

        assertInstanceOf(Outcome.Transacted.class, send.get());
        assertInstanceOf(Outcome.Replayed.class, send.get());
        assertEquals(2, counted.size());
    }

    @Test
    void when_aResultIsSmall_then_itStaysOnItsThread() {
        assertEquals(Thread.currentThread(), threadThatCompletes(transaction(new Operation.Get(SMALL))));
        assertEquals(List.of(), counted);
    }

    @Test
    void when_aRecordGrowsAfterItWasMeasured_then_theResultIsCounted() {
        fillResponses();
        CompletableFuture<Outcome> write = write(new Operation.Get(LARGE));
        CompletableFuture<Boolean> room = awaitReservation(1_400_000);
        log.apply(List.of(new Command.Put(
                LARGE, "x".repeat(1_500_000).getBytes(StandardCharsets.UTF_8), "", Condition.ALWAYS, Lifetime.KEPT)));

        room.complete(true);

        assertInstanceOf(Outcome.Transacted.class, write.join());
        assertEquals(1, counted.size());
        assertEquals(1_500_000, counted.getFirst(), 10_000.0);
    }

    /** Runs a write with this thread as its I/O thread. */
    private Thread threadThatCompletes(Command command) {
        Queue<Runnable> tasks = new ArrayDeque<>();
        CompletableFuture<Thread> completing = new CompletableFuture<>();
        var _ = writes.write(new Write(command), TIMEOUT, FRESH.queueTimeout(), tasks::add, responseMemory)
                .thenRun(() -> completing.complete(Thread.currentThread()));
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return completing.join();
    }

    private List<CompletableFuture<?>> reads(byte[] key) {
        Command.Transaction get = new Command.Transaction(List.of(), List.of(new Operation.Get(key)), List.of());
        ReadOptions past = new ReadOptions(FRESH.consistency(), null, 0, store.revision(), TIMEOUT);
        return List.of(
                reads.read(key, FRESH, Runnable::run),
                reads.read(key, past, Runnable::run),
                reads.read(get, FRESH, Runnable::run));
    }

    private static Command.Transaction transaction(Operation... returning) {
        List<Operation> operations = Stream.concat(Stream.of(new Operation.Delete(OTHER, false)), Stream.of(returning))
                .toList();
        return new Command.Transaction(List.of(), operations, List.of());
    }

    private CompletableFuture<Outcome> write(Operation... returning) {
        return writes.write(
                new Write(transaction(returning)), TIMEOUT, FRESH.queueTimeout(), Runnable::run, responseMemory);
    }

    private void fillResponses() {
        memory.responses().new Account().take(memory.responses().limit());
    }

    private CompletableFuture<Boolean> reserve(long bytes) {
        return asked.computeIfAbsent(bytes, same -> new CompletableFuture<>());
    }

    private CompletableFuture<Boolean> awaitReservation(long recordBytes) {
        Poll.until(() -> !asked.isEmpty());
        long bytes = asked.keySet().iterator().next();
        assertEquals(recordBytes, bytes, recordBytes / 5.0);
        return asked.remove(bytes);
    }

    private void assertRefused(CompletableFuture<?> operation, long recordBytes) {
        awaitReservation(recordBytes).complete(false);
        Throwable failure = Threads.unwrap(assertThrows(RuntimeException.class, operation::join));
        assertEquals(Failure.Cause.OVERLOADED, Failure.causeOf(assertInstanceOf(FailureException.class, failure)));
    }
}
