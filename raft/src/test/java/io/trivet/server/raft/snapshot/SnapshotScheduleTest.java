package io.trivet.server.raft.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Inodes;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.server.raft.storage.InodeMonitor;
import io.trivet.server.raft.storage.PlayedDisk;
import io.trivet.server.raft.storage.PlayedLog;
import io.trivet.server.raft.storage.StorageSpace;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.ProposalCodec;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a snapshot is taken. JRaft is played by a proxy, which takes none. */
class SnapshotScheduleTest {
    private static final long ENTRIES = 10;

    @TempDir
    private Path folder;

    private final ManualScheduler clock = new ManualScheduler();
    private final PlayedLog log = new PlayedLog();
    private final PlayedDisk disk = new PlayedDisk();
    private final Queue<Closure> taken = new ArrayDeque<>();

    private NodeConfig config;
    private Store store;
    private Snapshots snapshots;
    private SnapshotSchedule schedule;
    private StorageSpace space;

    @BeforeEach
    void open() throws Exception {
        config =
                ConfigLoader.load(null, List.of("raft.snapshot_log_entries=" + ENTRIES, "raft.snapshot_log_size=1MiB"));
        store = Store.open(folder.resolve("store"), "test", new StoreOptions(1 << 20, 1 << 20, 1 << 20));
        snapshots = new Snapshots(clock, store, "test", new DiskHealth(clock), new Metrics());
        disk.totalBytes = 10L << 30;
        disk.freeBytes = 5L << 30;
        space = new StorageSpace(clock, config.limits(), store, folder, disk, new InodeMonitor(clock, disk));
        schedule = new SnapshotSchedule(clock, taken::add, store, snapshots, log, space, config.raft());
        apply(5);
        snapshots.save(new SnapshotFolder(folder.resolve("first")), status -> assertTrue(status.isOk()));
        assertEquals(5, snapshots.lastIndex());
    }

    @AfterEach
    void close() {
        snapshots.stop();
        store.close();
    }

    @Test
    void when_entriesWereApplied_then_aSnapshotIsTaken() {
        apply(ENTRIES - 1);
        assertEquals(0, run());
        apply(1);
        assertEquals(1, run());
    }

    @Test
    void when_oneIsRequested_then_itIsTakenWithoutANewEntry() {
        schedule.request();
        assertEquals(1, run());
    }

    /** The log has to stay bounded, also where many writes share an entry. */
    @Test
    void when_writesShareEntries_then_writesCount() {
        List<Write> puts = Collections.nCopies(
                (int) ENTRIES - 1, new Write(new Command.Put(new byte[] {1}, new byte[0], "", Condition.ALWAYS)));
        apply(1, new Proposal(1, puts));
        assertEquals(0, run());
        apply(1, new Proposal(1, puts.subList(0, 1)));
        assertEquals(1, run());
    }

    /** A hundred thousand entries can be a hundred megabytes, or a hundred gigabytes. */
    @Test
    void when_entriesAreLarge_then_theirBytesCount() {
        apply(1);
        log.bytesAfter.put(5L, (1L << 20) - 1);
        assertEquals(0, run());
        log.bytesAfter.put(5L, 1L << 20);
        update(Role.FOLLOWER, 4);
        assertEquals(0, run());
        log.bytesAfter.put(5L, 10L << 20);
        assertEquals(1, run());
    }

    /** It would need the next one when it has this one, and so on. */
    @Test
    void when_memberCatchesUp_then_theLogIsNotCutUnderIt() {
        apply(ENTRIES);
        update(Role.FOLLOWER, 4);
        assertEquals(0, run());
        update(Role.FOLLOWER, 5);
        assertEquals(1, run());
    }

    @Test
    void when_memberDoesNotAnswer_then_nobodyWaitsForIt() {
        apply(ENTRIES);
        update(Role.UNREACHABLE, 0);
        assertEquals(1, run());
    }

    /** It may wait for days, and a newer snapshot may be small enough. */
    @Test
    void when_memberWaitsForSpace_then_nobodyWaitsForIt() {
        apply(ENTRIES);
        update(Statuses.loading(4, ""));
        assertEquals(0, run());
        update(Statuses.loading(4, "full"));
        assertEquals(1, run());
    }

