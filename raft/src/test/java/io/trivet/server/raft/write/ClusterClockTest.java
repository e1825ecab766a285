package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.HeldLock;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Proposal;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.storage.ClusterTime;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Who counts the cluster's time, by made-up monotonic clocks. */
class ClusterClockTest {
    private final Leadership leadership = new Leadership(
            SystemScheduler.INSTANCE,
            "n1",
            peer -> null,
            new LeaderConnection(SystemScheduler.INSTANCE),
            ignored -> {});
    private ClusterTime applied = new ClusterTime(5_000, 1, List.of(), 0);
    private long nanos = -7;

    private final ClusterClock clock = new ClusterClock(() -> applied, leadership, () -> nanos);

    private void pass(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void apply(long millis) {
        apply(millis, 1);
    }

    private void apply(long millis, long term) {
        applied = new ClusterTime(millis, term, List.of(), 0);
        clock.entriesApplied();
    }

    @Test
    void when_nodeStarts_then_itGoesOnFromTheStore() {
        pass(300);
        assertEquals(5_300, clock.millis());
    }

    /** An idempotency key is known for a day of that time, independent of the leader's wall clock. */
    @Test
    void when_aWriteNeedsTheTime_then_itsEntryHasIt() {
        Write plain = TestQueue.put(1);
        Write once = new Write(plain.command(), null, new IdempotencyKey(new byte[] {1}, new byte[] {1}), null);
        Write locked = new Write(plain.command(), null, null, new HeldLock(new byte[] {1}, 1));
        assertEquals(new Proposal(9, 0, List.of(plain)), clock.stamp(List.of(plain), 9));
        assertEquals(new Proposal(9, 5_000, List.of(once, plain)), clock.stamp(List.of(once, plain), 9));
        assertEquals(new Proposal(0, 5_000, List.of(locked)), clock.stamp(List.of(locked), -1));
    }

    @Test
    void when_aCompactionHasAToken_then_itsEntryHasTheTime() {
        Write compact = new Write(new Command.Compact(3), new TokenVersion("t", 1), null, null);
        clock.notBefore(1_000_000);
        assertEquals(new Proposal(9, 1_000_000, List.of(compact)), clock.stamp(List.of(compact), 9));
    }

    @Test
    void when_nodeFollows_then_theLeaderSaysTheTime() {
        pass(300);
        apply(6_000);
        assertEquals(6_000, clock.millis());
        pass(50);
        clock.entriesApplied(); // without a time
        assertEquals(6_050, clock.millis());
    }

    /** A leader that dies has told nobody yet that its last entry is committed. */
    @Test
    void when_anEntryIsAppliedLate_then_theTimeGoesOn() {
        apply(6_000);
        pass(2_000);
        apply(6_100);
        assertEquals(7_998, clock.millis());
        pass(500);
        apply(8_000, 2);
        assertEquals(8_000, clock.millis(), "what another leader says goes before");
    }

    /** Otherwise this node would be ahead as the next leader, and things would end early. */
    @Test
    void when_theClockRunsFast_then_itFallsBack() {
        for (int second = 6; second < 10_000; second++) {
            pass(1_000);
            nanos += 500_000;
            apply(1_000 * second);
        }
        assertTrue(clock.millis() <= 1_000 * 9_999, clock.millis() + "");
    }

    /** Its own entries are older than now once they are applied; to follow them would slow the time down. */
    @Test
    void when_nodeLeads_then_itCountsOn() {
        apply(6_000);
        leadership.started(3);
        pass(1_000);
        apply(6_900);
        assertEquals(7_000, clock.millis());
        leadership.stopped(Leadership.End.LOSS, "another leads");
        pass(10);
        clock.entriesApplied();
        assertEquals(7_010, clock.millis(), "what it wrote itself is no news");
        apply(7_500, 4);
        assertEquals(7_500, clock.millis());
    }
}
