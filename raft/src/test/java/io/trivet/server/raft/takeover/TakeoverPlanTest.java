package io.trivet.server.raft.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.Takeover;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.node.EntryId;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.TokenVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The voters are a1 to a3, and the observers b1 to b3, unless a test says otherwise. */
class TakeoverPlanTest {
    private static final Instant NOW = Instant.parse("2026-12-20T03:04:21Z");
    private static final Set<String> SITE_A = Set.of("a1", "a2", "a3");

    private Incarnation own = new Incarnation("old", List.of(), null, 0);
    private List<String> members = List.of("a1", "a2", "a3", "b1", "b2", "b3");
    private final List<Report> reports = new ArrayList<>();
    private List<String> starting = List.of();
    private String unjoined = "";
    private List<String> unwilling = List.of();

    /** What a member reports. */
    private final class Report {
        private final String id;
        private String instance;
        private List<String> known = members;
        private List<String> voters = List.of("a1", "a2", "a3");
        private List<String> oldVoters = List.of();
        private final EntryId committed;
        private final List<EntryId> tail;
        private Duration age = Duration.ofSeconds(30);
        private boolean hasLeader;
        private boolean needsTokens;
        private String shortage = "";
        private boolean refusesToken;
        private String obstacle = "";

        Report(String id, EntryId committed, EntryId... tail) {
            this.id = id;
            this.instance = "folder of " + id;
            this.committed = committed;
            this.tail = List.of(tail);
            reports.add(this);
        }

        /** As it arrives from another node. */
        LogReport sent() {
            List<Member> all = known.stream()
                    .map(name -> new Member(
                            name, name.equals(unjoined) ? "" : "folder of " + name, name + ":7001", name + ":8001"))
                    .toList();
            Membership membership = new Membership(2, all, List.of("removed before"));
            byte[] bytes = new LogReport(
                            id,
                            instance,
                            id,
                            voters,
                            oldVoters,
                            membership,
                            5,
                            committed,
                            tail,
                            10 * committed.index(),
                            age,
                            hasLeader,
                            needsTokens,
                            shortage,
                            committed.index() * 100,
                            refusesToken,
                            obstacle)
                    .encode();
            return LogReport.decode(bytes);
        }
    }

    private Report upTo(String id, long index) {
        return new Report(id, new EntryId(index, 2));
    }

    private void siteB() {
        Stream.of("b1", "b2", "b3").forEach(id -> upTo(id, 100));
    }

    private TokenVersion token = new TokenVersion("operator", 1);

    private Incarnation plan(Set<String> lost) {
        List<LogReport> sent = reports.stream().map(Report::sent).toList();
        return TakeoverPlan.make(
                new SurvivorPoll.Result(sent, starting, unwilling, Map.of("a1", "refused", "a2", "timed out"), null),
                own,
                "b1",
                lost,
                token,
                NOW);
    }

    private String refusal(Set<String> lost) {
        Failure failure = assertThrows(FailureException.class, () -> plan(lost)).failure();
        String code =
                failure instanceof Failure.Conflict conflict ? conflict.code() : ((Failure.Missing) failure).code();
        return code + ": " + failure.detail();
    }

    private void assertRefused(String beginning, Set<String> lost) {
        String refusal = refusal(lost);
        assertTrue(refusal.startsWith(beginning), refusal);
    }

    @Test
    void when_oneVoterRespondsAtTwoAddresses_then_itIsNoQuorum() {
        siteB();
        upTo("a1", 100);
        upTo("a1", 100);

        assertEquals(List.of("a2", "a3"), plan(Set.of("a2", "a3")).takeover().lost());
    }

    @Test
    void when_theVotersAreLost_then_theObserversGoOnWithTheNewestLog() {
        upTo("b1", 100);
        new Report("b2", new EntryId(99, 2), new EntryId(103, 2));
        upTo("b3", 101).age = Duration.ofSeconds(12);

        Incarnation formation = plan(SITE_A);

        assertEquals(
                new Takeover(
                        NOW,
                        List.of("old"),
                        "b2",
                        List.of("b2", "b3", "b1"),
                        List.of("a1", "a2", "a3"),
                        List.of("removed before", "folder of a1", "folder of a2", "folder of a3"),
                        101,
                        1010,
                        Duration.ofSeconds(12),
                        1005,
                        10_100,
                        Map.of(
                                "a1",
                                "refused",
                                "a2",
                                "timed out",
                                "a3",
                                "the node at a3:7001 has another data directory")),
                formation.takeover());
        assertEquals(
                Stream.of("b1", "b2", "b3")
                        .map(id -> new Member(id, "folder of " + id, id + ":7001", id + ":8001"))
                        .toList(),
                formation.members());
        assertEquals(1_012_000_000, formation.takeover().bump());
    }

