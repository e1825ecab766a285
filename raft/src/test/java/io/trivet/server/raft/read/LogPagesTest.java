package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.Corruption;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.log.LogRecord;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.node.Voters;
import io.trivet.server.raft.read.LogPage.Previous;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.MigrationStep;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.storage.StoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real log and store, which begin with an entry of Raft and one that raises the level. The leader's clock runs backwards. */
class LogPagesTest {
    private static final String VALUE = "a value that the log has once";

    @TempDir
    private Path folder;

    private final List<Corruption> damages = new ArrayList<>();

    @AutoClose
    private SegmentedLog log;

    @AutoClose
    private Store store;

    private long index;
    private long term = 1;
    private long firstTerm;
    private boolean isStopped;
    private LongSupplier raftApplied = () -> index;
    private BeforeRead beforeRead = read -> {};

    private interface BeforeRead {
        void run(long index) throws IOException;
    }

    @BeforeEach
    void open() throws IOException {
        log = SegmentedLog.open(Files.createDirectory(folder.resolve("log")), (at, kind, data) -> {});
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        elect();
        commit(new Command.RaiseLevel(Level.NEWEST));
    }

    private void elect() throws IOException {
        Voters voters = new Voters(List.of(new Address("127.0.0.1", 1)), List.of());
        log.append(List.of(EntryCodec.configuration(new EntryId(++index, ++term), voters)));
    }

    private static Command put(int bytes) {
        return new Command.Put(new byte[] {'k'}, new byte[bytes], "", Condition.ALWAYS);
    }

    private Entry next(Command command) {
        index++;
        byte[] proposal = ProposalCodec.encode(new Proposal(9_000 - index, command), store.level());
        return new Entry(index, term, ByteBuffer.wrap(proposal));
    }

    private static LogRecord record(Entry entry) {
        byte[] proposal = new byte[entry.data().remaining()];
        entry.data().get(0, proposal);
        return EntryCodec.proposal(new EntryId(entry.index(), entry.term()), proposal);
    }

    private Entry commit(Command command) throws IOException {
        Entry entry = next(command);
        log.append(List.of(record(entry)));
        store.apply(List.of(entry));
        return entry;
    }

    private static Previous stamp(Entry entry) {
        return new Previous(entry.index(), entry.term(), ProposalCodec.wallMillis(entry.data()));
    }

    private LogPages pages() {
        return new LogPages(
                at -> {
                    beforeRead.run(at);
                    return log.read(at);
                },
                store,
                () -> raftApplied.getAsLong(),
                firstTerm,
                () -> isStopped,
                damages::add);
    }

    private LogPage after(long after) {
        return pages().read(OptionalLong.of(after));
    }

    private Failure failure(long after) {
        return assertThrows(FailureException.class, () -> after(after)).failure();
    }

    @Test
    void when_raftHasEntriesOfItsOwn_then_theyOnlyAdvanceTheLastIndex() throws IOException {
        Entry first = commit(put(1));
        elect();
        elect();
        Entry second = commit(put(2));
        elect();

        assertEquals(new LogPage(stamp(first), List.of(second), 7, false, 3, true), after(5));
        assertEquals(new Previous(0, 0, 0), after(1).previous());
        assertEquals(3, after(0).entries().size());
        LogPage empty = new LogPage(stamp(second), List.of(), 7, false, 3, true);
        assertEquals(empty, after(6));
        assertEquals(empty, after(1_000));
        assertEquals(empty, pages().read(OptionalLong.empty()));
    }

    @Test
    void when_anEntryIsNotAppliedYet_then_noPageHasIt() throws IOException {
        Entry applied = commit(put(1));
        log.append(List.of(record(next(put(2)))));
        raftApplied = () -> 0; // as after a start

        assertEquals(List.of(applied), after(2).entries());
        assertEquals(3, after(2).last());
    }

    @Test
    void when_anEntryIsAppliedWhileThePageBegins_then_itIsNotSkipped() throws IOException {
        LogPages pages = pages();
        Entry entry = next(put(1));
        log.append(List.of(record(entry)));
        raftApplied = () -> {
            store.apply(List.of(entry));
            return entry.index();
        };

        assertEquals(List.of(entry), pages.read(OptionalLong.of(2)).entries());
    }

    @Test
    void when_aCommandTakesItsOwnPath_then_theStoreAndTheLogNameTheSamePreviousEntry() throws IOException {
        Membership members = new Membership(0, List.of(new Member("a", "i", "a:1", "a:2")), List.of());
        for (Command command : List.of(
                new Command.Migrate(7, new MigrationStep.Begin(50)),
                new Command.Compact(1_000),
                new Command.Check(false),
                new Command.TakeOver(100, members),
                new Command.RaiseLevel(Level.NEWEST),
                put(1))) {
            Entry entry = commit(command);
            elect();
            long after = index;
            assertEquals(stamp(entry), after(after).previous(), command::toString);
            commit(new Command.Compact(0));
            assertEquals(stamp(entry), after(after).previous(), command::toString);
        }
        assertTrue(store.revision() >= 150, "the migration and the takeover were done");
    }

    @Test
    void when_theLogIsLong_then_pagesHaveAtLeastOneEntry_andExactRevisionsWhileTheyAreKnown() throws IOException {
        Entry large = commit(put(LogPages.FULL_BYTES + 1));
        Entry half = commit(put(LogPages.FULL_BYTES / 2));
        elect();
        Entry otherHalf = commit(put(LogPages.FULL_BYTES / 2));
        commit(put(1));

        assertEquals(List.of(large), after(2).entries());
        assertEquals(new LogPage(stamp(large), List.of(half, otherHalf), 6, true, 4, true), after(3));

        List<Entry> many = new ArrayList<>();
        while (many.size() < 1_100) {
            many.add(next(put(1)));
        }
        log.append(many.stream().map(LogPagesTest::record).toList());
        store.apply(many);
        assertFalse(after(3).isExact());
        assertEquals(store.revision(), after(3).revision());
    }

