package io.trivet.statemachine;

import static io.trivet.statemachine.TestLog.entry;
import static io.trivet.statemachine.TestLog.key;
import static io.trivet.statemachine.TestLog.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.changes.ChangesRequest;
import io.trivet.statemachine.changes.ChangesResult;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.checkpoint.CheckpointManifest;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.disk.StoreDisk;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.RowCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Single cases of the store, written out. */
class StoreTest {
    @TempDir
    Path folder;

    private Store open() {
        return Store.open(folder.resolve("store"), "test", Rows.SMALL);
    }

    private static String at(Store store, long revision) {
        KeyRecord record =
                ((PastRead.At) store.readAt(key("k"), revision)).read().record();
        return record == null
                ? "-"
                : new String(record.value(), StandardCharsets.UTF_8) + " " + record.modRevision() + " "
                        + record.createRevision() + " " + record.version();
    }

    @Test
    void when_recordIsOnDiskOnly_then_tryReadFindsItWhereItMayReadFiles() {
        try (Store store = open()) {
            store.apply(List.of(entry(3, put("k", "one"))));
            assertEquals(
                    store.read(key("k")).revision(),
                    store.tryRead(key("k"), false).revision());
        }
        try (Store store = open()) {
            assertNull(store.tryRead(key("k"), false));
            assertEquals(1, store.tryRead(key("k"), true).record().modRevision());
            assertEquals(1, store.tryRead(key("k"), false).record().modRevision(), "its block is in memory now");
        }
    }

    @Test
    void when_keysChange_then_theListenerHearsOfThemOnceReadsSeeIt() throws IOException {
        List<String> heard = new ArrayList<>();
        try (Store store = open()) {
            store.listen(new ChangeListener() {
                @Override
                public void changed(List<KeyChange> changes) {
                    changes.forEach(change ->
                            heard.add(new String(change.key(), StandardCharsets.UTF_8) + " at " + store.revision()));
                }

                @Override
                public void replaced() {
                    heard.add("all at " + store.revision());
                }
            });
            store.apply(List.of(entry(1, put("k", "one"))));
            store.apply(List.of(
                    entry(2, new Command.Put(key("k"), key("two"), "", new Condition.Absent())),
                    entry(3, new Command.Delete(key("nobody"), Condition.ALWAYS))));
            Path checkpoint = folder.resolve("checkpoint");
            store.checkpoint(checkpoint);
            store.apply(List.of(entry(4, new Command.Delete(key("k"), Condition.ALWAYS))));
            store.replaceWith(checkpoint);
            store.apply(List.of(entry(5, put("l", "one"))));
        }
        assertEquals(List.of("k at 1", "k at 2", "all at 1", "l at 2"), heard);
    }

