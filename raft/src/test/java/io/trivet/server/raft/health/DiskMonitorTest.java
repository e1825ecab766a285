package io.trivet.server.raft.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Statuses;
import io.trivet.server.raft.storage.DiskHealth;
import io.trivet.statemachine.command.CorruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** This node leads two followers, and the election timeout is a second. */
class DiskMonitorTest implements DiskMonitor.Cluster {

    private static final Duration QUICK = Duration.ofMillis(2);
    private static final Duration SLOW = Duration.ofMillis(500);

    private final ManualScheduler clock = new ManualScheduler();
    private final DiskHealth health = new DiskHealth(clock);
    private final List<String> done = new ArrayList<>();
    private final DiskMonitor monitor = new DiskMonitor(
            clock, this, health, (message, cause) -> done.add("exit"), Duration.ofSeconds(1), true, Runnable::run);
    private List<MemberView> followers = List.of(follower("b", 10, QUICK), follower("c", 10, QUICK));
    private boolean leads = true;
    private Duration heldUp = Duration.ZERO;

    private static MemberView follower(String id, long applied, Duration syncTime) {
        NodeConfig.Address address = NodeConfig.Address.parse(id + ":1");
        return new MemberView(new NodeConfig.Member(id, address, address), false, status(applied, syncTime), 0);
    }

    private static MemberView donor(String id) {
        return donor(id, 10, LoadingProgress.NONE, "");
    }

    private static MemberView damaged(String id) {
        return donor(id, 10, LoadingProgress.NONE, "its data is damaged: a checksum differs");
    }

    private static MemberView donor(String id, long committed, LoadingProgress loading, String fault) {
        MemberStatus status = Statuses.follower(
                committed,
                "",
                loading,
                Map.of(),
                fault,
                QUICK,
                new Integrity(Integrity.Check.NONE, fault.contains("damaged"), null));
        return new MemberView(follower(id, 10, QUICK).member(), false, status, 0);
    }

    private static MemberStatus status(long applied, Duration syncTime) {
        return Statuses.follower(applied, "", LoadingProgress.NONE, Map.of(), "", syncTime, Statuses.INTACT);
    }

    @Override
    public boolean isLeader() {
        return leads;
    }

    @Override
    public long heldUpNanos() {
        return heldUp.toNanos();
    }

    @Override
    public CompletableFuture<DiskMonitor.Voters> ask() {
        List<MemberView> all = new ArrayList<>(followers);
        all.add(follower("a", 10, QUICK));
        while (all.size() < 3) {
            all.add(new MemberView(follower("down", 0, QUICK).member(), false, MemberStatus.UNREACHABLE, 0));
        }
        return CompletableFuture.completedFuture(MonitoredCluster.voters("a", status(10, health.syncTime()), all));
    }

    @Override
    public void handOver(MemberView to, Duration patience) {
        done.add("to " + (to == null ? "any" : to.member().id()));
        leads = false;
    }

    private void run(int seconds, Runnable twiceASecond) {
        for (int i = 0; i < 2 * seconds; i++) {
            clock.advance(Duration.ofMillis(500));
            twiceASecond.run();
            monitor.check();
        }
    }

    private void syncSlowly(int seconds) {
        run(seconds, () -> health.synced(SLOW.toNanos()));
    }

    @Test
    void when_onlyTheLeadersSyncsAreSlow_then_itHandsOverOnceAMinute() {
        syncSlowly(5);
        assertEquals(List.of(), done);
        syncSlowly(2);
        assertEquals(List.of("to b"), done);

        leads = true;
        syncSlowly(55);
        assertEquals(List.of("to b"), done);
        syncSlowly(6);
        assertEquals(List.of("to b", "to b"), done);
    }

    @Test
    void when_allDisksAreSlowAndTheOthersFinishFirst_then_theLeaderStays_untilItsOwnHangs() {
        Duration sync = Duration.ofSeconds(3);
        followers = List.of(follower("b", 10, sync), follower("c", 10, sync));
        run(3, () -> health.synced(sync.toNanos()));
        heldUp = sync;
        run(10, () -> health.synced(sync.toNanos()));
        assertEquals(List.of(), done);

        heldUp = sync.multipliedBy(11);
        run(1, () -> {});
        assertEquals(List.of("to any"), done);
    }

