package io.trivet.server.raft.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.Statuses;
import org.junit.jupiter.api.Test;

class ContactCheckTest {
    private static final MemberStatus LEADER = Statuses.of(Role.LEADER, 1, "a", 100, 100, 1, "", 1, 1, "");

    @Test
    void aNodeFollowsALeaderThatAnswers_ifItHasItsEntriesOrGetsOn() {
        assertEquals(ContactState.LEADER, ContactCheck.decide(LEADER, 100, false, () -> false));
        assertEquals(ContactState.LEADER, ContactCheck.decide(LEADER, 11, true, () -> false));
        assertEquals(ContactState.PARTITIONED, ContactCheck.decide(LEADER, 10, false, () -> false));
    }

    @Test
    void when_theLeaderDoesNotRespond_then_theNodeIsPartitionedOnlyIfAQuorumMayRun() {
        assertEquals(ContactState.PARTITIONED, ContactCheck.decide(MemberStatus.UNREACHABLE, 11, true, () -> true));
        assertEquals(ContactState.NO_QUORUM, ContactCheck.decide(MemberStatus.UNREACHABLE, 11, true, () -> false));
    }
}
