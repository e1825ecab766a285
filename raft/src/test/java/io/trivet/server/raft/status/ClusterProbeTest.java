package io.trivet.server.raft.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.raft.admin.ClusterAdmin;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.MemberStatus.Candidacy;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.peer.Statuses;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterProbeTest {
    private static final List<Member> MEMBERS =
            Stream.of("a", "b", "c", "d", "e").map(ClusterProbeTest::member).toList();

    @Test
    void when_allAgree_then_leaderIsNamedAndLagIsMeasured() {
        ClusterStatus cluster = combine(
                status(Role.LEADER, 3, "a", 10, 12),
                status(Role.FOLLOWER, 3, "a", 7, 7),
                status(Role.FOLLOWER, 3, "a", 12, 12));
        assertEquals("a", cluster.leader());
        assertEquals(3, cluster.term());
        assertEquals(
                List.of(2L, 5L, 0L),
                cluster.members().stream().map(ClusterStatus.MemberView::lag).toList());
    }

    @Test
    void when_oldLeaderStillBelievesInItself_then_laterTermDecides() {
        assertEquals(
                "b",
                combine(
                                status(Role.LEADER, 3, "a", 1, 1),
                                status(Role.LEADER, 4, "b", 1, 1),
                                status(Role.FOLLOWER, 4, "b", 1, 1))
                        .leader());
    }

    @Test
    void when_namedLeaderSaysItDoesNotLead_then_thereIsNone() {
        assertNull(combine(
                        status(Role.FOLLOWER, 3, null, 1, 1),
                        status(Role.FOLLOWER, 3, "a", 1, 1),
                        status(Role.FOLLOWER, 3, "a", 1, 1))
                .leader());
    }

    @Test
    void when_leaderDoesNotAnswerUs_then_itsFollowersAreBelieved() {
        assertEquals(
                "a",
                combine(
                                MemberStatus.UNREACHABLE,
                                status(Role.FOLLOWER, 3, "a", 1, 1),
                                status(Role.FOLLOWER, 3, "a", 1, 1))
                        .leader());
    }

    @Test
    void when_nobodyAnswers_then_thereIsNoLeader() {
        assertNull(combine(status(Role.FOLLOWER, 3, null, 1, 1), MemberStatus.UNREACHABLE, MemberStatus.UNREACHABLE)
                .leader());
    }

    /** While nothing is written, a member that has stopped has all entries too. */
    @Test
    void when_theLeaderHandsOver_then_theVoterThatAnswersAndHasAppliedTheMostIsNext() {
        ClusterStatus cluster = combine(
                status(Role.LEADER, 3, "a", 12, 12),
                MemberStatus.UNREACHABLE,
                status(Role.FOLLOWER, 3, "a", 7, 7),
                status(Role.FOLLOWER, 3, "a", 12, 12),
                status(Role.LEARNER, 3, "a", 13, 13));
        assertEquals(member("d").raft(), ClusterAdmin.successor(cluster));
        assertNull(ClusterAdmin.successor(combine(status(Role.LEADER, 3, "a", 12, 12), MemberStatus.UNREACHABLE)));
    }

    @Test
    void when_theLeaderDoesNotTellHowFarAMemberIsBehind_then_theMemberDoes() {
        Duration one = Duration.ofSeconds(1);
        Duration two = Duration.ofSeconds(2);
        ClusterStatus cluster = combine(
                telling(Role.LEADER, Map.of("b", one)),
                telling(Role.FOLLOWER, Map.of("b", two)),
                telling(Role.FOLLOWER, Map.of("c", two, "a", two)));
        assertEquals(
                Arrays.asList(null, one, two),
                cluster.members().stream().map(cluster::behind).toList());
    }

    private static MemberStatus telling(Role role, Map<String, Duration> behind) {
        return new MemberStatus(
                role,
                3,
                "a",
                1,
                1,
                0,
                "test",
                2,
                1,
                "",
                LoadingProgress.NONE,
                behind,
                "",
                Duration.ZERO,
                Statuses.INTACT,
                Candidacy.DEFAULT,
                false,
                MemberStatus.UNKNOWN_SPACE,
                RootToken.UNKNOWN);
    }

    private static ClusterStatus combine(MemberStatus... statuses) {
        return ClusterProbe.combine(MEMBERS, id -> false, statuses[0], List.of(statuses));
    }

    private static MemberStatus status(Role role, long term, String leader, long applied, long committed) {
        return Statuses.of(role, term, leader, applied, committed, 0, "test", 2, 1, "");
    }

    private static Member member(String id) {
        return new Member(id, new Address("127.0.0.1", id.charAt(0)), new Address("127.0.0.1", id.charAt(0) + 1000));
    }
}
