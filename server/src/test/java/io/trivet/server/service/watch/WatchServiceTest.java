package io.trivet.server.service.watch;

import static io.trivet.testing.Utf8.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.Quota;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.service.AppliedLog;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.StoreAccess;
import io.trivet.server.service.watch.Watch.Message;
import io.trivet.server.service.watch.WatchRequest.Start;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.MigrationStep.Copy;
import io.trivet.statemachine.command.MigrationStep.Position;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.Poll;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches of a store that changes at random, and now and then takes over what another has, as a follower that was behind. */
class WatchServiceTest {
    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 64 << 10, 1 << 20);
    private static final int ENTRIES = 1_000;

    private static final List<WatchedKeys> WATCHED = List.of(
            new WatchedKeys(Set.of(), Set.of(), KeyRange.ALL),
            new WatchedKeys(Set.of(), Set.of(), new KeyRange(bytes("b"), bytes("c1"))),
            new WatchedKeys(Set.of(), Set.of(new KeyBytes(bytes("a"))), null),
            new WatchedKeys(Set.of(new KeyBytes(bytes("c3"))), Set.of(new KeyBytes(bytes("d"))), null),
            new WatchedKeys(Set.of(new KeyBytes(bytes("a1"))), Set.of(), null));

    @TempDir
    private Path folder;

    /** Replayed with {@code -Dtrivet.seed=N}. */
    private final long seed =
            Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));

    private final Random random = new Random(seed);
    private final List<String> expected = new ArrayList<>();
    private final Metrics metrics = new Metrics();
    private Confirming log;
    private Store store;
    private WatchService service;
    private long revision;

    /** A client that asks now and then, and has to hear of all changes of its keys, once and in order. */
    private static final class Client {
        private final Watch watch;
        private final List<String> heard = new ArrayList<>();
        private long reached;

        Client(Watch watch) {
            this.watch = watch;
        }

        void ask(int times) {
            for (int i = 0; i < times; i++) {
                reached = Math.max(reached, watch.reached());
                Message message = watch.poll(() -> {});
                if (message == null) {
                    return;
                } else if (message instanceof Watch.Changes changes) {
                    assertTrue(changes.set().revision() > reached, "it has promised that there is nothing more");
                    for (KeyChange change : changes.changes()) {
                        if (watch.keys().contains(change.key())) {
                            heard.add(text(change.revision(), change.key(), change.record() != null));
                        }
                    }
                } else {
                    assertInstanceOf(Watch.Begun.class, message);
                }
            }
        }
    }

    private static String text(long revision, byte[] key, boolean isPut) {
        return revision + (isPut ? " put " : " delete ") + new String(key, StandardCharsets.US_ASCII);
    }

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", SMALL);
        log = new Confirming(store);
        StoreAccess access = log.access(SystemScheduler.INSTANCE, 100);
        service = new WatchService(
                SystemScheduler.INSTANCE, access, store, new WatchQuota(100, 100), Duration.ofDays(1), metrics);
    }

    @AfterEach
    void close() {
        service.close();
        store.close();
        metrics.close();
    }

    private Watch open(WatchedKeys keys, long until) {
        WatchRequest request = new WatchRequest(keys, Start.NOW, 0, false, until);
        return service.open(
                        request,
                        new Watcher(() -> true, false, new Quota(Long.MAX_VALUE)),
                        ReadOptions.linearizable(Duration.ofSeconds(9)),
                        Runnable::run)
                .join();
    }

    @Test
    @Tag("release:api")
    void when_clientsAreSlow_andTheStoreIsReplaced_then_eachHearsOfEveryChangeOnce() {
        List<Client> clients = WATCHED.stream()
                .map(keys -> new Client(open(keys, Long.MAX_VALUE)))
                .toList();
        try (Store leader = Store.open(folder.resolve("leader"), "test", SMALL)) {
            apply(List.of(leader, store), 1, new Command.RaiseLevel(Level.NEWEST));
            revision = store.revision();
            boolean isBehind = false;
            for (int i = 2; i < ENTRIES; i++) {
                apply(isBehind ? List.of(leader) : List.of(leader, store), i, transaction());
                isBehind |= random.nextInt(200) == 0;
                if (i == ENTRIES - 1 || (isBehind && random.nextInt(20) == 0)) {
                    Path snapshot = folder.resolve("snapshot" + i);
                    leader.checkpoint(snapshot);
                    store.replaceWith(snapshot);
                    isBehind = false;
                }
                clients.get(random.nextInt(clients.size())).ask(random.nextInt(60));
            }
        }
        for (Client client : clients) {
            while (client.watch.reached() < revision) {
                client.ask(1_000);
            }
            WatchedKeys keys = client.watch.keys();
            assertEquals(
                    expected.stream()
                            .filter(change -> keys.contains(key(change)))
                            .toList(),
                    client.heard,
                    () -> keys + ", -Dtrivet.seed=" + seed);
            client.watch.close();
        }
    }

    @Test
    void when_theLastRevisionIsAboutOtherKeys_then_theWatchEndsAllTheSame() throws Exception {
        Semaphore ready = new Semaphore(0);
        try (Watch watch = open(new WatchedKeys(Set.of(new KeyBytes(bytes("a"))), Set.of(), null), 1)) {
            assertEquals(new Watch.Begun(0), watch.poll(ready::release));
            assertNull(watch.poll(ready::release));
            ready.acquire(); // it has joined those that keep up
            assertNull(watch.poll(ready::release));
            apply(List.of(store), 1, new Command.Put(bytes("b"), bytes("1"), "", Condition.ALWAYS));
            assertTrue(ready.tryAcquire(30, TimeUnit.SECONDS));
            assertInstanceOf(Watch.Changes.class, watch.poll(ready::release));
            assertEquals(new Watch.WatchEnd(1), watch.poll(ready::release));
        }
    }

    /** @param first the next revision, one amid those that the takeover skips, and the last of them */
    @ParameterizedTest
    @ValueSource(longs = {2, 500_000_000, 1_000_000_001})
    void when_theClusterIsTakenOver_then_theWatchEndsAsCompacted(long first) throws Exception {
        apply(List.of(store), 1, new Command.Put(bytes("a"), bytes("1"), "", Condition.ALWAYS));
        WatchRequest request = new WatchRequest(WATCHED.get(0), Start.AT_ANY, first, false, Long.MAX_VALUE);
        Semaphore ready = new Semaphore(0);
        try (Watch watch = service.open(
                        request,
                        new Watcher(() -> true, false, new Quota(Long.MAX_VALUE)),
                        ReadOptions.linearizable(Duration.ofSeconds(9)),
                        Runnable::run)
                .join()) {
            assertNull(watch.poll(ready::release));
            ready.acquire(); // it has joined those that keep up
            assertNull(watch.poll(ready::release));
            apply(List.of(store), 2, new Command.TakeOver(1_000_000_000, Membership.NONE));
            assertTrue(ready.tryAcquire(30, TimeUnit.SECONDS));
            FailureException end = assertThrows(FailureException.class, () -> watch.poll(ready::release));
            assertEquals(
                    1_000_000_001,
                    assertInstanceOf(Failure.Compacted.class, end.failure()).compactedRevision());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_aMigrationIsAborted_then_theWatchEndsAsCompacted(boolean isInSnapshot) throws Exception {
        try (Store leader = Store.open(folder.resolve("leader"), "test", SMALL)) {
            List<Store> both = List.of(leader, store);
            CopiedRecord record = new CopiedRecord(bytes("a"), 9, 9, 1, 0, bytes("1"));
            Copy copy = new Copy(new Position(9, new byte[0]), new Position(9, null), List.of(record));
            apply(both, 1, new Command.RaiseLevel(Level.NEWEST));
            apply(both, 2, new Command.Migrate(7, new MigrationStep.Begin(9)));
            apply(both, 3, new Command.Migrate(7, copy));
            CountDownLatch inStep = new CountDownLatch(1);
            service.whenInStep(inStep::countDown);
            inStep.await();
            try (Watch watch = open(WATCHED.get(0), Long.MAX_VALUE)) {
                assertEquals(new Watch.Begun(9), watch.poll(() -> {}));

                for (int index = 4; leader.migration() != null; index++) {
                    apply(
                            isInSnapshot ? List.of(leader) : both,
                            index,
                            new Command.Migrate(0, new MigrationStep.Abort()));
                }
                if (isInSnapshot) {
                    leader.checkpoint(folder.resolve("snapshot"));
                    store.replaceWith(folder.resolve("snapshot"));
                }

                Poll.until(watch::hasFailed);
                FailureException end = assertThrows(FailureException.class, () -> watch.poll(() -> {}));
                assertEquals(
                        10,
                        assertInstanceOf(Failure.Compacted.class, end.failure()).compactedRevision());
            }
        }
    }

    @Test
    void when_aClientIsFarBehind_then_littleWaitsForItInMemory() throws Exception {
        for (int i = 1; i <= 3_000; i++) {
            apply(List.of(store), i, new Command.Put(bytes("a"), bytes("1"), "", Condition.ALWAYS));
        }
        WatchRequest request =
                new WatchRequest(new WatchedKeys(Set.of(), Set.of(), KeyRange.ALL), Start.AT, 1, false, 3_000);
        Semaphore ready = new Semaphore(0);
        long lastTold = 0;
        try (Watch watch = service.open(
                        request,
                        new Watcher(() -> true, false, new Quota(Long.MAX_VALUE)),
                        ReadOptions.linearizable(Duration.ofSeconds(9)),
                        Runnable::run)
                .join()) {
            for (boolean ended = false; !ended; ready.acquire(ended ? 0 : 1)) {
                long before = lastTold;
                Message next = watch.poll(ready::release);
                for (; next instanceof Watch.Changes changes; next = watch.poll(ready::release)) {
                    assertEquals(++lastTold, changes.set().revision());
                }
                assertTrue(lastTold - before <= Watch.MAX_PENDING, "so many waited: " + (lastTold - before));
                ended = next != null;
            }
        }
        assertEquals(3_000, lastTold);
    }

    /** As after SIGSTOP and SIGCONT, or when a virtual machine was moved. */
    @Test
    @Tag("gate")
    void when_theNodeStoodStill_then_itsWatchesOutlastThat() throws Exception {
        WatchRequest request =
                new WatchRequest(new WatchedKeys(Set.of(), Set.of(), KeyRange.ALL), Start.NOW, 0, false, 9);
        AtomicBoolean standsStill = new AtomicBoolean();
        Semaphore asked = new Semaphore(0);
        BooleanSupplier allowed = () -> { // asked by the thread that looks for a leader too
            if (standsStill.getAndSet(false)) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
                log.staleness = Duration.ofHours(1);
            } else {
                log.staleness = Duration.ZERO; // it hears its leader again
            }
            asked.release();
            return true;
        };
        try (Watch watch = service.openHere(
                        request,
                        new Watcher(allowed, false, new Quota(Long.MAX_VALUE)),
                        Duration.ofMillis(1_500),
                        service.here(Runnable::run))
                .join()) {
            standsStill.set(true);
            asked.drainPermits();
            assertTrue(asked.tryAcquire(3, 30, TimeUnit.SECONDS));
            assertInstanceOf(Watch.Begun.class, watch.poll(() -> {}));
        }
    }

    @Test
    void when_readingTheStoreThrowsAnError_then_eachWatchFails() throws Exception {
        apply(List.of(store), 1, new Command.Put(bytes("a"), bytes("1"), "", Condition.ALWAYS));
        FatalErrorHandler failing = (message, cause) -> {
            throw new AssertionError("expected by this test");
        };
        StoreAccess access = new Confirming(store).access(SystemScheduler.INSTANCE, 100, failing);
        StoreReads reads = new StoreReads(SystemScheduler.INSTANCE, access, store, 8 << 20);
        WatchRequest request =
                new WatchRequest(new WatchedKeys(Set.of(), Set.of(), KeyRange.ALL), Start.AT, 1, false, 9);
        store.close();
        for (int i = 0; i < 2; i++) {
            Semaphore ready = new Semaphore(0);
            Watch watch = new Watch(
                    i,
                    request,
                    WatchStart.of(request, 1, 0, 1),
                    () -> true,
                    new LiveChanges(SystemScheduler.INSTANCE, () -> 1, reads, 8 << 20, rewritten -> {}),
                    reads,
                    gone -> {});
            assertNull(watch.poll(ready::release));
            assertTrue(ready.tryAcquire(30, TimeUnit.SECONDS));
            assertThrows(FailureException.class, () -> watch.poll(ready::release));
        }
    }

    private static byte[] key(String change) {
        return bytes(change.substring(change.lastIndexOf(' ') + 1));
    }

    private void apply(List<Store> stores, long index, Command command) {
        for (Store store : stores) {
            byte[] data = ProposalCodec.encode(new Proposal(1_000 + index, command));
            store.apply(List.of(new Entry(index, 1, ByteBuffer.wrap(data))));
        }
    }

    /** Most are short, and some longer than what memory holds of a revision. */
    private Command transaction() {
        revision++;
        byte[] value = new byte[random.nextInt(100) == 0 ? 700_000 : random.nextInt(5_000)];
        List<Operation> operations = new ArrayList<>();
        for (String key : new TreeSet<>(List.of(key(), key(), key(), key(), key()))) {
            operations.add(new Operation.Put(bytes(key), value, "", Lifetime.FOREVER));
            expected.add(revision + " put " + key);
        }
        return new Command.Transaction(List.of(), operations, List.of());
    }

    private String key() {
        return "" + (char) ('a' + random.nextInt(4)) + random.nextInt(4);
    }

    /** A log that this node has whole whenever it is asked. */
    private static final class Confirming extends AppliedLog {
        private volatile Duration staleness = Duration.ZERO;

        Confirming(Store store) {
            super(store);
        }

        @Override
        public CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> revisionReached(long revision, Deadline deadline) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Long> loggedRevision(Deadline deadline, Executor thread) {
            return CompletableFuture.completedFuture(0L);
        }

        @Override
        public Duration staleness() {
            return staleness;
        }
    }
}
