package io.trivet.server.cli.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Member;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A cluster is a letter for each member, and a member's name is its position: Leader, Follower, Observer, a voter that is Down, a learner
 * that is Joining, an observer that is Short of space or Receives its data.
 */
class VoteMoveTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LFFOOO                            | 3 4 5 | PROMOTE 3, PROMOTE 4, PROMOTE 5
            LFFFJO                            | 3 4 5 | PROMOTE 4
            LFFFFF                            | 5 4 3 | LEAD 3
            FOFLFF                            | 3 4 5 | DEMOTE 0, DEMOTE 2
            OOOLFF                            | 3 4 5 | ''
            LFDJO                             | 4     | DEMOTE 2, DEMOTE 3
            LFFFFFFFFO                        | 1 2 3 4 5 6 7 9   | DEMOTE 8
            LFFFFFFFFO                        | 1 2 3 4 5 6 7 8 9 | LEAD 1
            LFDOOOOOOOOOOOOOOOOOOOOOOOOOOOOOO | 0 1 3 | PROMOTE 3
            """)
    void when_aClusterIsOnItsWay_then_theNextStepFollowsFromItsStatus(String roles, String wanted, String steps) {
        assertEquals(
                steps,
                move(roles, wanted, 5).next().stream()
                        .map(step -> step.change() + " " + step.member())
                        .collect(Collectors.joining(", ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LFD | 2 | 5 | 2 does not answer
            LFS | 2 | 5 | 2 has no space for more data: full
            LFR | 2 | 5 | 2 is still loading its data
            FDD | 0 | 5 | the cluster has no leader; if its majority is lost for good, leave out --planned and --voters
            LFF | 2 | 4 | observers need a cluster of level 5; upgrade all members
            LFFOOOOOOOOOOOOOOOOOOOOOOOOOOOOOO | 3 4 | 5 | there would be 31 observers, and a cluster has at most 30
            LDSR | 0 | 5 | ''
            """)
    void when_theVotesCannotMove_then_itSaysWhy(String roles, String wanted, int level, String reason) {
        VoteMove move = move(roles, wanted, level);
        assertEquals(reason, move.refusal().or(move::obstacle).orElse(""));
    }

    private static VoteMove move(String roles, String wanted, int level) {
        List<Member> members = new ArrayList<>();
        for (char letter : roles.toCharArray()) {
            String role = switch (letter) {
                case 'L' -> "leader";
                case 'F' -> "follower";
                case 'D' -> "unreachable";
                case 'J' -> "learner";
                default -> "observer";
            };
            String id = String.valueOf(members.size());
            String shortage = letter == 'S' ? "full" : "";
            long total = letter == 'R' ? 1 : 0;
            members.add(new Member(id, "", "", role, 1, 1, 0, "", level, shortage, role.equals("observer"), 0, total));
        }
        String leader = roles.contains("L") ? String.valueOf(roles.indexOf('L')) : null;
        return new VoteMove(new ClusterStatus(URI.create(""), "", leader, 1, 1, level, members), Names.parse(wanted));
    }
}
