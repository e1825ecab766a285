package io.trivet.server.raft.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.membership.Electorate;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.peer.Statuses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The leader is 0. Each other voter is a word: Connects to the leader, is cut off (X) or Down, and then the voters that it does not reach.
 */
class LeaderAccessTest {

    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final ManualScheduler clock = new ManualScheduler();
    private final LeaderAccess access = new LeaderAccess(clock, "0", Duration.ofSeconds(1));
    private long term = 1;

    @ParameterizedTest
    @CsvSource({
        "X0 X0, 1",
        "X02 X0, 2",
        "X0 C, ''",
        "C D, ''",
        "D D, ''",
        "X0 D, ''",
        "X02 X01, ''",
        "X0, ''",
        "X0 X0 C C, ''",
        "X0 X0 C D, 3",
        "X023 X013 C1 D, 3",
        "X0 X0 D D, ''"
    })
    void when_noQuorumCanConnect_then_theLeaderHandsOverToAVoterThatReachesOne(String others, String successor) {
        assertEquals("", successor(others));
        clock.advance(PATIENCE);
        assertEquals(successor, successor(others));
    }

    @Test
    void when_theVotersAreCutOffOnlyForAWhile_then_theLeaderStays() {
        successor("X0 X0");
        clock.advance(PATIENCE.minusMillis(1));
        assertEquals("", successor("X0 X0"));
        successor("X0 C");
        clock.advance(PATIENCE);
        assertEquals("", successor("X0 X0"), "one has connected meanwhile");

        clock.advance(PATIENCE);
        term++;
        assertEquals("", successor("X0 X0"), "that was in another term");
        clock.advance(PATIENCE);
        assertEquals("1", successor("X0 X0"));
        assertEquals("", successor("X0 X0"), "the transfer has its time");
    }

    private String successor(String others) {
        List<MemberView> views = new ArrayList<>(List.of(view(0, Role.LEADER, "C")));
        Map<String, Address> voters = new HashMap<>();
        for (String word : others.split(" ", 0)) {
            voters.put("instance " + views.size(), new Address("host", views.size() + 1));
            views.add(view(views.size(), Role.FOLLOWER, word));
        }
        views.add(view(9, Role.OBSERVER, "C"));
        MemberView chosen = access.successor(
                new ClusterStatus("0", term, 1, 1, views), new Electorate(term, voters, (voters.size() + 1) / 2));
        return chosen == null ? "" : chosen.member().id();
    }

    private MemberView view(int number, Role role, String word) {
        Address address = new Address("host", number + 1);
        List<String> unreachable =
                word.chars().skip(1).mapToObj(Character::toString).toList();
        MemberStatus status = word.equals("D")
                ? MemberStatus.UNREACHABLE
                : new MemberStatus(
                        role,
                        term,
                        "0",
                        1,
                        1,
                        1,
                        "",
                        1,
                        1,
                        "",
                        LoadingProgress.NONE,
                        Map.of(),
                        "",
                        Duration.ZERO,
                        Statuses.INTACT,
                        new MemberStatus.Candidacy(50, unreachable, "", word.startsWith("X")),
                        false,
                        MemberStatus.UNKNOWN_SPACE,
                        RootToken.UNKNOWN);
        return new MemberView(new NodeConfig.Member(String.valueOf(number), address, address), false, status, 0);
    }
}