    @Test
    void when_aFormationIsNotedInADataFolder_then_itIsReadAsItWas() throws Exception {
        members = IntStream.range(0, 12).mapToObj(i -> "b" + i).toList();
        members.stream().skip(1).forEach(id -> upTo(id, 100));
        NodeIdentity identity = NodeIdentity.fresh("b1", "c").admitted(plan(Set.of("b0")));

        assertEquals(identity, NodeIdentity.decode(identity.encode()));
    }

    @Test
    void when_logsAreEqual_then_theOrderOfTheAnswersDoesNotChooseTheSource() {
        Stream.of("b3", "b1", "b2").forEach(id -> upTo(id, 100));
        assertEquals("b1", plan(SITE_A).takeover().source());
    }

    @Test
    void when_theLatestTermLacksWhatAnotherMemberHasApplied_then_itIsNotTheSource() {
        new Report("b1", new EntryId(10, 1), new EntryId(11, 3));
        new Report("b2", new EntryId(11, 2));
        new Report("b3", new EntryId(10, 1));
        assertEquals("b2", plan(SITE_A).takeover().source());
    }

    @Test
    void when_theNewestLogWasNotAppliedSinceACrash_then_itIsTheSourceAllTheSame() {
        new Report("b1", new EntryId(50, 1));
        new Report("b2", EntryId.NONE, new EntryId(60, 1), new EntryId(70, 2));
        new Report("b3", new EntryId(65, 2));
        assertEquals("b2", plan(SITE_A).takeover().source());
    }

    @Test
    void when_membersAreFarBehindOrEmpty_then_theyVoteOnlyLater() {
        upTo("b1", 20_000);
        upTo("b2", 9_999);
        new Report("b3", EntryId.NONE);
        Incarnation formation = plan(SITE_A);
        assertEquals(List.of("b1"), formation.takeover().voters());
        assertTrue(formation.members().stream().noneMatch(Member::observer));
    }

    @Test
    void when_aMemberLacksNoMoreThanTheLimit_then_itVotesAtOnce_unlessItHasNoLog() {
        upTo("b1", 10_001);
        upTo("b2", 1);
        assertEquals(List.of("b1", "b2"), plan(null).takeover().voters());

        reports.clear();
        upTo("b1", 5);
        new Report("b2", EntryId.NONE);
        assertEquals(List.of("b1"), plan(null).takeover().voters());
    }

    @Test
    void when_aLostMemberHadNotJoined_then_noInstanceOfItIsRemoved() {
        unjoined = "a3";
        siteB();
        assertEquals(
                List.of("removed before", "folder of a1", "folder of a2"),
                plan(SITE_A).takeover().removed());
    }

    @Test
    void when_aVoterRespondsWithAReplacedInstance_then_itMakesNoQuorum() {
        siteB();
        upTo("a1", 100);
        upTo("a2", 50).instance = "an earlier folder";
        assertEquals(List.of("a2", "a3"), plan(null).takeover().lost());
    }

    @Test
    void when_moreThanNineAreLeft_then_theRestObserves() {
        members = IntStream.range(0, 12).mapToObj(i -> "b" + i).toList();
        IntStream.range(1, 12).forEach(i -> upTo("b" + i, 100 + i));
        Incarnation formation = plan(Set.of("b0"));
        assertEquals(
                List.of("b1", "b2"),
                formation.members().stream()
                        .filter(Member::observer)
                        .map(Member::id)
                        .toList());
        assertEquals(9, formation.takeover().voters().size());
    }

    @Test
    void when_theAskedNodeIsBehind_then_theMembersOfTheNewestLogCount() {
        upTo("b1", 50).known = List.of("a1", "a2", "a3", "b1");
        upTo("b2", 100);
        assertEquals(List.of("a1", "a2", "a3", "b3"), plan(null).takeover().lost());
    }

    @Test
    void when_aMemberAnswersWithAFolderThatWasReplaced_then_itIsLost() {
        siteB();
        reports.get(2).instance = "an earlier folder";
        assertEquals(List.of("a1", "a2", "a3", "b3"), plan(null).takeover().lost());
    }

    @Test
    void when_aTakeoverFollowsAnother_then_itSucceedsBothWithAHigherTerm() {
        siteB();
        Incarnation first = own;
        own = plan(SITE_A);
        Incarnation second = plan(SITE_A);
        assertTrue(second.succeeds(own, "any") && second.succeeds(first, "any"));
        assertTrue(second.firstTerm() > own.takeover().term());
    }

