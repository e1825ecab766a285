package io.trivet.server.cli.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.admin.AuthStatus;
import io.trivet.client.admin.ClusterStatus;
import io.trivet.client.admin.ClusterStatus.Member;
import io.trivet.client.admin.Integrity;
import io.trivet.server.cli.sync.MembershipGoal.Scope;
import io.trivet.server.config.MemberList;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A cluster is a letter for each pod. Voters are capitals: Leader, Follower, Down, Behind, Short of space, with a Hanging disk, Joining, or
 * Never started. Observers are: okay, down, behind, empty, or still leading.
 */
class SyncPlanTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LFF       | 012   | ''                         | ''
            LFF       | 01234 | ADD 3, ADD 4               | ADD 3, ADD 4, PROMOTE 3, PROMOTE 4
            LFFFo     | 01234 | ''                         | PROMOTE 4
            LFFdd     | 012   | ''                         | REMOVE 3, REMOVE 4
            FLF       | 0     | DEMOTE 2, LEAD 0, DEMOTE 1 | REMOVE 2, LEAD 0, REMOVE 1
            oFL       | 01    | LEAD 1, DEMOTE 2           | PROMOTE 0, LEAD 1, REMOVE 2
            LFFDN     | 012   | DEMOTE 4, DEMOTE 3         | REMOVE 4, REMOVE 3
            LFF       | 013   | ADD 3, DEMOTE 2            | ADD 3, PROMOTE 3, REMOVE 2
            LFD       | 013   | DEMOTE 2, ADD 3            | REMOVE 2, ADD 3, PROMOTE 3
            LFFFFFFFFo | 123456789 | LEAD 1, DEMOTE 0      | LEAD 1, REMOVE 0, PROMOTE 9
            LFFo      | 012+3 | ''                         | ''
            LFF       | 012+3 | ADD 3                      | ADD 3
            LFD       | 01+2  | DEMOTE 2                   | DEMOTE 2
            LFFo      | 123+0 | LEAD 1, DEMOTE 0           | PROMOTE 3, LEAD 1, DEMOTE 0
            """)
    void when_aClusterIsOnItsWay_then_theStepsFollowFromItsStatus(
            String roles, String listed, String prepared, String all) {
        assertEquals(prepared, steps(plan(roles, listed, true)));
        assertEquals(all, steps(plan(roles, listed, false)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FFF   | 012   | false | the cluster has no leader with a quorum
            LDD   | 012   | false | the cluster has no leader with a quorum
            LFD   | 012   | false | ''
            LFJ   | 012   | false | t-2 has no vote yet
            Lod   | 012   | false | t-2 does not respond
            Lod   | 012   | true  | ''
            Loe   | 012   | false | t-2 is catching up
            Lbo   | 012   | false | t-1 is catching up
            DLF   | 0     | true  | t-0 does not respond
            JLF   | 0     | true  | t-0 has no vote yet
            BLF   | 0     | false | t-0 is catching up
            SLF   | 0     | true  | t-0 has no space for more data: full
            HLF   | 0     | true  | t-0 has a fault: hangs
            LFDFF | 012   | true  | t-2 does not respond
            DLFFD | 0     | false | t-0 does not respond
            LFDN  | 012   | true  | ''
            LFDd  | 012   | false | ''
            LFD   | 01234 | true  | ''
            oLo   | 02    | true  | the configuration lists none of the cluster's voters; leave out --prepare
            oLo   | 02    | false | ''
            LFF   | 345   | false | the configuration lists none of the cluster's members as a voter
            LFF   | +012  | false | the configuration lists none of the cluster's members as a voter
            LFFd  | 01+23 | false | ''
            lF    | 1     | true  | t-0 is handing over its leadership
            """)
    void when_theNextStepIsUnsafe_then_itSaysWhy(String roles, String listed, boolean isPreparation, String reason) {
        SyncPlan plan = plan(roles, listed, isPreparation);

        assertEquals(reason, plan.refusal().or(plan::obstacle).orElse(""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            other | t-1 | t-1.nodes | t-1.nodes | the configuration is of cluster other, but http://node is of cluster c
            c     | t-1 | moved     | t-1.nodes | t-1 is at t-1.nodes:1, but the configuration has moved:1
            c     | new | t-1.nodes | new       | the configuration gives new an address of the member t-1
            c     | new | new       | t-1.nodes | the configuration gives new an address of the member t-1
            c     | t-1 | t-1.nodes | t-1.nodes.ns.svc | ''
            """)
    void when_theConfigurationContradictsTheCluster_then_itIsRefused(
            String cluster, String id, String raft, String http, String reason) {
        MembershipGoal goal = new MembershipGoal(
                cluster,
                MemberList.ofVoters(
                        List.of(pod(0), new NodeConfig.Member(id, new Address(raft, 1), new Address(http, 2)))),
                MemberList.NOTHING,
                Scope.ALL,
                true);

        assertEquals(
                reason, new SyncPlan(goal, status("LF")).refusal().orElse("").replaceFirst(";.*", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "t-12, t-12.nodes:1, true",
        "old, old:1, true",
        "old, moved:1, false",
        "t-3, t-3.far:1, false",
        "t-3, 10.0.0.3:1, false",
        "far-1, far-1.nodes:1, false",
        "t, t.nodes:1, false"
    })
    void when_anObserverIsUnlisted_then_onlyAPodOrAPreviousMemberIsDropped(String id, String raft, boolean isDropped) {
        NodeConfig.Member old = new NodeConfig.Member("old", new Address("old", 1), new Address("old", 2));

        assertEquals(
                isDropped,
                new MembershipGoal(
                                "c",
                                MemberList.ofVoters(List.of(pod(0))),
                                MemberList.ofVoters(List.of(old)),
                                Scope.ALL,
                                true)
                        .drops(id, raft));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LFFooo    | 345 | PROMOTE 3, PROMOTE 4, PROMOTE 5, DEMOTE 1, DEMOTE 2, LEAD 3, DEMOTE 0 | ''
            oooLFF    | 345 | ''                                             | ''
            LFDJo     | 4   | DEMOTE 3, DEMOTE 2, PROMOTE 4, DEMOTE 1, LEAD 4, DEMOTE 0 | ''
            LFH       | 2   | DEMOTE 1, LEAD 2, DEMOTE 0                     | t-2 has a fault: hangs
            LFD       | 2   | DEMOTE 1, LEAD 2, DEMOTE 0                     | t-2 does not respond
            LFb       | 012 | PROMOTE 2                                      | ''
            LFF       | 03  | ADD 3, PROMOTE 3, DEMOTE 1, DEMOTE 2           | another command has removed a member that is to vote
            LFDoooooooooooooooooooooooooooooo | 013 | PROMOTE 3, DEMOTE 2    | ''
            LFFoooooooooooooooooooooooooooooo | 01  | DEMOTE 2 | there would be 31 observers, and a cluster has at most 30
            """)
    void when_onlyTheVotesMove_then_allMembersStay(String roles, String listed, String steps, String refusal) {
        SyncPlan plan = plan(roles, listed, Scope.VOTES);
        assertEquals(steps, steps(plan));
        assertEquals(refusal, plan.refusal().or(plan::defect).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({"ALL, UPDATE 1", "PREPARATION, ''"})
    void when_aMemberIsListedWithAnotherHttpAddress_then_theClusterGetsIt(Scope scope, String steps) {
        NodeConfig.Member moved = new NodeConfig.Member("t-1", pod(1).raft(), new Address("t-1.nodes.ns.svc", 2));
        ClusterStatus status = status("LF");

        assertEquals(
                steps,
                steps(new SyncPlan(
                        new MembershipGoal(
                                "c", MemberList.ofVoters(List.of(pod(0), moved)), MemberList.NOTHING, scope, true),
                        status)));
    }

    @ParameterizedTest
    @CsvSource({"01+2, true", "012, false", "0+12, false"})
    void when_onlyARoleChanges_then_thereIsSomethingToDo(String previous, boolean isUnchanged) {
        for (Scope scope : List.of(Scope.ALL, Scope.PREPARATION)) {
            assertEquals(
                    isUnchanged,
                    new MembershipGoal("c", listing("01+2"), listing(previous), scope, false).isUnchanged());
        }
    }

    private static String steps(SyncPlan plan) {
        return plan.steps().stream()
                .map(step -> step.change() + " " + step.member().substring(2))
                .collect(Collectors.joining(", "));
    }

    private static SyncPlan plan(String roles, String listed, boolean isPreparation) {
        return plan(roles, listed, isPreparation ? Scope.PREPARATION : Scope.ALL);
    }

    private static SyncPlan plan(String roles, String listed, Scope scope) {
        return new SyncPlan(new MembershipGoal("c", listing(listed), MemberList.NOTHING, scope, true), status(roles));
    }

    /** The digits of the voters, and after a plus those of the observers. */
    private static MemberList listing(String listed) {
        return new MemberList(
                pods(listed.replace("+", "")),
                pods(listed.replaceFirst("\\d*\\+?", "")).stream()
                        .map(NodeConfig.Member::id)
                        .collect(Collectors.toSet()));
    }

    private static List<NodeConfig.Member> pods(String digits) {
        return digits.chars().mapToObj(digit -> pod(digit - '0')).toList();
    }

    private static NodeConfig.Member pod(int number) {
        String id = "t-" + number;
        return new NodeConfig.Member(id, new Address(id + ".nodes", 1), new Address(id + ".nodes", 2));
    }

    private static ClusterStatus status(String roles) {
        List<Member> members = IntStream.range(0, roles.length())
                .mapToObj(i -> member(pod(i), roles.charAt(i)))
                .toList();
        int leader = roles.replace('l', 'L').indexOf('L');
        return new ClusterStatus(
                URI.create("http://node"),
                "c",
                leader < 0 ? null : pod(leader).id(),
                1,
                1,
                10,
                members,
                null,
                List.of(),
                null,
                new AuthStatus("none", false, List.of(), List.of()));
    }

    private static Member member(NodeConfig.Member pod, char letter) {
        boolean observes = Character.isLowerCase(letter);
        String role = switch (letter) {
            case 'L', 'l' -> "leader";
            case 'D', 'N', 'd' -> "unreachable";
            case 'J' -> "learner";
            default -> observes ? "observer" : "follower";
        };
        return new Member(
                pod.id(),
                pod.raft().toString(),
                pod.http().toString(),
                role,
                letter == 'e' ? 0 : 1,
                1,
                letter == 'B' || letter == 'b' ? 5_000 : 0,
                "",
                10,
                letter == 'S' ? "full" : "",
                observes,
                0,
                0,
                null,
                letter == 'H' ? "hangs" : "",
                Integrity.UNKNOWN,
                !observes && letter != 'J' && letter != 'N',
                null,
                "");
    }
}
