package io.trivet.server.raft.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.LeaderConnection;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.Room;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.peer.Statuses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterSpaceTest implements OwnCondition {
    private final Leadership leadership = new Leadership(
            SystemScheduler.INSTANCE,
            "n1",
            peer -> null,
            new LeaderConnection(SystemScheduler.INSTANCE),
            ignored -> {});
    private String own = "";
    private boolean compactionFreesSpace;
    private MemberStatus other = status("");
    private final ClusterSpace space = new ClusterSpace("n1", this, leadership);

    @Test
    void when_aMemberHasNoSpace_then_theLeaderKnows() {
        leadership.started(1);
        assertEquals("", look());
        other = status("its disk is full");
        assertEquals("n2 has no space for more data: its disk is full", look());
        own = "its disk is full too";
        assertEquals("n1 has no space for more data: its disk is full too", look());
        own = "";
        other = MemberStatus.UNREACHABLE;
        assertEquals("", look(), "who does not answer has no say");
    }

    @Test
    void when_aMemberNeedsSpace_then_itsGoalCounts() {
        leadership.started(1);
        other = Statuses.withRoom("", new Room(-1, 1, 7));
        look();
        assertEquals(7, space.compactionGoal());
        assertEquals("n2", space.fullestMember());
        assertTrue(space.isUsedUp());

        other = Statuses.withRoom("its disk is full", new Room(-1, -1, Room.ALL_HISTORY));
        look();
        assertEquals(0, space.compactionGoal(), "the history is too small to help");
        compactionFreesSpace = true;
        assertEquals(Room.ALL_HISTORY, space.compactionGoal());
        space.reset();
        assertEquals(0, space.compactionGoal());
    }

    /** It takes no entries, like one that is down. */
    @Test
    void when_aMemberHasNoSpaceForASnapshot_then_writesGoOn() {
        leadership.started(1);
        other = Statuses.loading(1, "too large");
        assertEquals("", look());
    }

    /** It may not have applied what was sent before, and a repeat of that is not to be refused. */
    @Test
    void when_thisNodeDoesNotLead_then_itHasNoSay() {
        own = "its disk is full";
        assertEquals("", look());
        leadership.started(1);
        other = status("its disk is full");
        look();
        leadership.stopped(Leadership.End.LOSS, "another leads");
        own = "";
        space.reset();
        leadership.started(2);
        assertEquals("", space.shortage(), "what others said before is forgotten");
    }

    @Test
    void when_anEntryWritesHistory_then_itGetsHalfOfTheFullestDisk() {
        leadership.started(1);
        assertEquals(500, historyBytes(), "a member that does not say has no say");
        other = withFreeBytes(600, 1);
        assertEquals(300, historyBytes());
        other = withFreeBytes(0, 1);
        assertEquals(1, historyBytes(), "0 would make it an ordinary transaction");
    }

    /** The space for an entry that every member applies at once. */
    private long historyBytes() {
        look();
        ClusterSpace.Reservation reservation = space.reserveHistory();
        reservation.endsAt(1);
        return reservation.bytes();
    }

    @Test
    void when_aMemberHasNotAppliedAnEntryYet_then_itsHistoryCountsAgainstTheNext() {
        leadership.started(1);
        other = withFreeBytes(800, 1);
        look();
        ClusterSpace.Reservation first = space.reserveHistory();
        assertEquals(200, historyBytes(), "while the first is in flight");
        first.endsAt(5);
        assertEquals(200, historyBytes(), "while the member lags");

        other = withFreeBytes(700, 5);
        assertEquals(350, historyBytes());
    }

    private static MemberStatus withFreeBytes(long bytes, long appliedIndex) {
        return new MemberStatus(
                Role.FOLLOWER,
                1,
                "n1",
                appliedIndex,
                appliedIndex,
                0,
                "test",
                2,
                2,
                "",
                LoadingProgress.NONE,
                Map.of(),
                "",
                Duration.ZERO,
                Statuses.INTACT,
                MemberStatus.Candidacy.DEFAULT,
                false,
                bytes,
                RootToken.UNKNOWN);
    }

    @Override
    public long freeBytes() {
        return 1_000;
    }

    @Override
    public boolean compactionFreesSpace() {
        return compactionFreesSpace;
    }

    @Override
    public String shortage() {
        return own;
    }

    private String look() {
        space.update(found());
        return space.shortage();
    }

    private ClusterStatus found() {
        Address address = new Address("127.0.0.1", 1);
        NodeConfig.Member one = new NodeConfig.Member("n1", address, address);
        NodeConfig.Member two = new NodeConfig.Member("n2", address, address);
        return new ClusterStatus(
                "n1",
                1,
                0,
                2,
                List.of(new MemberView(one, false, status(own), 0), new MemberView(two, false, other, 0)));
    }

    private static MemberStatus status(String shortage) {
        return Statuses.of(Role.FOLLOWER, 1, "n1", 1, 1, 0, "test", 2, 2, shortage);
    }
}