    /** JRaft ends the node if it cannot make the snapshot's folder. */
    @Test
    void when_thereAreNoInodes_then_theSnapshotWaitsForSome() {
        apply(ENTRIES);
        disk.inodes = new Inodes(10_000, 0);
        space.check();
        assertEquals(0, run());
        disk.inodes = new Inodes(10_000, 500);
        clock.advance(Duration.ofSeconds(1));
        space.check();
        assertEquals(1, run());
    }

    @Test
    void when_theFlushDoesNotFit_then_theSnapshotWaitsForSpace() {
        apply(ENTRIES);
        disk.freeBytes = 1 << 20;
        space.check();
        assertEquals(0, run());
        disk.freeBytes = 10 << 20;
        assertEquals(1, run());
    }

    @Test
    void when_memberCatchesUpForLong_then_theLogStaysBounded() {
        update(Role.LEARNER, 4);
        apply(10 * ENTRIES - 1);
        assertEquals(0, run());
        apply(1);
        assertEquals(1, run());
    }

    @Test
    void when_leadershipIsLost_then_whatWasSaidOfTheMembersIsForgotten() {
        apply(ENTRIES);
        update(Role.FOLLOWER, 4);
        schedule.reset();
        assertEquals(1, run());
    }

    /** It lets the log be cut, also where there is no new entry. */
    @Test
    void when_theDiskRunsShort_then_aSnapshotIsTakenEarlyIfThatGivesSpaceBack() {
        log.bytesAfter.put(0L, 65L << 20);
        space.check();
        assertEquals(0, run());
        disk.freeBytes = 1L << 30;
        space.check();
        assertEquals(1, run());
        log.bytesAfter.put(0L, 1L << 20);
        assertEquals(0, run());
    }

    /** Or a member that does not catch up would keep the cluster from writing. */
    @Test
    void when_thereIsNoSpace_then_theLogIsCutWhoeverCatchesUp() {
        log.bytesAfter.put(0L, 65L << 20);
        update(Role.FOLLOWER, 4);
        disk.freeBytes = 1L << 30;
        space.check();
        assertEquals(0, run());
        disk.freeBytes--;
        space.check();
        assertEquals(1, run());
    }

    @Test
    void when_timeHasPassed_then_aSnapshotIsTakenOfWhatWasApplied() {
        clock.advance(config.raft().snapshotInterval());
        assertEquals(0, run());
        apply(1);
        assertEquals(1, run());
        apply(1);
        assertEquals(0, run());
    }

    /** A full disk does not change at once. */
    @Test
    void when_aSnapshotFails_then_theNextBeginsAfterAPause() {
        apply(ENTRIES);
        schedule.run();
        taken.remove().run(new Status(Snapshots.LOGGED, "the disk is full"));
        clock.advance(Duration.ofMillis(4_999));
        assertEquals(0, run());
        clock.advance(Duration.ofMillis(1));
        assertEquals(1, run());
    }

    /** Looks once; how many snapshots that began. */
    private int run() {
        schedule.run();
        int begun = taken.size();
        taken.forEach(closure -> closure.run(Status.OK()));
        taken.clear();
        return begun;
    }

    private void update(Role role, long appliedIndex) {
        update(Statuses.of(role, 1, "node1", appliedIndex, appliedIndex, 0, "test", 1, 1, ""));
    }

    private void update(MemberStatus status) {
        schedule.update(new ClusterStatus("node1", 1, 0, 1, List.of(new MemberView(config.self(), false, status, 0))));
    }

    private void apply(long entries) {
        apply(entries, new Proposal(1, new Command.ChangeMembers(Membership.NONE)));
    }

    private void apply(long entries, Proposal proposal) {
        byte[] entry = ProposalCodec.encode(proposal);
        for (long i = 0; i < entries; i++) {
            store.apply(List.of(new Entry(store.appliedIndex() + 1, 1, ByteBuffer.wrap(entry))));
        }
    }
}
