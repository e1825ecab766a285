package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.key;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.checkpoint.RestoredStore;
import io.trivet.statemachine.command.AccountChange;
import io.trivet.statemachine.command.AccountChange.Login;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.CopiedRecord;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.MigrationStep.Abort;
import io.trivet.statemachine.command.MigrationStep.Begin;
import io.trivet.statemachine.command.MigrationStep.CopiedLease;
import io.trivet.statemachine.command.MigrationStep.Copy;
import io.trivet.statemachine.command.MigrationStep.Finish;
import io.trivet.statemachine.command.MigrationStep.Follow;
import io.trivet.statemachine.command.MigrationStep.Position;
import io.trivet.statemachine.command.MigrationStep.Recall;
import io.trivet.statemachine.command.MigrationStep.SetLeases;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.Outcome.Reason;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of a migration. After each the store must agree with itself. */
class MigrationTest {
    private static final long ETCD = 77;
    private static final long LEASE = 0x694d;
    private static final byte[] FIRST = {};

    @TempDir
    private Path folder;

    private final List<Entry> log = new ArrayList<>();

    @AutoClose
    private Store store;

    private long time = 1_000;

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", Rows.SMALL);
        apply(new Command.RaiseLevel(Level.NEWEST));
    }

    private Outcome apply(Command command) {
        byte[] data = ProposalCodec.encode(new Proposal(time, time, List.of(new Write(command))), store.level());
        log.add(new Entry(log.size() + 1L, 1, ByteBuffer.wrap(data)));
        Outcome outcome =
                TestLog.apply(store, log.subList(log.size() - 1, log.size())).get(0);
        store.view(StoreView::audit);
        return outcome;
    }

    private void step(MigrationStep step) {
        assertInstanceOf(Outcome.Migrated.class, apply(new Command.Migrate(ETCD, step)));
    }

    private void refused(Reason reason, Command command) {
        assertEquals(
                reason,
                assertInstanceOf(Outcome.NotPossible.class, apply(command)).reason());
    }

    private void refused(Reason reason, MigrationStep step) {
        refused(reason, new Command.Migrate(ETCD, step));
    }

    private static CopiedRecord record(
            String key, long created, long modified, long version, long lease, String value) {
        return new CopiedRecord(key(key), created, modified, version, lease, key(value));
    }

    /** Revision 50, with a short value, a long one and one with a lease. */
    private void copy() {
        step(new Begin(50));
        step(new Copy(
                new Position(50, FIRST),
                new Position(50, key("c")),
                List.of(record("a", 3, 9, 4, 0, "x"), record("b", 50, 50, 1, 0, "b".repeat(9_000)))));
        step(new Copy(
                new Position(50, key("c")),
                new Position(50, null),
                List.of(record("c", 50, 50, 1, LEASE, "c".repeat(9_000)))));
        step(new SetLeases(List.of(new CopiedLease(LEASE, 60, 20))));
    }

    private String describe(String key) {
        KeyRecord record = store.read(key(key)).record();
        return record == null
                ? "none"
                : record.createRevision() + " " + record.modRevision() + " " + record.version() + " " + record.lease()
                        + " " + (char) record.value()[0];
    }

    private ChangesResult changes(long revision) {
        return store.view(view -> view.changes(new ChangesRequest(revision, 0, key -> true, 1, 1 << 20)));
    }

    private List<String> changed(long revision) {
        return assertInstanceOf(ChangesResult.Page.class, changes(revision)).changes().stream()
                .map(change -> change.change().kind() + " " + new String(change.key(), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void when_recordsAreCopiedAndFollowed_then_theyHaveTheNumbersOfEtcd() {
        copy();
        step(new Follow(List.of(
                record("a", 3, 51, 5, 0, "y"), CopiedRecord.deletion(key("b"), 52), record("d", 52, 52, 1, 0, "z"))));
        step(new Finish(52, List.of()));

        assertEquals(
                List.of("3 51 5 0 y", "none", "50 50 1 " + LEASE + " c", "52 52 1 0 z"),
                Stream.of("a", "b", "c", "d").map(this::describe).toList());
        assertEquals(List.of("DELETE b", "PUT d"), changed(52));
        assertEquals(53, apply(TestLog.put("a", "new")).revision());
        assertEquals("3 53 6 0 n", describe("a"));
    }

    @Test
    void when_aMigrationRuns_then_clientsDoNotWriteAndNoLeaseExpires() {
        copy();
        refused(Reason.MIGRATING, TestLog.put("a", "y"));
        refused(Reason.MIGRATING, new Command.RevokeLease(LEASE));
        refused(Reason.MIGRATING, new Command.GrantLease(0, 1_000, "1s"));
        time += 30_000;
        apply(new Command.Expire(List.of(), List.of(LEASE)));
        assertEquals(3, store.keys());

        step(new SetLeases(List.of(new CopiedLease(LEASE, 60, 20))));
        step(new Finish(50, List.of()));
        time += 19_000;
        apply(new Command.Expire(List.of(), List.of(LEASE)));
        assertEquals(3, store.keys());
        time += 2_000;
        apply(new Command.Expire(List.of(), List.of(LEASE)));
        assertEquals("none", describe("c"));
    }

    @Test
    void when_aStepDoesNotFit_then_itChangesNothing() {
        refused(Reason.MIGRATION_ELSEWHERE, new Follow(List.of(record("a", 1, 1, 1, 0, "x"))));
        copy();
        refused(
                Reason.MIGRATION_ELSEWHERE,
                new Copy(new Position(50, key("c")), new Position(50, null), List.of(record("c", 2, 2, 1, 0, "x"))));
        refused(Reason.MIGRATION_ELSEWHERE, new Follow(List.of(record("d", 52, 52, 1, 0, "x"))));
        refused(
                Reason.MIGRATION_DIFFERS,
                new Follow(List.of(record("d", 51, 51, 1, 0, "x"), record("a", 3, 51, 7, 0, "y"))));
        refused(Reason.MIGRATION_DIFFERS, new Follow(List.of(CopiedRecord.deletion(key("d"), 51))));
        refused(Reason.MIGRATION_ELSEWHERE, new Begin(49));
        refused(Reason.MIGRATION_ELSEWHERE, new Finish(51, List.of()));
        refused(Reason.MIGRATION_ELSEWHERE, new Command.Migrate(ETCD + 1, new Begin(60)));
        assertEquals("50 3 9 4 0 x none", store.revision() + " " + describe("a") + " " + describe("d"));

        step(new Finish(50, List.of()));
        refused(Reason.MIGRATION_ELSEWHERE, new Begin(60));
        refused(Reason.MIGRATION_ELSEWHERE, new Abort());
        assertEquals(3, store.keys());
    }

    @Test
    void when_theUsersOfEtcdCannotCome_then_noneDoesAndTheStoreStaysClosed() {
        copy();
        List<AccountChange> users = IntStream.rangeClosed(0, 10_000)
                .<AccountChange>mapToObj(
                        i -> new AccountChange.PutUser("u" + i, "u" + i, key("hash"), new Login(FIRST, 0, List.of())))
                .toList();
        refused(Reason.TOO_MANY_TOKENS, new Finish(50, users));
        assertFalse(store.accounts().hasUsersOrRoles());

        apply(new Command.ChangeAccounts(store.accounts().revision(), users.get(0)));
        refused(Reason.MIGRATION_DIFFERS, new Finish(50, List.of(users.get(1), new AccountChange.Enable(true))));
        assertEquals(0, store.view(StoreView::migratedAt));
        step(new Finish(50, List.of()));
        assertEquals(50, store.view(StoreView::migratedAt));
    }

    @Test
    void when_aWholeCopyIsRestored_then_itIsOpen() {
        copy();
        store.close();
        RestoredStore.rebase(folder.resolve("store"), "test", 100, Rows.SMALL);
        store = Store.open(folder.resolve("store"), "test", Rows.SMALL);
        assertEquals(
                151,
                assertInstanceOf(Outcome.Written.class, apply(TestLog.put("a", "y")))
                        .revision());
    }

    @Test
    void when_notAllKeysAreCopied_then_itCannotBeFinished() {
        step(new Begin(50));
        refused(Reason.MIGRATION_ELSEWHERE, new Finish(50, List.of()));
    }

    @Test
    void when_theCopyBeginsAgain_then_theHistoryIsGoneAndAReplayGivesTheSameStore() {
        copy();
        step(new Follow(List.of(record("b", 50, 51, 2, 0, "y".repeat(9_000)))));
        step(new Begin(90));
        step(new Copy(
                new Position(90, FIRST),
                new Position(91, null),
                List.of(CopiedRecord.deletion(key("b"), 0), record("c", 50, 91, 2, 0, "z".repeat(9_000)))));
        assertInstanceOf(ChangesResult.Compacted.class, changes(91));
        step(new Recall(91, List.of(key("c"))));
        assertEquals(List.of("PUT c"), changed(91));

        try (Store replayed = Store.open(folder.resolve("replayed"), "test", Rows.SMALL)) {
            replayed.apply(log);
            assertArrayEquals(store.view(StoreView::digest), replayed.view(StoreView::digest));
        }
        store.close();
        store = Store.open(folder.resolve("store"), "test", Rows.SMALL);
        refused(Reason.MIGRATING, TestLog.put("a", "y"));
        assertEquals("none", describe("b"));
    }

    @Test
    void when_itIsAborted_then_nothingIsLeftAndClientsWrite() {
        copy();
        step(new Abort());
        refused(Reason.MIGRATION_ELSEWHERE, new Finish(50, List.of()));
        while (store.migration() != null) {
            step(new Abort());
        }
        assertEquals(0, store.keys());
        assertEquals(List.of(), store.view(view -> view.leases(0, 9)));
        assertEquals(52, apply(TestLog.put("a", "y")).revision());
    }

    @ParameterizedTest
    @CsvSource({"8, 50, 50", "9, 51, 52"})
    void when_anAbortDeletesRecordsInSteps_then_eachTakesARevisionAtLevel9(int level, long first, long last) {
        store.clear();
        apply(new Command.RaiseLevel(level));
        List<CopiedRecord> records = IntStream.range(0, 5_001)
                .mapToObj(i -> record("k" + i, 1, 1, 1, 0, ""))
                .toList();
        step(new Begin(50));
        step(new Copy(new Position(50, FIRST), new Position(50, null), records));
        step(new Abort());
        assertEquals(List.of(1L, first, first + 1), List.of(store.keys(), store.revision(), store.firstChange()));
        while (store.migration() != null) {
            step(new Abort());
        }
        assertEquals(List.of(0L, last, last + 1), List.of(store.keys(), store.revision(), store.firstChange()));
    }

    @ParameterizedTest
    @CsvSource({"9, 0", "10, 44"})
    void when_keysAreLong_then_aStepOfAnAbortDeletesFewerAtLevel10(int level, long left) {
        store.clear();
        apply(new Command.RaiseLevel(level));
        List<CopiedRecord> records = IntStream.range(100, 400)
                .mapToObj(i -> record(i + "k".repeat(32_765), 1, 1, 1, 0, ""))
                .toList();
        step(new Begin(50));
        step(new Copy(new Position(50, FIRST), new Position(50, null), records));
        step(new Abort());
        assertEquals(left, store.keys());
    }

    @Test
    void when_anotherMigrationFollowsAnAbort_then_noCachedValueIsMixedUp() {
        ListRequest all = new ListRequest(
                KeyRange.ALL, 0, false, ListRequest.Detail.RECORD, ListRequest.Folding.NONE, 10, 1 << 20);
        copyLong("x");
        try (HeldView before = store.hold()) {
            while (store.migration() != null) {
                step(new Abort());
            }
            copyLong("y");
            ListResult.Entry old =
                    ((ListResult.Page) before.list(all)).entries().get(0);
            assertEquals('x', ((ListResult.Found) old).fields().bytes()[0]);
        }
        assertEquals("1 1 1 0 y", describe("k"));
    }

    private void copyLong(String letter) {
        long revision = store.revision();
        step(new Begin(revision));
        step(new Copy(
                new Position(revision, FIRST),
                new Position(revision, null),
                List.of(record("k", 1, 1, 1, 0, letter.repeat(2_000)))));
    }

    @Test
    void when_itIsAbortedAfterACount_then_theNextCountHasOnlyNewKeys() {
        List<CopiedRecord> records = IntStream.range(0, 2_500)
                .mapToObj(i -> record("k" + i, 1, 1, 1, 0, ""))
                .toList();
        step(new Begin(50));
        step(new Copy(new Position(50, FIRST), new Position(50, null), records));
        assertEquals(2_500, Rows.count(store, KeyRange.ALL));
        try (HeldView before = store.hold()) {
            while (store.migration() != null) {
                step(new Abort());
            }
            before.list(Rows.counting(KeyRange.ALL)); // must leave nothing in the cache
        }
        apply(TestLog.put("a", "y"));

        assertEquals(1, Rows.count(store, KeyRange.ALL));
    }

    @Test
    void when_aClusterIsTakenOver_then_itsFirstRevisionHasNoChangesAndIsNotCompacted() {
        apply(TestLog.put("a", "x"));
        apply(new Command.TakeOver(1_000, Membership.NONE));
        assertEquals(List.of(), changed(store.revision()));
        assertInstanceOf(ChangesResult.Compacted.class, changes(store.revision() - 1));
    }
}