    @Test
    void when_aClockIsWrongByCenturies_then_revisionsStayExactInJson() {
        siteB();
        reports.forEach(report -> report.age = Duration.ofDays(365_000));
        assertTrue(10 * plan(SITE_A).takeover().bump() < 1L << 53);
    }

    @Test
    void when_aMajorityOfTheVotersAnswers_then_itIsRefusedWhateverIsNamed() {
        siteB();
        upTo("a1", 90);
        assertEquals(List.of("a2", "a3"), plan(null).takeover().lost());
        upTo("a3", 80);
        assertRefused("majority_answers: a quorum of the voters responds (a1, a3)", SITE_A);
        assertRefused("majority_answers", Set.of("a2"));
        assertRefused("majority_answers", null);
    }

    @Test
    void when_theVotersWereChanging_then_bothSetsNeedAMajority() {
        siteB();
        Report voter = upTo("a1", 100);
        voter.voters = List.of("a1", "b1", "b2");
        voter.oldVoters = List.of("a1", "a2", "a3");
        assertEquals(List.of("a2", "a3"), plan(null).takeover().lost());
        voter.oldVoters = List.of("a1", "a2", "b1");
        assertRefused("majority_answers", null);
    }

    @Test
    void when_onlyAnOutdatedLogHasAMajority_then_thereIsATakeover() {
        upTo("b1", 100);
        upTo("b2", 100);
        upTo("b3", 20).voters = List.of("b1", "b2", "b3");
        assertEquals("b1", plan(SITE_A).takeover().source());
    }

    @Test
    void when_theNamesAreNotThoseOfTheSilentMembers_then_itIsRefused() {
        siteB();
        assertRefused("unknown_member: there is no member A3; the members are a1, a2", Set.of("a1", "a2", "A3"));
        assertRefused("lost_differs: these members do not respond either: a2, a3;", Set.of("a1"));
        assertRefused("lost_differs: b2 is named as lost, but it responds", Set.of("a1", "a2", "a3", "b2"));
    }

    @Test
    void when_aMemberCannotTakePart_then_itIsRefused() {
        siteB();
        reports.get(1).shortage = "its disk is full";
        assertRefused(
                "no_space: b2 has no space, so make some, or stop its node and name it as lost: its disk is full",
                SITE_A);
        reports.get(2).hasLeader = true;
        assertRefused("not_settled: b3 still has a leader", SITE_A);
        reports.get(0).obstacle = "its key is half replaced";
        assertRefused("not_settled: b1 could not restart for a takeover: its key is half replaced", SITE_A);
        starting = List.of("a2");
        assertRefused("not_settled: a2 is starting", SITE_A);
        unwilling = List.of("a1");
        assertRefused("lost_differs: these members run, but cannot be asked: a1 (refused);", null);
    }

    @Test
    void when_theAskedNodeWasRemoved_then_itIsRefused() {
        upTo("b1", 50);
        upTo("b2", 100).known = List.of("a1", "a2", "a3", "b2");
        assertRefused("left_out: b1 is no member any more", SITE_A);
    }

    @Test
    void when_theAskedNodeDoesNotKnowThatTokensAreOn_then_itIsRefused() {
        new Report("b1", EntryId.NONE);
        upTo("b2", 100).needsTokens = true;
        token = null;
        assertRefused("no_data: b1 has not received the tokens; ask b2", null);
    }

    /** As when its log has {@code auth enable}, which its store has not applied. */
    @Test
    void when_theAskedNodeMayNeedTokens_then_onlyAnOperatorWithOneTakesOver() {
        upTo("b1", 100).needsTokens = true;
        token = null;
        assertInstanceOf(
                Failure.Unauthenticated.class,
                assertThrows(FailureException.class, () -> plan(null)).failure());

        token = TokenVersion.ROOT;
        assertEquals(1, plan(null).members().size());
    }

    @Test
    void when_noMemberHasData_then_itIsRefused() {
        new Report("b1", EntryId.NONE);
        assertRefused("no_data", null);
    }

    @Test
    void when_anotherMemberKnowsThatTheTokenHasEnded_then_itIsRefused() {
        siteB();
        reports.get(2).refusesToken = true;

        Failure failure =
                assertThrows(FailureException.class, () -> plan(SITE_A)).failure();

        assertTrue(
                failure instanceof Failure.Unauthenticated && failure.detail().startsWith("b3 knows"),
                failure::toString);
    }
}
