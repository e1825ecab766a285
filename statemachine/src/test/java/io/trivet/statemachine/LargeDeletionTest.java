package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.LockRequest;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.history.HistoryRequest;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.CompactedDeletions;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deletion, and its compaction, that are written in several steps. {@link StoreModelTest} has their results. */
@Tag("gate")
class LargeDeletionTest {
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20, 8 << 20);
    private static final KeyRange RANGE = KeyRange.ofPrefix(key("old/"));
    private static final int RECORDS = 3_000;
    private static final int LOCK = RECORDS - 2;
    private static final long LEASE = 7;

    private static final Command.Transaction DELETION = transaction(
            put(key("a"), 1, Lifetime.FOREVER),
            new Operation.DeleteRange(RANGE.from(old(RECORDS / 2)), 0),
            put(key("z"), 1, Lifetime.FOREVER),
            new Operation.DeleteRange(RANGE, 0));

    private static final Command LARGE = DELETION.large(Long.MAX_VALUE);

    @TempDir
    private Path folder;

    private Store store;
    private int copies;

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", OPTIONS);
        apply(store, new Command.RaiseLevel(Level.NEWEST));
        apply(store, new Command.GrantLease(LEASE, 60_000, "60s"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Writes records of all kinds, and a lock with a waiter. */
    private void fill() {
        List<Lifetime> lifetimes = List.of(Lifetime.FOREVER, new Lifetime.Ttl(60_000), new Lifetime.OfLease(LEASE));
        apply(
                store,
                transaction(IntStream.range(0, RECORDS)
                        .filter(i -> i != LOCK)
                        .mapToObj(i -> put(old(i), i % 10 == 0 ? 2_000 : 10, lifetimes.get(i % 3)))
                        .toArray(Operation[]::new)));
        for (byte ticket = 1; ticket <= 2; ticket++) {
            LockRequest request = new LockRequest(new byte[] {ticket}, key("v"), "", new Lifetime.Ttl(9_000), "9s");
            apply(store, new Command.Lock(old(LOCK), request, true));
        }
    }

    @Test
    void when_aDeletionCrashesAfterAnyStep_then_theStoreOpensWithTheRowsOfAnOrdinaryOne() {
        fill();
        String expected;
        try (Store twin = Store.open(crashed(), "test", OPTIONS)) {
            apply(twin, DELETION);
            expected = digest(twin);
        }
        List<Path> crashes = new ArrayList<>();

        applyInSteps(LARGE, () -> crashes.add(crashed()));

        assertEquals(expected, digest(store));
        assertArrayEquals(
                new byte[] {2}, store.read(old(LOCK)).record().holder().ticket());
        requireFinishedAtOpen(crashes, Meta.DELETING, expected);
    }

    @Test
    void when_aDeletionCrashesBeforeItsFirstChange_then_authorAndQuotaAreAsWithoutTheCrash() {
        fill();
        apply(store, new Command.SetQuota(key("old/"), 1, 1));
        Command all = transaction(new Operation.DeleteRange(RANGE, 0)).large(Long.MAX_VALUE);
        List<Path> crashes = new ArrayList<>();

        applyInSteps(TestLog.entryOfRoot(store.appliedIndex() + 1, all), () -> {
            if (crashes.size() < 2) {
                crashes.add(crashed());
            }
        });

        HistoryRequest last = new HistoryRequest(RANGE, HistoryRequest.END, false, 1, 1);
        assertEquals(
                "root",
                store.view(view -> view.history(last))
                        .items()
                        .getFirst()
                        .stamp()
                        .author());
        assertEquals(1, store.view(StoreView::quotas).getFirst().keys());
        requireFinishedAtOpen(crashes, Meta.DELETING, digest(store));
    }

    @Test
    void when_itsCompactionCrashesAfterAnyStep_then_theStoreOpensCompacted() {
        fill();
        apply(store, LARGE);
        List<Path> crashes = new ArrayList<>();

        applyInSteps(new Command.Compact(store.revision(), true), () -> crashes.add(crashed()));

        assertEquals(0, store.view(StoreView::audit).changes());
        requireFinishedAtOpen(crashes, Meta.COMPACTING, digest(store));
    }

    private static void requireFinishedAtOpen(List<Path> crashes, byte[] plan, String expected) {
        int unfinished = 0;
        for (Path crashed : crashes) {
            try (Database rows = Database.openToRead(crashed, OPTIONS)) {
                unfinished += rows.get(Family.META, plan) == null ? 0 : 1;
            }
            try (Store opened = Store.open(crashed, "test", OPTIONS)) {
                assertEquals(expected, digest(opened));
                assertEquals(opened.keys(), opened.view(StoreView::audit).keys());
            }
        }
        assertTrue(unfinished >= 2, unfinished + " steps");
    }

    @Test
    void when_aDeletionIsUnderWay_then_readersSeeNothingOfIt_andCheckpointsWait() {
        fill();
        long revision = store.revision();
        String before = digest(store);
        List<CompletableFuture<Path>> checkpoints = new ArrayList<>();

        applyInSteps(LARGE, () -> {
            requireUntouched(revision, before);
            Path target = folder.resolve("checkpoint" + checkpoints.size());
            checkpoints.add(CompletableFuture.supplyAsync(
                    () -> {
                        store.checkpoint(target);
                        return target;
                    },
                    task -> new Thread(task).start()));
            store.flush();
        });

        assertEquals(revision + 1, store.revision());
        assertNull(store.read(old(0)).record());
        assertEquals(1, count(0));
        assertEquals(RECORDS, count(revision));
        for (CompletableFuture<Path> checkpoint : checkpoints) {
            try (Database rows = Database.openToRead(checkpoint.join(), OPTIONS)) {
                assertEquals(store.state(), Meta.state(rows));
            }
        }
    }

    private void requireUntouched(long revision, String digest) {
        assertEquals(revision, store.revision());
        assertEquals(digest, digest(store));
        assertEquals(RECORDS, count(0));
        assertEquals(new Read(revision, null), store.read(key("a")));
        for (int i : new int[] {0, RECORDS / 2, LOCK, RECORDS - 1}) {
            Read read = store.read(old(i));
            assertEquals(revision, read.revision());
            assertTrue(read.record().modRevision() <= revision);
            assertNotNull(((PastRead.At) store.readAt(old(i), revision)).read().record());
        }
    }

    @Test
    void when_aDeletionFailsInTheMiddle_then_nobodyGetsHalfOfIt() {
        fill();
        long revision = store.revision();
        String before = digest(store);
        int[] steps = {0};

        assertThrows(
                StoreException.class,
                () -> applyInSteps(LARGE, () -> {
                    if (++steps[0] == 3) {
                        throw new StoreException("the disk has failed");
                    }
                }));

        requireUntouched(revision, before);
        assertThrows(StoreException.class, () -> store.checkpoint(folder.resolve("checkpoint")));
        store.close();
        store = Store.open(folder.resolve("store"), "test", OPTIONS);
        assertEquals(revision + 1, store.revision());
        assertEquals(1, count(0));
    }

    @Test
    void when_aDeletionIsDone_then_listenersAreSentItsRevision_andNoPartOfIt() {
        fill();
        List<String> calls = new ArrayList<>();
        store.listen(new ChangeListener() {
            @Override
            public void changed(List<KeyChange> changes) {
                calls.add("changed " + changes.get(0).revision());
            }

            @Override
            public void changedMany(long revision) {
                calls.add("many " + revision + " of " + store.revision());
            }

            @Override
            public void replaced() {
                calls.add("replaced");
            }
        });
        long index = store.appliedIndex();
        long revision = store.revision();

        store.apply(List.of(
                entry(index + 1, TestLog.put("b", "")),
                entry(index + 2, LARGE),
                entry(index + 3, TestLog.put("b", ""))));

        assertEquals(
                List.of(
                        "changed " + (revision + 1),
                        "many " + (revision + 2) + " of " + (revision + 2),
                        "changed " + (revision + 3)),
                calls);
    }

    @Test
    void when_theHistoryWouldNotFit_then_nothingIsDeleted() {
        fill();
        long revision = store.revision();

        assertEquals(
                new Outcome.OutOfSpace(revision, "the history of this deletion would take more than 2 MiB"),
                apply(store, DELETION.large(2 << 20)));

        assertEquals(revision, store.revision());
        assertEquals(RECORDS, count(0));
    }

    @Test
    void when_aDeletionMakesRoomInAFullLease_then_aPutOfTheSameTransactionFits() {
        Lifetime lease = new Lifetime.OfLease(LEASE);
        for (int i = 0; i < 63; i++) {
            apply(store, transaction(put(key("old/" + i), 1 << 20, lease)));
        }
        Operation more = put(key("new"), 2 << 20, lease);
        Operation other = new Operation.DeleteRange(KeyRange.ofPrefix(key("other/")), 0);
        Operation two = new Operation.DeleteRange(new KeyRange(key("old/10"), key("old/12")), 0);

        Outcome full = apply(store, transaction(other, more).large(Long.MAX_VALUE));
        assertEquals(Outcome.Reason.LEASE_FULL, ((Outcome.NotPossible) full).reason());
        assertInstanceOf(
                Outcome.Transacted.class, apply(store, transaction(two, more).large(Long.MAX_VALUE)));
    }

    @Test
    void when_aRangeIsAboveTheLimitsOfATransaction_then_aLargeOneDeletesItAtOneRevision() {
        int records = TransactionRun.MAX_CHANGES + 1_000;
        for (int from = 0; from < records; from += 1_000) {
            apply(
                    store,
                    transaction(IntStream.range(from, from + 1_000)
                            .mapToObj(i -> put(key("old/" + i), 0, Lifetime.FOREVER))
                            .toArray(Operation[]::new)));
        }
        long revision = store.revision();
        Command.Transaction all = transaction(new Operation.DeleteRange(RANGE, 0));

        assertEquals(new Outcome.NotPossible(revision, Outcome.Reason.TOO_LARGE, 0), apply(store, all));
        assertEquals(
                new Outcome.Transacted(revision + 1, true, List.of(new OperationResult.Deleted(records))),
                apply(store, all.large(Long.MAX_VALUE)));
        assertEquals(0, store.keys());
        assertEquals(records, count(revision));

        apply(store, new Command.Compact(revision + 1, true));
        Path checkpoint = folder.resolve("checkpoint");
        store.checkpoint(checkpoint);
        try (Database rows = Database.openToRead(checkpoint, OPTIONS)) {
            CompactedDeletions summary = CompactedDeletions.of(rows);
            for (int i = 0; i < records; i += 997) {
                assertEquals(revision + 1, summary.last(KeyRange.ofKey(key("old/" + i))));
            }
            assertEquals(0, summary.last(KeyRange.ofPrefix(key("quiet/"))));
        }
    }

    @Test
    void when_aPlanIsStored_then_itsBytesAreTheAgreedOnes() {
        List<LargeDeletion.Part> parts = List.of(new LargeDeletion.Part(key("a"), key("b"), 2, 3));
        String bytes = "00000001" + "0000000161" + "0000000162" + "00000002" + "00000003";
        assertEquals("01" + bytes, Rows.hex(new LargeDeletion(parts, "").encode()));
        assertEquals("02" + bytes + "000000016e", Rows.hex(new LargeDeletion(parts, "n").encode()));
    }

    /** Applies a command, and calls back after each of its steps. */
    private void applyInSteps(Command command, Runnable afterStep) {
        applyInSteps(entry(store.appliedIndex() + 1, command), afterStep);
    }

    private void applyInSteps(Entry only, Runnable afterStep) {
        store.apply(List.of(only), entry -> true, index -> {
            if (StackWalker.getInstance()
                    .walk(calls -> calls.anyMatch(call -> call.getMethodName().equals("writeStep")))) {
                afterStep.run();
            }
        });
    }

    /** The directory that kill -9 would leave right after a flush. */
    private Path crashed() {
        store.flush();
        Path copy = folder.resolve("crashed" + copies++);
        try {
            Rows.copyAsCrashed(folder.resolve("store"), copy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return copy;
    }

    /** @param revision 0 for the newest */
    private long count(long revision) {
        long count = 0;
        for (KeyRange rest = RANGE; rest != null; ) {
            ListRequest request = new ListRequest(rest, revision, false, Detail.COUNT, Folding.NONE, 1, 1);
            ListResult.Page page = (ListResult.Page) store.view(view -> view.list(request));
            count += page.count();
            rest = page.rest();
        }
        return count;
    }

    private static String digest(Store of) {
        return HexFormat.of().formatHex(of.view(StoreView::digest));
    }

    private static Outcome apply(Store to, Command command) {
        return TestLog.apply(to, List.of(entry(to.appliedIndex() + 1, command))).get(0);
    }

    /** The keys are long, so that few records take several steps. */
    private static byte[] old(int number) {
        return key("old/" + (10_000 + number) + "k".repeat(1_000));
    }

    private static Operation put(byte[] key, int valueBytes, Lifetime lifetime) {
        return new Operation.Put(key, new byte[valueBytes], "", lifetime);
    }

    private static Command.Transaction transaction(Operation... operations) {
        return new Command.Transaction(List.of(), List.of(operations), List.of());
    }
}