    /** What lies beyond the next change that is noted is not looked at, however much it is: here it is gone. */
    @Test
    void when_aKeyHasManyVersions_then_aPastOneIsReadFromTheNextOneThatIsNoted() {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= 1_000; i++) {
            entries.add(entry(i, put("k", "v" + i)));
        }
        try (Store store = open()) {
            store.apply(entries);
            for (int revision = 1; revision <= 1_000; revision++) {
                assertEquals("v" + revision + " " + revision + " 1 " + revision, at(store, revision));
            }
            store.checkpoint(folder.resolve("copy"));
        }
        OpenStore live =
                OpenStore.open(folder.resolve("copy"), "test", Rows.SMALL, StoreDisk.UNLIMITED, new RowCache(1));
        try (Batch batch = live.database().batch()) {
            batch.delete(Family.CHANGES, Keys.change(129, 0), Keys.change(1_001, 0));
            live.database().write(batch);
        }
        Reader reader = live.reader();
        assertEquals(
                100,
                ((PastRead.At) reader.readAt(key("k"), 100)).read().record().modRevision());
        assertThrows(StoreException.class, () -> reader.readAt(key("k"), 130), "a change that is missing");
        live.database().close();
    }

    @Test
    void when_membersAreChanged_then_theFirstOfTwoWinsAndItSurvivesARestart() {
        Member one = new Member("n1", "a", "h:1", "h:2");
        Membership first = new Membership(0, List.of(one), List.of());
        Membership late = new Membership(0, List.of(), List.of("a"));
        Membership second = new Membership(5, List.of(one.joined("b")), List.of("a"));
        Membership stands = new Membership(7, second.members(), second.removed());
        try (Store store = open()) {
            assertEquals(Membership.NONE, store.membership());
            assertEquals(
                    List.of(
                            new Outcome.MembersChanged(0, true),
                            new Outcome.MembersChanged(0, false),
                            new Outcome.MembersChanged(0, true)),
                    TestLog.apply(
                            store,
                            List.of(
                                    entry(5, new Command.ChangeMembers(first)),
                                    entry(6, new Command.ChangeMembers(late)),
                                    entry(7, new Command.ChangeMembers(second)))));
            assertEquals(stands, store.membership());
            assertEquals(0, store.revision());
        }
        try (Store store = open()) {
            assertEquals(stands, store.membership());
        }
    }

    /** So a build that does not know the level refuses the store and its copies, and until then reads them. */
    @Test
    void when_levelIsRaised_then_theStoresFormatChangesWithIt() {
        try (Store store = open()) {
            assertEquals(1, store.level());
            assertEquals(2, storeFormat(store, "before"));
            Command raise = new Command.RaiseLevel(2);
            assertEquals(
                    List.of(new Outcome.Written(1, true), new Outcome.LevelRaised(1, 2), new Outcome.LevelRaised(1, 2)),
                    TestLog.apply(store, List.of(entry(1, put("k", "v")), entry(2, raise), entry(3, raise))));
            assertEquals(2, store.level());
            assertEquals(3, storeFormat(store, "after"));
            store.replaceWith(folder.resolve("before"));
            assertEquals(1, store.level());
            store.replaceWith(folder.resolve("after"));
        }
        try (Store store = open()) {
            assertEquals(2, store.level());
            assertEquals("v 1 1 1", at(store, 1));
        }
    }

    /** Whoever reads an empty store at this revision, and watches from the next on, misses nothing. */
    @Test
    void when_anEmptyStoreGetsTheLevelOfTheThirdRelease_then_itIsAtRevisionOne() {
        Command raise = new Command.RaiseLevel(5);
        try (Store store = open()) {
            assertEquals(
                    List.of(
                            new Outcome.LevelRaised(0, 4),
                            new Outcome.LevelRaised(1, 5),
                            new Outcome.LevelRaised(1, 5),
                            new Outcome.Written(2, true)),
                    TestLog.apply(
                            store,
                            List.of(
                                    entry(1, new Command.RaiseLevel(4)),
                                    entry(2, raise),
                                    entry(3, raise),
                                    entry(4, put("k", "v")))));
            assertEquals("-", at(store, 1));
            assertEquals(0, store.compactedRevision());
            assertEquals(new AuditReport(2, 0, 1, 0, 1), store.view(StoreView::audit));
            ChangesRequest all = new ChangesRequest(1, 0, key -> true, 10, 1_000);
            assertEquals(
                    List.of(2L),
                    ((ChangesResult.Page) store.view(view -> view.changes(all)))
                            .changes().stream().map(KeyChange::revision).toList());
        }
        try (Store store = open()) {
            assertEquals(2, store.revision());
        }
    }

    @Test
    void when_aClientHasChosenTheNextIdOfALease_then_theStoreChoosesAnother() {
        long clock = 5_000;
        long next = clock << 10;
        List<Command> grants = List.of(
                new Command.GrantLease(next, 1, ""),
                new Command.GrantLease(next + 1, 1, ""),
                new Command.GrantLease(next, 1, ""),
                new Command.GrantLease(1, ""));
        byte[] entry = ProposalCodec.encode(
                new Proposal(clock, grants.stream().map(Write::new).toList()));
        try (Store store = open()) {
            List<Outcome> outcomes = TestLog.apply(store, List.of(new Entry(1, 1, ByteBuffer.wrap(entry))));
            assertEquals(new Outcome.NotPossible(0, Outcome.Reason.LEASE_EXISTS, 0), outcomes.get(2));
            assertEquals(next + 2, ((Outcome.Leased) outcomes.get(3)).lease());
            assertEquals(3, store.view(view -> view.leases(0, 10)).size());
        }
    }

    private int storeFormat(Store store, String copy) {
        store.checkpoint(folder.resolve(copy));
        return CheckpointManifest.write(folder.resolve(copy), "test", Instant.EPOCH)
                .storeFormat();
    }

    @Test
    @Tag("release:store")
    void when_oneKeyIsOverwrittenForEver_then_storeStaysSmall() throws IOException {
        int writes = 200_000;
        int kept = 1_000;
        try (Store store = open()) {
            long index = 0;
            while (store.revision() < writes) {
                List<Entry> batch = new ArrayList<>();
                for (int i = 0; i < 500; i++) {
                    batch.add(entry(++index, put("k", "value ".repeat(20) + index)));
                }
                store.apply(batch);
                store.apply(List.of(entry(++index, new Command.Compact(Math.max(0, store.revision() - kept)))));
            }
            Map<Family, Map<String, String>> rows = Rows.of(store, folder.resolve("checkpoint"));
            assertEquals(1, rows.get(Family.LATEST).size());
            assertEquals(2 * (kept / 64), rows.get(Family.HISTORY).size(), 2);
            assertEquals(kept, rows.get(Family.CHANGES).size());
        }
        assertTrue(bytesIn(folder.resolve("store")) < 8 << 20, () -> bytesIn(folder.resolve("store")) + " bytes");
    }

    private static long bytesIn(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void when_entryCannotBeDecoded_then_storeHaltsAndBatchLeavesNoTrace() {
        byte[] before;
        try (Store store = open()) {
            store.apply(List.of(entry(1, put("k", "one"))));
            before = store.view(StoreView::digest);
            List<Entry> batch = List.of(
                    entry(2, put("k", "two")),
                    entry(3, new Command.Compact(2)),
                    new Entry(4, 1, ByteBuffer.wrap(new byte[] {8})));
            StoreException failure = assertThrows(StoreException.class, () -> store.apply(batch));
            assertTrue(failure.getMessage().contains("format version 8"));
            assertEquals(1, store.revision());
            assertEquals(1, store.appliedIndex());
            assertEquals("one 1 1 1", at(store, 1));
            assertThrows(StoreException.class, () -> store.apply(List.of(entry(2, put("k", "two")))));
            assertThrows(StoreException.class, () -> store.checkpoint(folder.resolve("checkpoint")));
        }
        try (Store store = open()) {
            assertArrayEquals(before, store.view(StoreView::digest));
            assertEquals(
                    List.of(new Outcome.Written(2, false)), TestLog.apply(store, List.of(entry(2, put("k", "two")))));
        }
    }

    @Test
    void when_aRecordToReplaceCannotBeRead_then_storeHaltsAndDoesNotTakeItForAbsent() throws IOException {
        byte[] value = incompressible(200, 1);
        Command.Put put = new Command.Put(key("k"), value, "", Condition.ALWAYS);
        try (Store store = open()) {
            store.apply(List.of(entry(1, put)));
        }
        damage(value);
        byte[] both = ProposalCodec.encode(
                new Proposal(1_002, List.of(new Write(put("other", "one")), new Write(put("k", "two")))));
        try (Store store = open()) {
            Entry entry = new Entry(2, 1, ByteBuffer.wrap(both));
            assertThrows(StoreException.class, () -> store.apply(List.of(entry)));
            assertEquals(1, store.appliedIndex());
        }
    }

    @Test
    void when_shortEntriesReplaceLongRecords_then_memoryIsBoundedByWritingInSteps() throws IOException {
        int records = 12;
        int length = 1 << 20;
        try (Store store = open()) {
            for (int i = 1; i <= records; i++) {
                Command put = new Command.Put(key("k" + i), incompressible(length, i), "", Condition.ALWAYS);
                store.apply(List.of(entry(i, put)));
            }
        }
        damage(incompressible(length, records));
        List<Entry> deletions = new ArrayList<>();
        for (int i = 1; i <= records; i++) {
            deletions.add(entry(records + i, new Command.Delete(key("k" + i), Condition.ALWAYS)));
        }
        try (Store store = open()) {
            assertThrows(StoreException.class, () -> store.apply(deletions));
            assertEquals(records + 8, store.appliedIndex(), "eight MiB were written before the record that is damaged");
        }
    }

    private static byte[] incompressible(int length, int seed) {
        byte[] value = new byte[length];
        new Random(seed).nextBytes(value);
        return value;
    }

    /** Changes a byte of a value in the file that holds it. */
    private void damage(byte[] value) throws IOException {
        String sought = new String(value, 0, 100, StandardCharsets.ISO_8859_1);
        int damaged = 0;
        for (Path file : Disk.list(folder.resolve("store"))) {
            byte[] bytes = Files.readAllBytes(file);
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(sought);
            if (at >= 0) {
                bytes[at + 50] ^= 1;
                Files.write(file, bytes);
                damaged++;
            }
        }
        assertEquals(1, damaged, "files that hold the value");
    }

    @Test
    void when_entryWasAppliedBefore_then_itIsRefusedAndStoreGoesOn() {
        try (Store store = open()) {
            store.apply(List.of(entry(5, put("k", "one"))));
            assertThrows(IllegalArgumentException.class, () -> store.apply(List.of(entry(5, put("k", "two")))));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> store.apply(List.of(entry(7, put("k", "two")), entry(6, put("k", "three")))));
            assertEquals(1, store.revision());
            assertEquals(List.of(), TestLog.apply(store, List.of()));
            assertEquals(
                    List.of(new Outcome.Written(2, false)), TestLog.apply(store, List.of(entry(6, put("k", "two")))));
        }
    }

    @Test
    void when_clusterIsAnother_then_storeIsRefused() {
        open().close();
        StoreException refusal =
                assertThrows(StoreException.class, () -> Store.open(folder.resolve("store"), "other", Rows.SMALL));
        assertEquals(
                "the store in " + folder.resolve("store") + " belongs to cluster test, not other",
                refusal.getMessage());
        open().close();
    }

    @Test
    void when_formatIsNewer_then_storeIsRefused() {
        open().close();
        try (Database database = Database.open(folder.resolve("store"), Rows.SMALL);
                Batch batch = database.batch()) {
            batch.put(Family.META, key("format"), new byte[] {0, 0, 0, 14});
            database.write(batch);
            database.flush();
        }
        StoreException refusal = assertThrows(StoreException.class, this::open);
        assertEquals(
                "the store in " + folder.resolve("store")
                        + " has format version 14, this build reads up to 13: upgrade this node",
                refusal.getMessage());
    }

    @Test
    void when_familyIsUnknown_then_storeIsRefused() throws RocksDBException {
        open().close();
        List<org.rocksdb.ColumnFamilyDescriptor> families = new ArrayList<>();
        for (String name : List.of("default", "latest", "history", "changes", "meta", "expiry")) {
            families.add(new org.rocksdb.ColumnFamilyDescriptor(key(name)));
        }
        List<org.rocksdb.ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options options = new Options();
                org.rocksdb.DBOptions create = new org.rocksdb.DBOptions(options).setCreateMissingColumnFamilies(true);
                RocksDB rocks = RocksDB.open(create, folder.resolve("store").toString(), families, handles)) {
            assertEquals(6, handles.size());
            rocks.flushWal(true);
            handles.forEach(org.rocksdb.ColumnFamilyHandle::close);
        }
        StoreException refusal = assertThrows(StoreException.class, this::open);
        assertTrue(refusal.getMessage().contains("family expiry"), refusal.getMessage());
    }

    @Test
    void when_databaseLostItsFiles_then_itIsNotTakenForANewOne() throws IOException {
        open().close();
        Files.delete(folder.resolve("store").resolve("CURRENT"));
        assertThrows(StoreException.class, this::open);
    }

    @Test
    void when_storeIsOpenAlready_then_secondOpenIsRefused() {
        try (Store store = open()) {
            assertThrows(StoreException.class, this::open);
            store.apply(List.of(entry(1, put("k", "one"))));
        }
    }

    @Test
    void when_storeIsClosed_then_everyCallThrowsAndCountersStay() {
        Store store = open();
        store.apply(List.of(entry(1, put("k", "one"))));
        store.close();
        store.close();
        assertThrows(StoreException.class, () -> store.read(key("k")));
        assertThrows(StoreException.class, () -> store.tryRead(key("k"), true));
        assertThrows(StoreException.class, () -> store.readAt(key("k"), 1));
        assertThrows(StoreException.class, () -> store.apply(List.of(entry(2, put("k", "two")))));
        assertThrows(StoreException.class, () -> store.checkpoint(folder.resolve("checkpoint")));
        assertThrows(StoreException.class, () -> store.replaceWith(folder.resolve("checkpoint")));
        assertThrows(StoreException.class, () -> store.view(StoreView::digest));
        assertEquals(1, store.revision());
    }
}