    @Test
    void when_noQuorumIsKnownToBeQuick_then_theLeaderStays() {
        for (Duration other : List.of(SLOW, Duration.ZERO)) {
            followers = List.of(follower("b", 10, QUICK), follower("c", 10, other));
            syncSlowly(30);
        }

        assertEquals(List.of(), done);
    }

    @Test
    void when_theLastSyncsWereSlowAndNoneFollows_then_theLeaderStays() {
        syncSlowly(2);
        run(30, () -> {});

        assertEquals(List.of(), done);
    }

    @Test
    void when_theStoreIsStuck_then_theLeaderHandsOverOnceAnotherIsAhead() {
        health.apply().start();
        run(10, () -> {});
        assertEquals(List.of(), done, "the entry takes long on all of them");

        followers = List.of(follower("b", 10, QUICK), follower("c", 11, QUICK));
        run(2, () -> {});
        assertEquals(List.of("to c"), done);
    }

    @Test
    void when_theStoreIsStuckAndNoResponseArrives_then_theLeaderHandsOver() {
        followers = List.of();
        health.apply().start();
        run(3, () -> {});

        assertEquals(List.of("to any"), done);
    }

    @Test
    void when_theDataIsDamagedAndNoMemberCanHelp_then_theNodeExitsOnlyWhenTheOthersAreAQuorum() {
        followers = List.of(follower("b", 10, QUICK));
        health.reportCorruption(new CorruptException("a checksum differs", null));
        run(10, () -> {});
        assertEquals(List.of("to b"), done);

        followers = List.of(follower("b", 10, QUICK), follower("c", 10, QUICK));
        run(3, () -> {});
        assertEquals(List.of("to b", "exit"), done);
    }

    private void followWithDamage() {
        leads = false;
        health.reportCorruption(new CorruptException("a checksum differs", null));
    }

    private void assertStaysBeside(MemberView... others) {
        followers = List.of(others);
        run(10, () -> {});
        assertEquals(List.of(), done);
    }

    private void assertExitsBeside(MemberView... others) {
        followers = List.of(others);
        run(3, () -> {});
        assertEquals(List.of("exit"), done);
    }

    @Test
    void when_theDataIsDamaged_then_theNodeRunsOnWhileTheQuorumNeedsIt() {
        followWithDamage();
        assertStaysBeside(donor("b"));
        assertStaysBeside(donor("b"), damaged("A"));
        assertExitsBeside(donor("b"), damaged("c"));
    }

    @Test
    void when_theThirdRespondsButCannotAcknowledge_then_theDamagedNodeRunsOn() {
        followWithDamage();
        assertStaysBeside(donor("b"), donor("c", 10, new LoadingProgress(0, 1), ""));
        assertStaysBeside(donor("b"), donor("c", 10, LoadingProgress.NONE, "its disk hangs"));
        assertStaysBeside(donor("b"), donor("c", 9, LoadingProgress.NONE, ""));
        followers = List.of(donor("b"), donor("c"));
        run(1, () -> {});
        assertEquals(List.of("exit"), done);
    }

    @Test
    void when_theOnlyOtherIntactVoterLoadsASnapshot_then_aDamagedLeaderDoesNotHandOverToIt() {
        health.reportCorruption(new CorruptException("a checksum differs", null));
        assertStaysBeside(donor("b", 1, new LoadingProgress(0, 1), ""), damaged("c"));
    }

    /** It took this node for intact a moment ago, and responds for half a second after its decision. */
    @Test
    void when_anotherDamagedNodeIsJustExiting_then_thisOneRunsOn() {
        followWithDamage();
        followers = List.of(donor("b"), damaged("c"));
        run(2, () -> {});
        assertStaysBeside(donor("b"));
    }
}
