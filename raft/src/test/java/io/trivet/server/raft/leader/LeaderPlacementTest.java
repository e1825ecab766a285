package io.trivet.server.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.ClusterStatus.MemberView;
import io.trivet.server.raft.peer.Integrity;
import io.trivet.server.raft.peer.LoadingProgress;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.peer.MemberStatus.Candidacy;
import io.trivet.server.raft.peer.Role;
import io.trivet.server.raft.peer.RootToken;
import io.trivet.server.raft.status.ClusterProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The tie-breaker {@code far} leads, and asks the members for their status each second. */
class LeaderPlacementTest {
    private static final int DAY = 86_400;

    private static final class Played {
        final String id;
        int priority;
        Role role = Role.FOLLOWER;
        long term = 3;
        long applied = 100;
        Duration behind = Duration.ZERO;
        String shortage = "";
        String fault = "";
        LoadingProgress loading = LoadingProgress.NONE;
        Duration syncTime = Duration.ofMillis(1);
        Integrity.Verdict verdict = Integrity.Verdict.EQUAL;
        List<String> unreachable = List.of();

        Played(String id, int priority) {
            this.id = id;
            this.priority = priority;
        }

        MemberStatus status() {
            if (role == Role.UNREACHABLE) {
                return MemberStatus.UNREACHABLE;
            }
            Integrity integrity = new Integrity(
                    new Integrity.Check(1, false, false, LoadingProgress.NONE, "ab", false, verdict), false, null);
            return new MemberStatus(
                    role,
                    term,
                    "far",
                    applied,
                    100,
                    1,
                    "test",
                    8,
                    8,
                    shortage,
                    loading,
                    Map.of(id, behind),
                    fault,
                    syncTime,
                    integrity,
                    new Candidacy(priority, unreachable, "", false),
                    false,
                    MemberStatus.UNKNOWN_SPACE,
                    RootToken.UNKNOWN);
        }
    }

    private final ManualScheduler clock = new ManualScheduler();
    private final LeaderPlacement placement = new LeaderPlacement(clock, "far", 10);
    private final Played far = new Played("far", 10);
    private final Played best = new Played("best", 90);
    private final Played other = new Played("other", 10);

    @BeforeEach
    void leads() {
        far.role = Role.LEADER;
        placement.ledBy("far");
    }

    @Test
    void when_votersAreFitForTenSeconds_then_theHighestPriorityIsChosen() {
        other.priority = 50;
        assertEquals("best after 10 s", poll(DAY));
        assertEquals("best after 10 s", poll(DAY), "the next attempt");
    }

    @Test
    void when_noPriorityIsHigher_then_nothingMoves() {
        best.priority = 10;
        other.priority = 9;
        assertEquals("", poll(DAY));
    }

    @Test
    void when_theBestIsNotFit_then_theNextBestIsChosen() {
        other.priority = 50;
        best.fault = "its disk hangs";
        assertEquals("other after 10 s", poll(DAY));
    }

    @Test
    void when_aHigherPriorityHasNoVoteOrDoesNotRespond_then_nothingMoves() {
        for (Role role : List.of(Role.OBSERVER, Role.LEARNER, Role.UNREACHABLE)) {
            best.role = role;
            assertEquals("", poll(60), role.name());
        }
    }

    static Stream<Arguments> unfit() {
        return Stream.of(
                unfit("does not follow the leader", member -> member.term = 2),
                unfit("has a hanging disk or corrupt data", member -> member.fault = "its data is damaged: a bit"),
                unfit("has a hanging disk or corrupt data", member -> member.verdict = Integrity.Verdict.DIFFERENT),
                unfit("is out of space", member -> member.shortage = "its disk is full"),
                unfit("has a slow disk", member -> member.syncTime = Duration.ofMillis(101)),
                unfit("has not caught up", member -> member.loading = new LoadingProgress(1, 2)),
                unfit("has not caught up", member -> {
                    member.applied = 99;
                    member.behind = Duration.ofSeconds(1);
                }),
                unfit("does not reach other", member -> member.unreachable = List.of("other")));
    }

