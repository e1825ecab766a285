package io.trivet.server.raft.election;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContactCheckTest {
    private static final MemberStatus LEADER = new MemberStatus(Role.LEADER, 1, "a", 100, 100, 1, "", 1, 1, "");

    private static ClusterStatus with(MemberStatus leader) {
        Address address = new Address("localhost", 1);
        return new ClusterStatus(
                "a", 1, 1, 1, List.of(new MemberView(new Member("a", address, address), false, leader, 0)));
    }

    @Test
    void aNodeFollowsALeaderThatAnswers_ifItHasItsEntriesOrGetsOn() {
        assertTrue(ContactCheck.follows(with(LEADER), 100, 100));
        assertTrue(ContactCheck.follows(with(LEADER), 10, 11));
        assertFalse(ContactCheck.follows(with(LEADER), 10, 10));
        assertFalse(ContactCheck.follows(with(MemberStatus.UNREACHABLE), 10, 11));
    }
}