    @Test
    void when_theLogIsCompacted_then_aPageBeginsAtItsFirstEntryAtTheEarliest() throws IOException {
        commit(put(1));
        Entry kept = commit(put(2));
        elect();
        log.truncatePrefix(kept.index());

        assertInstanceOf(Failure.Compacted.class, failure(2));
        assertEquals(List.of(kept), after(3).entries());
        assertNull(after(3).previous());

        log.truncatePrefix(index + 1);
        assertInstanceOf(Failure.Compacted.class, failure(3));
        assertEquals(new LogPage(stamp(kept), List.of(), 5, false, 3, true), after(4));
    }

    @Test
    void when_aNodeStartsWithACompactedLog_then_itsFirstWriteFollowsTheStampOfItsStore() throws IOException {
        Entry old = commit(put(1));
        elect();
        log.truncatePrefix(index + 1);
        LogPages pages = pages();
        elect();
        Entry next = commit(put(2));

        for (long after = old.index(); after < next.index(); after++) {
            assertEquals(new LogPage(stamp(old), List.of(next), 6, false, 3, true), pages.read(OptionalLong.of(after)));
        }
        assertThrows(FailureException.class, () -> pages.read(OptionalLong.of(old.index() - 1)));
    }

    @Test
    void when_archiversPollInTurn_then_eachGetsTheCompactedStamp_butNoneThatIsUnproved() throws IOException {
        LogPages pages = pages();
        Entry old = commit(put(1));
        pages.read(OptionalLong.empty());
        elect();
        OptionalLong polled = OptionalLong.of(pages.read(OptionalLong.empty()).last());
        log.truncatePrefix(index + 1);
        for (int archiver = 0; archiver < 3; archiver++) {
            commit(put(2));
            assertEquals(stamp(old), pages.read(polled).previous());
        }

        Entry unseen = commit(put(3));
        log.truncatePrefix(index + 1);
        commit(put(4));
        assertNull(pages.read(OptionalLong.of(unseen.index())).previous());
        assertThrows(FailureException.class, () -> pages.read(OptionalLong.of(unseen.index() - 1)));
    }

    @Test
    void when_theLogIsCompactedWhileAPageIsRead_then_thereIsNoPage() throws IOException {
        commit(put(1));
        commit(put(2));
        commit(put(3));
        beforeRead = at -> log.truncatePrefix(at == 4 ? 5 : 1);

        assertInstanceOf(Failure.Compacted.class, failure(2));
    }

    @Test
    void when_aSnapshotHasReplacedTheStoreButNotYetTheLog_then_uncommittedEntriesAreNotSent() throws IOException {
        log.append(List.of(record(next(put(LogPages.FULL_BYTES))), record(next(put(1)))));
        index = 3;
        term++;
        store.apply(List.of(next(put(2))));
        assertInstanceOf(Failure.Compacted.class, failure(2), "the log has another entry at that index");

        store.apply(List.of(next(put(3))));
        assertInstanceOf(Failure.Compacted.class, failure(2), "the log is shorter");
    }

    @Test
    void when_aTakeoverIsNotAppliedYet_orTheReplicaHasHalted_then_thereIsNoPage() throws IOException {
        firstTerm = ++term;
        assertEquals(
                Cause.STARTING,
                assertInstanceOf(Failure.Unavailable.class, failure(2)).cause());

        commit(put(1));
        assertEquals(1, after(2).entries().size());

        isStopped = true;
        assertEquals(
                Cause.STOPPING,
                assertInstanceOf(Failure.Unavailable.class, failure(3)).cause());
    }

    private static byte[] flipped(byte[] bytes) {
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(VALUE)] ^= 1;
        return bytes;
    }

    private static Command putOfValue() {
        return new Command.Put(new byte[1], VALUE.getBytes(StandardCharsets.UTF_8), "", Condition.ALWAYS);
    }

    private void assertCorrupt() {
        assertEquals(
                "log_unreadable",
                assertInstanceOf(Failure.Failed.class, failure(2)).code());
        assertEquals(
                List.of(Corruption.Kind.LOG),
                damages.stream().map(Corruption::kind).toList());
    }

    @Test
    void when_theFileIsCorrupt_then_thatIsReported() throws IOException {
        commit(putOfValue());
        commit(put(1));
        Path file = log.files().keySet().iterator().next();
        Files.write(file, flipped(Files.readAllBytes(file)));

        assertCorrupt();
    }

    @Test
    void when_anEntryWasCorruptBeforeItWasWritten_then_thatIsReported() throws IOException {
        Entry entry = next(putOfValue());
        LogRecord record = record(entry);
        log.append(List.of(new LogRecord(record.index(), record.kind(), flipped(record.data()))));
        store.apply(List.of(entry));

        assertCorrupt();
    }

    @Test
    void when_aReadFailsOtherwise_then_theLogIsNotCalledCorrupt() throws IOException {
        commit(put(1));
        beforeRead = at -> {
            throw new IOException("Cannot allocate memory");
        };
        assertInstanceOf(Failure.Failed.class, failure(2));

        beforeRead = at -> log.close();
        assertInstanceOf(Failure.Unavailable.class, failure(2));
        assertEquals(List.of(), damages);
    }
}