    private static Arguments unfit(String objection, Consumer<Played> change) {
        return Arguments.of(objection, change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("unfit")
    void when_aVoterIsNotFit_then_theLeaderStays_andSaysWhy(String objection, Consumer<Played> change) {
        change.accept(best);
        assertEquals("best has a higher priority, but " + objection, poll(60));
        assertEquals(
                "other",
                LeaderFitnessRules.successor(statusAfter(() -> other.applied = 101))
                        .member()
                        .id());
    }

    @Test
    void when_aFlawIsSharedOrSlight_then_itDoesNotCount() {
        far.syncTime = Duration.ofMillis(50);
        best.syncTime = Duration.ofMillis(200);
        best.applied = 1;
        best.behind = Duration.ofMillis(100);
        best.unreachable = List.of("other", "removed");
        other.role = Role.UNREACHABLE;
        assertEquals("best after 10 s", poll(DAY));
    }

    @Test
    void when_aVoterIsUnfitOrSilentOnce_then_itsProbationStartsAgain() {
        assertEquals("best has a higher priority, but must stay healthy for another 2s", poll(9));
        best.role = Role.UNREACHABLE;
        poll(1);
        best.role = Role.FOLLOWER;
        poll(9);
        best.fault = "its disk hangs";
        poll(1);
        best.fault = "";
        assertEquals("best after 10 s", poll(DAY));
    }

    @Test
    void when_aVoterLosesTheLeadershipAgainAndAgain_then_itWaitsLonger_untilThatIsLongAgo() {
        List<String> waits = new ArrayList<>();
        for (int loss = 0; loss < 20; loss++) {
            lose("far");
            waits.add(poll(DAY).replaceAll("\\D", ""));
        }
        assertEquals(List.of("10", "60", "600"), waits.subList(0, 3));
        assertEquals(List.of("3600"), waits.stream().skip(3).distinct().toList());

        clock.advance(Duration.ofHours(6));
        lose("far");
        assertEquals("best after 10 s", poll(DAY));
    }

    @Test
    void when_othersSucceededTheVoter_then_thoseLossesCountToo() {
        lose("other");
        lose("other");
        placement.ledBy("far");
        assertEquals(
                "best has a higher priority, but must stay healthy for another 1m, as it has lost the leadership 2 times",
                poll(1));
    }

    /** The tie-breaker must not go on leading because the best voter crashes in a loop. */
    @Test
    void when_aVoterHasOnlyHandedOverToABetterOne_then_itHasNoLoss() {
        other.priority = 50;
        for (int i = 0; i < 5; i++) {
            placement.ledBy("other");
            lose("far");
        }
        assertEquals("other after 10 s", poll(DAY));
        best.role = Role.UNREACHABLE;
        assertEquals("other after 10 s", poll(DAY));
    }

    @Test
    void when_aVoterFailsToTakeOver_then_theAttemptsBecomeRare() {
        placement.failed("best");
        placement.ledBy("far"); // JRaft starts the same term again
        placement.failed("best");
        assertEquals("best after 60 s", poll(DAY));
    }

    @Test
    void when_anOperatorHasChosenTheLeader_then_thatHoldsForTenMinutes() {
        placement.hold();
        placement.ledBy("far"); // the apply thread may learn it later
        assertEquals("best has a higher priority, but an operator's transfer holds for another 8m 21s", poll(100));
        assertEquals("best after 500 s", poll(DAY));
    }

    @Test
    void when_anotherHasLedSince_then_theHoldIsOver() {
        placement.hold();
        poll(1);
        placement.ledBy("other");
        assertEquals("", placement.candidacy(false).deferral());
        placement.ledBy("far");
        assertEquals("best after 10 s", poll(DAY));
    }

    @Test
    void when_theLeaderStops_then_aFitVoterWithTheHighestPrioritySucceedsIt() {
        best.applied = 98;
        assertEquals("best", LeaderFitnessRules.successor(status()).member().id());
        best.role = Role.UNREACHABLE;
        other.role = Role.UNREACHABLE;
        assertNull(LeaderFitnessRules.successor(status()));
    }

    @Test
    void when_aMemberHasNotResponded_then_thisNodeReportsThat() {
        placement.probed(statusAfter(() -> other.role = Role.UNREACHABLE));
        assertEquals(new Candidacy(10, List.of("other"), "", false), placement.candidacy(false));
        placement.probed(statusAfter(() -> other.role = Role.FOLLOWER));
        assertEquals(List.of(), placement.candidacy(false).unreachable());
    }

    @Test
    void when_thereIsANewLeader_then_aFollowerProbesUntilItKnowsThatItsPriorityIsNotHigher() {
        LeaderPlacement follower = new LeaderPlacement(clock, "other", 10);
        follower.ledBy("far");
        assertTrue(follower.mayOutrankLeader());
        follower.probed(statusAfter(() -> far.priority = 9));
        assertTrue(follower.mayOutrankLeader());
        follower.probed(statusAfter(() -> far.priority = 10));
        assertFalse(follower.mayOutrankLeader());
    }

    /** Otherwise it would go on reporting that it does not reach the leader, and its probation would not begin. */
    @Test
    void when_aProbeTellsNothingOfTheLeader_then_aFollowerProbesOn() {
        LeaderPlacement follower = new LeaderPlacement(clock, "other", 50);
        follower.ledBy("far");
        follower.probed(statusAfter(() -> far.role = Role.UNREACHABLE));
        assertTrue(follower.mayOutrankLeader(), "the leader has not responded");
        follower.probed(statusAfter(() -> far.role = Role.FOLLOWER));
        assertTrue(follower.mayOutrankLeader(), "the leader tries a transfer");

        far.role = Role.LEADER;
        far.priority = 50;
        follower.ledBy("best");
        follower.probed(status());
        assertTrue(follower.mayOutrankLeader(), "the responses are older than the leader");
    }

    @Test
    void when_aNodeStops_then_noLeaderPrefersIt() {
        placement.withdraw();
        assertEquals(0, placement.candidacy(false).priority());
    }

    private void lose(String successor) {
        placement.ledBy("best");
        placement.ledBy(successor);
    }

    /** Returns which voter is chosen and when, or else the deferral after so many seconds. */
    private String poll(int seconds) {
        ClusterStatus status = status();
        for (int second = 0; second < seconds; second++) {
            MemberView chosen = placement.choose(status);
            if (chosen != null) {
                return chosen.member().id() + " after " + second + " s";
            }
            clock.advance(Duration.ofSeconds(1));
        }
        return placement.candidacy(false).deferral();
    }

    private ClusterStatus statusAfter(Runnable change) {
        change.run();
        return status();
    }

    private ClusterStatus status() {
        List<Played> all = List.of(far, best, other);
        Address address = new Address("127.0.0.1", 1);
        return ClusterProbe.combine(
                all.stream()
                        .map(member -> new Member(member.id, address, address))
                        .toList(),
                id -> false,
                far.status(),
                all.stream().map(Played::status).toList());
    }
}
