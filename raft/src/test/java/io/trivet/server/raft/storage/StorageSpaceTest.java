package io.trivet.server.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.directory.Inodes;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.Room;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.Poll;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageSpaceTest {
    private static final long MIB = 1 << 20;

    @TempDir
    private Path folder;

    private final ManualScheduler clock = new ManualScheduler();
    private final PlayedDisk disk = new PlayedDisk();

    @AutoClose
    private Store store;

    @BeforeEach
    void open() {
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
    }

    @Test
    void when_theDiskFillsUp_then_itIsShortUntilThereIsSomeSpaceToSpare() throws Exception {
        StorageSpace space = space(10_000 * MIB);
        look(space, 2000);
        assertFalse(space.isTight());
        look(space, 1100);
        assertTrue(space.isTight());
        assertEquals("", space.shortage());
        look(space, 1000);
        assertEquals(
                "its disk has 1000 MiB left, and 1024 MiB must stay free (limits.min_free_disk); delete keys or other"
                        + " files, or make the disk larger",
                space.shortage());
        look(space, 1030);
        assertTrue(space.shortage().contains("1088 MiB must stay free"), "or it would soon be short again");
        look(space, 1090);
        assertEquals("", space.shortage());
    }

    @Test
    void when_theDiskIsSmall_then_aQuarterStaysFree() throws Exception {
        StorageSpace space = space(400 * MIB);
        look(space, 100);
        assertEquals("", space.shortage());
        look(space, 99);
        assertFalse(space.shortage().isEmpty());
    }

    /** Without that there would be no way back once the disk is full. */
    @Test
    void when_littleIsToStayFree_then_theStoreCanStillBeWrittenAnew() throws Exception {
        byte[] value = new byte[10 << 20];
        new Random(1).nextBytes(value); // does not compress
        apply(new Command.Put(new byte[] {1}, value, "", Condition.ALWAYS));
        store.flush();
        StorageSpace space = space(400 * MIB, "limits.min_free_disk=0");
        look(space, 16);
        assertFalse(space.room().isUsedUp());
        look(space, 14);
        assertTrue(space.room().isUsedUp());
    }

    /** RocksDB would stop all writes at 36 new tables. */
    @Test
    void when_noCompactionFits_then_writesDoNotWaitForOne() throws Exception {
        look(space(2048 * MIB), 0);
        for (int i = 0; i < 40; i++) {
            apply(new Command.Put(new byte[] {1}, new byte[] {2}, "", Condition.ALWAYS));
            store.flush();
            assertFalse(store.figures().writesStopped(), "after flush " + i);
        }
    }

    @Test
    void when_farLessThanTheReserveIsFree_then_deletedKeysStillGiveSpaceBack() throws Exception {
        byte[] value = new byte[4 << 20];
        new Random(1).nextBytes(value); // does not compress
        apply(new Command.Put(new byte[] {1}, value, "", Condition.ALWAYS));
        store.flush();
        StorageSpace space = space(2048 * MIB);
        look(space, 46);
        space.monitor();
        space.startReclaiming(damage -> {});

        apply(new Command.Delete(new byte[] {1}, Condition.ALWAYS));
        apply(new Command.Compact(store.revision()));
        clock.advance(Duration.ofSeconds(5));

        assertTrue(store.figures().tableBytes() < MIB, store.figures()::toString);
    }

    @Test
    void when_farLessThanTheReserveIsFree_then_lessIsWorthASnapshot() throws Exception {
        StorageSpace space = space(2048 * MIB);
        look(space, 400);
        assertFalse(space.needsSnapshot(10 * MIB));
        look(space, 20);
        assertTrue(space.needsSnapshot(10 * MIB));
    }

    @Test
    void when_onlyTheSnapshotHasFiles_then_aNewOneGivesTheirSpaceBack() throws Exception {
        StorageSpace space = space(20 * MIB);
        look(space, 4);
        Path shared = Files.write(folder.resolve("shared"), new byte[1 << 20]);
        Files.createLink(folder.resolve("link"), shared);
        assertFalse(space.needsSnapshot(0));
        Files.delete(shared);
        assertTrue(space.needsSnapshot(0));
        look(space, 15);
        assertFalse(space.needsSnapshot(0), "nothing is short");
    }

    @Test
    void when_aDownloadHasFiles_then_aNewSnapshotGivesNothingBack() throws Exception {
        StorageSpace space = space(20 * MIB);
        look(space, 4);
        Files.write(Files.createDirectory(DataFiles.download(folder)).resolve("part"), new byte[1 << 20]);
        assertFalse(space.needsSnapshot(0));
    }

    @Test
    void when_inodesRunShort_then_itIsShortUntilThereAreSomeToSpare() throws Exception {
        StorageSpace space = space(10_000 * MIB);
        lookAtInodes(space, 1000);
        assertEquals("", space.shortage());
        lookAtInodes(space, 999);
        assertEquals("its disk has 999 inodes left, and 1000 must stay free; delete other files", space.shortage());
        lookAtInodes(space, 1050);
        assertFalse(space.shortage().isEmpty());
        lookAtInodes(space, 1100);
        assertEquals("", space.shortage());
    }

    @Test
    void when_inodesCannotBeCounted_then_nothingIsShort() throws Exception {
        StorageSpace space = space(10_000 * MIB);
        lookAtInodes(space, 0);
        disk.countsInodes = false;
        clock.advance(Duration.ofSeconds(1));
        space.check();
        assertEquals("", space.shortage());
    }

    @Test
    void when_aDownloadWouldTakeWhatMustStayFree_then_itDoesNotFit() throws Exception {
        StorageSpace space = space(10_000 * MIB);
        lookAtInodes(space, 1010);
        assertEquals("", space.downloadShortage(new LoadingProgress(0, 912 * MIB), 10));
        assertEquals(
                "the leader's snapshot needs 913 MiB more, but its disk has 2000 MiB left, and 1088 MiB must stay free"
                        + " (limits.min_free_disk); delete other files, or make the disk larger",
                space.downloadShortage(new LoadingProgress(0, 912 * MIB + 1), 10));
        assertEquals(
                "the leader's snapshot needs 11 more inodes, but its disk has 1010 left, and 1000 must stay free; delete"
                        + " other files",
                space.downloadShortage(LoadingProgress.NONE, 11));
    }

    @Test
    void when_nothingIsToStayFree_then_aDownloadLeavesSpaceToLoadIt() throws Exception {
        StorageSpace space = space(400 * MIB, "limits.min_free_disk=0");
        look(space, 20);
        assertEquals("", space.downloadShortage(new LoadingProgress(0, 3 * MIB), 1));
        assertFalse(space.downloadShortage(new LoadingProgress(0, 4 * MIB), 1).isEmpty());

        look(space, 100); // and to compact it, or all writes of the cluster would get 507
        assertEquals("", space.downloadShortage(new LoadingProgress(0, 38 * MIB), 1));
        assertFalse(space.downloadShortage(new LoadingProgress(0, 39 * MIB), 1).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {900, 100_000})
    void when_historyFillsTheStore_then_writesWaitAndOnlyTheOldestGivesWay(int valueBytes) throws Exception {
        write(5 * MIB, valueBytes, 1);
        StorageSpace space = space(10_000 * MIB, "limits.max_store=4MiB");
        look(space, 5000);
        assertEquals("", space.shortage());
        assertTrue(space.room().isUsedUp());
        long goal = space.room().compactionGoal();
        assertEquals(0.33, (double) goal / store.revision(), 0.08, "3.5 of a good 5 MiB stay");

        apply(new Command.Compact(goal));
        look(space, 5000);
        assertEquals(goal, Math.max(goal, space.room().compactionGoal()), goal / 10.0, "its garbage counts as free");
        space.monitor();
        space.startReclaiming(damage -> {});
        Poll.until("there is room", () -> {
            clock.advance(Duration.ofSeconds(1));
            return !space.room().isUsedUp();
        });
    }

    @Test
    void when_currentDataFillsTheStore_then_itIsShortAtOnce() throws Exception {
        write(5 * MIB, 100_000, 1_000);
        StorageSpace space = space(10_000 * MIB, "limits.max_store=4MiB");
        look(space, 5000);
        assertTrue(space.shortage().contains("limits.max_store"), space::shortage);
        assertEquals(Room.ALL_HISTORY, space.room().compactionGoal());
    }

    @Test
    void when_historyGrowsOnASmallDisk_then_itLeavesRoomForTheLeadersSnapshot() throws Exception {
        write(10 * MIB, 100_000, 1);
        StorageSpace space = space(32 * MIB, "limits.max_store=16MiB");
        look(space, 22);
        assertEquals("", space.shortage());
        assertTrue(space.room().isUsedUp(), "a member that stopped now could not catch up");
        assertEquals(0.3, (double) space.room().compactionGoal() / store.revision(), 0.1);

        clock.advance(ReclaimProgress.TIMEOUT);
        look(space, 22);
        assertFalse(space.room().isUsedUp(), "writes do not wait for ever for that room");
    }

    @Test
    void when_theLogTakesTheRoomForASnapshot_then_itIsCut() throws Exception {
        StorageSpace space = space(256 * MIB);
        disk.ownBytes = 120 * MIB;
        look(space, 136);
        assertTrue(space.needsSnapshot(120 * MIB));
    }

    @Test
    void when_currentDataLeavesNoRoomForASnapshot_then_historyStaysAndWritesGoOn() throws Exception {
        write(10 * MIB, 100_000, 80);
        StorageSpace space = space(32 * MIB, "limits.max_store=16MiB");
        look(space, 22);
        assertFalse(space.isTight());
        assertEquals(0, space.room().compactionGoal());
    }

    @Test
    void when_aLongHistoryWasReadInVain_then_theNextCheckDoesNotReadItAgain() throws Exception {
        write(5 * MIB, 1_100, 1);
        StorageSpace space = space(32 * MIB, "limits.max_store=16MiB");
        look(space, 4);

        look(space, 14);
        assertEquals(0, space.room().compactionGoal(), "it has not noticed yet that a copy would fit");
        look(space, 14);
        assertTrue(space.room().compactionGoal() > 0);
    }

    @Test
    void when_otherFilesFillTheDisk_then_historyStaysUnlessThatHelpsOrDeletionsAddToIt() throws Exception {
        write(5 * MIB, 900, 256);
        StorageSpace space = space(400 * MIB, "limits.max_store=8MiB");
        look(space, 50);
        assertFalse(space.shortage().isEmpty());
        assertEquals(0, space.room().compactionGoal());

        write(2 * MIB, 900, 256); // takes space as deletions do
        look(space, 50);
        assertEquals(Room.ALL_HISTORY, space.room().compactionGoal());

        look(space, 300);
        look(space, 98);
        assertTrue(space.room().compactionGoal() > 0);
    }

    @Test
    void when_theLogTakesTheReserve_then_onlyLargeWritesWaitAndHistoryStays() throws Exception {
        write(10 * MIB, 100_000, 1);
        StorageSpace space = space(400 * MIB);
        disk.ownBytes = 310 * MIB;
        look(space, 90);
        assertEquals("", space.shortage());
        assertTrue(space.room().largeBytes() < 0 && space.room().smallBytes() > 0, space.room()::toString);
        assertEquals(0, space.room().compactionGoal());

        disk.ownBytes = 10 * MIB;
        look(space, 90);
        assertFalse(space.shortage().isEmpty(), "other files take it");
    }

    @Test
    void when_reclaimingGainsNothingForLong_then_itIsShort() throws Exception {
        write(0, 1, 1);
        StorageSpace space = space(400 * MIB);
        disk.ownBytes = 310 * MIB;
        for (long free : new long[] {80, 90, 90}) {
            clock.advance(ReclaimProgress.TIMEOUT.minusSeconds(1));
            look(space, free);
            assertEquals("", space.shortage());
        }
        clock.advance(Duration.ofSeconds(1));
        look(space, 90);
        assertFalse(space.shortage().isEmpty());
    }

    /** The Java client sends a key with each write, and no client can delete them. */
    @Test
    void when_overwritesLeaveManyIdempotencyKeys_then_theyCauseNoShortage() throws Exception {
        apply(new Command.RaiseLevel(Level.ROOM));
        Random random = new Random(1);
        Command put = new Command.Put(new byte[] {1}, new byte[] {2}, "", Condition.ALWAYS);
        apply(Stream.generate(() -> {
                    byte[] name = new byte[200];
                    random.nextBytes(name);
                    return new Write(put, null, new IdempotencyKey(name, new byte[1]), null);
                })
                .limit(10_000)
                .toList());
        apply(new Command.Compact(store.revision()));
        store.flush();
        assertTrue(store.figures().tableBytes() > 3 * MIB, store.figures()::toString);
        StorageSpace space = space(10_000 * MIB, "limits.max_store=1MiB");

        look(space, 9_000);
        clock.advance(ReclaimProgress.TIMEOUT.multipliedBy(2));
        look(space, 9_000);

        assertEquals("", space.shortage());
        assertFalse(space.isUsedUp());
    }

    /** Raises the level, writes values that do not compress to some keys in turn, and flushes. */
    private void write(long bytes, int valueBytes, int keys) {
        apply(new Command.RaiseLevel(Level.ROOM));
        Random random = new Random(1);
        for (int i = 0; i < bytes / valueBytes; i++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            apply(new Command.Put(new byte[] {(byte) (i % keys)}, value, "", Condition.ALWAYS));
        }
        store.flush();
    }

    private void apply(Command command) {
        apply(List.of(new Write(command)));
    }

    private void apply(List<Write> writes) {
        ByteBuffer data = ByteBuffer.wrap(ProposalCodec.encode(new Proposal(1, writes), store.level()));
        store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, data)));
    }

    private void lookAtInodes(StorageSpace space, long free) {
        disk.inodes = new Inodes(65_536, free);
        clock.advance(Duration.ofSeconds(1));
        look(space, 2000);
    }

    private StorageSpace space(long diskBytes, String... overrides) throws Exception {
        Limits limits = ConfigLoader.load(null, List.of(overrides)).limits();
        disk.totalBytes = diskBytes;
        return new StorageSpace(clock, limits, store, folder, disk, new InodeMonitor(clock, disk));
    }

    private void look(StorageSpace space, long freeMib) {
        disk.freeBytes = freeMib * MIB;
        space.check();
    }
}
