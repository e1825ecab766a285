package io.trivet.server.raft.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.repair.DonorReport.State;
import io.trivet.server.raft.storage.RaftMeta;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** This node is A, of the voters A, B and C. */
class RepairPlanTest {
    private static final Address A = Address.parse("a:1");
    private static final Address B = Address.parse("b:1");
    private static final Address C = Address.parse("c:1");
    private static final RaftMeta.Vote VOTE = new RaftMeta.Vote(5, "b:1", null);
    private static final EntryId APPLIED = new EntryId(8, 4);
    private static final HardState WHOLE = new HardState(VOTE, new EntryId(10, 5), APPLIED, 8);

    private static final RepairPlan OWN = new RepairPlan(new EntryId(10, 5), null, APPLIED, 5, true);

    private static DonorReport report(long term, EntryId last) {
        return report(State.SOUND, term, last, AcknowledgedPosition.NONE);
    }

    private static DonorReport report(State state, long term, EntryId last, AcknowledgedPosition mark) {
        return new DonorReport(
                UUID.randomUUID().toString(), state, term, last, new EntryId(7, 4), 7, List.of(A, B, C), mark);
    }

    private static void assertWaits(String text, HardState own, Map<Address, DonorReport> reports) {
        String message = assertThrows(NotYetException.class, () -> RepairPlan.make(own, reports, A))
                .getMessage();
        assertTrue(message.contains(text), message);
    }

    @Test
    void when_oneMemberRespondsAtTwoAddresses_then_itIsNotTwoVoters() {
        DonorReport same = report(6, new EntryId(12, 6));

        assertWaits("[b:1, c:1]", new HardState(VOTE, null, APPLIED, 8), Map.of(B, same, C, same));
    }

    @Test
    void when_noOtherLogIsAsUpToDate_then_theNodeNeedsItsOwnLastEntry() throws Exception {
        List<RepairPlan> own = List.of(OWN);

        assertEquals(own, RepairPlan.make(WHOLE, Map.of(), A));
        assertEquals(own, RepairPlan.make(WHOLE, Map.of(C, report(6, new EntryId(9, 5))), A));
        assertEquals(own, RepairPlan.make(WHOLE, Map.of(C, report(6, new EntryId(20, 4))), A));
    }

    @Test
    void when_anotherLogIsMoreUpToDate_then_oneMemberIsEnough() throws Exception {
        assertEquals(
                List.of(OWN, new RepairPlan(new EntryId(9, 6), C, APPLIED, 5, true)),
                RepairPlan.make(WHOLE, Map.of(C, report(6, new EntryId(9, 6))), A));
    }

    @Test
    void when_theVoteOrTheEndOfTheLogIsLost_then_allVotersAreNeeded() throws Exception {
        DonorReport ahead = report(6, new EntryId(12, 6));
        DonorReport candidate = report(9, new EntryId(9, 5));
        DonorReport inRepair = report(State.IN_REPAIR, 0, EntryId.NONE, AcknowledgedPosition.NONE);
        for (HardState own :
                List.of(new HardState(null, new EntryId(10, 5), APPLIED, 8), new HardState(VOTE, null, APPLIED, 8))) {
            assertWaits("for the other voters", own, Map.of());
            assertWaits("[c:1]", own, Map.of(B, ahead));
            assertWaits("[c:1]", own, Map.of(B, ahead, C, inRepair));
            assertEquals(
                    List.of(new RepairPlan(new EntryId(12, 6), B, APPLIED, 9, false)),
                    RepairPlan.make(own, Map.of(B, ahead, C, candidate), A));
        }
    }

    @Test
    void when_aMemberKnowsThatTheNodeHadComeFurther_then_allVotersAreNeeded() throws Exception {
        for (AcknowledgedPosition mark : List.of(
                new AcknowledgedPosition(6, 0, 0),
                new AcknowledgedPosition(5, 11, 0),
                new AcknowledgedPosition(0, 0, 11))) {
            assertWaits("[c:1]", WHOLE, Map.of(B, report(State.SOUND, 6, new EntryId(12, 6), mark)));
        }
        // A leader of a later term may have cut what the node had acknowledged.
        DonorReport earlier = report(State.SOUND, 6, new EntryId(12, 6), new AcknowledgedPosition(4, 30, 10));
        assertTrue(RepairPlan.make(WHOLE, Map.of(B, earlier), A).get(0).keepsVote());
    }

    @Test
    void when_noMemberHasWhatTheNodeHadApplied_then_itWaits() {
        DonorReport behind = report(6, new EntryId(7, 6));

        assertWaits("index 8", new HardState(VOTE, null, APPLIED, 8), Map.of(B, behind, C, report(6, behind.last())));
    }

    @Test
    void when_theOnlyVoterHasForgotten_then_anObserverDoesNotHelp() {
        DonorReport observer = new DonorReport(
                "b", State.SOUND, 5, new EntryId(10, 5), APPLIED, 8, List.of(A), AcknowledgedPosition.NONE);

        assertWaits("only voter", new HardState(VOTE, null, APPLIED, 8), Map.of(B, observer));
    }

    @Test
    void when_theLeaderHasLostEntriesThatItHadSent_then_theirMarkDoesNotStopTheNodeAgain() throws Exception {
        AcknowledgedPosition mark = new AcknowledgedPosition(5, 12, 0);
        DonorReport other = report(State.SOUND, 5, new EntryId(11, 5), mark);

        RepairPlan plan = RepairPlan.make(WHOLE, Map.of(B, other, C, report(5, other.last())), A)
                .get(0);

        assertFalse(mark.exceeds(new Position(plan.term(), plan.last().index())));
    }

    @Test
    void when_anotherLogEndsAtTheSameEntry_orBelongsToANodeInRepair_then_itIsNoSource() throws Exception {
        assertEquals(List.of(OWN), RepairPlan.make(WHOLE, Map.of(C, report(5, WHOLE.last())), A));
        assertEquals(
                List.of(OWN),
                RepairPlan.make(
                        WHOLE,
                        Map.of(C, report(State.IN_REPAIR, 6, new EntryId(12, 6), AcknowledgedPosition.NONE)),
                        A));
    }

    @Test
    void when_aSourceEndsAtWhatTheNodeHadApplied_then_thatIsEnough() throws Exception {
        EntryId last = new EntryId(8, 6);
        assertEquals(
                last,
                RepairPlan.make(WHOLE, Map.of(C, report(6, last)), A).get(1).last());
    }

    @Test
    void when_theNodeMayHaveVotedInItsNewTerm_then_itVotesForItself() {
        assertEquals(VOTE, OWN.hardState(WHOLE, 0, A));

        assertEquals(new RaftMeta.Vote(6, "a:1", null), OWN.hardState(WHOLE, 6, A));
        assertEquals(
                "a:1",
                OWN.hardState(new HardState(null, null, APPLIED, 8), 0, A).candidate());
        assertEquals(
                "a:1",
                new RepairPlan(OWN.last(), B, APPLIED, 5, false)
                        .hardState(WHOLE, 0, A)
                        .candidate());
    }

    @Test
    void when_aReportIsSent_then_itArrivesTheSame() {
        DonorReport report = report(State.SUSPECT, 6, new EntryId(12, 6), new AcknowledgedPosition(1, 2, 3));

        assertEquals(report, DonorReport.decode(report.encode()));
    }
}
