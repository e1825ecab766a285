package io.trivet.server.raft.election;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.Statuses;
import org.junit.jupiter.api.Test;

class ContactCheckTest {
    private static final MemberStatus LEADER = Statuses.of(Role.LEADER, 1, "a", 100, 100, 1, "", 1, 1, "");

    @Test
    void aNodeFollowsALeaderThatAnswers_ifItHasItsEntriesOrGetsOn() {
        assertTrue(ContactCheck.follows(LEADER, 100, false));
        assertTrue(ContactCheck.follows(LEADER, 11, true));
        assertFalse(ContactCheck.follows(LEADER, 10, false));
        assertFalse(ContactCheck.follows(MemberStatus.UNREACHABLE, 11, true));
    }
}
