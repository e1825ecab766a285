package io.trivet.server.raft.belonging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.directory.Fence;
import io.trivet.server.directory.Incarnation;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.directory.NodeIdentity.State;
import io.trivet.server.directory.Takeover;
import io.trivet.server.raft.belonging.BelongingReport.Peer;
import io.trivet.server.raft.peer.Introduction;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This node is a1. Its cluster may have removed it, or the observer b may have taken over without it. */
class BelongingRulesTest {

    private static final Member A2 = member("a2", "of a2");
    private static final Member B = member("b", "of b");
    private static final Incarnation OWN = new Incarnation("old", List.of(), null, 0);
    private static final Incarnation OF_B = new Incarnation(
            "new",
            List.of(B),
            new Takeover(
                    Instant.EPOCH,
                    List.of("old"),
                    "b",
                    List.of("b"),
                    List.of("a1"),
                    List.of("of a1"),
                    1,
                    1,
                    Duration.ZERO,
                    9,
                    0,
                    Map.of()),
            0);

    private static Member member(String id, String instance) {
        return new Member(id, instance, id + ":1", id + ":2");
    }

    private static PresenceReport presence(String instance, Incarnation incarnation, String... removed)
            throws IOException {
        NodeIdentity identity =
                new NodeIdentity("n", "c", instance, NodeIdentity.EMPTY, State.MEMBER, incarnation, Fence.NONE, null);
        return PresenceReport.decode(new PresenceReport(identity, false, List.of(removed)).encode());
    }

    private static BelongingRules rules(String... removed) {
        return new BelongingRules(OWN, "of a1", List.of(removed));
    }

    private static Incarnation successor(Map<Member, PresenceReport> responses, String... removed) {
        Membership known = new Membership(5, List.copyOf(responses.keySet()), List.of(removed));
        List<BelongingReport> reports = responses.entrySet().stream()
                .map(response -> new BelongingReport(Peer.of(response.getKey(), known), response.getValue(), null))
                .toList();
        return rules(removed).decide(reports) instanceof BelongingVerdict.TakenOver takenOver
                ? takenOver.successor()
                : null;
    }

    /** The report of a2. */
    private static BelongingReport report(Incarnation of, Membership members, boolean isConfirmed) throws IOException {
        PresenceReport presence = presence("of a2", of, members.removed().toArray(String[]::new));
        return new BelongingReport(
                Peer.of(A2, members),
                presence,
                new Introduction(presence.identity(), members, Level.NEWEST, isConfirmed, 1, "a2", false, false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_aMemberListsTheRemoval_then_theNodeLeavesOnlyIfAQuorumConfirmsIt(boolean isConfirmed) throws IOException {
        Membership members = new Membership(5, List.of(A2), List.of("of a1"));
        assertEquals(
                isConfirmed ? new BelongingVerdict.Removed(members) : new BelongingVerdict.Stays(),
                rules().decide(List.of(report(OWN, members, isConfirmed))));
    }

    @Test
    void when_itsOwnClusterDoesNotConfirmTheRemoval_then_theNodeStays() throws IOException {
        Membership withoutIt = new Membership(5, List.of(A2), List.of("of a1"));
        List<BelongingReport> reports = List.of(
                report(OWN, new Membership(5, List.of(A2), List.of("of b")), true),
                report(new Incarnation("restored", List.of(), null, 0), withoutIt, true),
                new BelongingReport(Peer.of(A2, withoutIt), presence("of a2", OWN, "of a1"), null));
        assertEquals(new BelongingVerdict.Stays(), rules("of a1").decide(reports));
    }

    @Test
    void when_theNodeIsBothRemovedAndLeftOut_then_theTakeoverCounts() throws IOException {
        Membership members = new Membership(5, List.of(A2, B), List.of("of a1"));
        List<BelongingReport> reports = List.of(
                report(OWN, members, true), new BelongingReport(Peer.of(B, members), presence("of b", OF_B), null));
        assertEquals(new BelongingVerdict.TakenOver(OF_B), rules().decide(reports));
    }

    @Test
    void when_aNodeHasOnlyItsConfiguration_then_allMembersInItHaveASay() {
        Member configured = member("b", "");
        assertTrue(Peer.of(configured, new Membership(0, List.of(configured), List.of()))
                .hasJoined());
    }

    @Test
    void when_anotherIncarnationListsTheSenderAsRemoved_then_thatIsNoObjection() throws IOException {
        assertEquals(
                OF_B,
                successor(Map.of(
                        B,
                        presence("of b", OF_B),
                        A2,
                        presence("of a2", new Incarnation("other", List.of(), null, 0), "of b"))));
    }

    @Test
    void when_aMemberHasTakenOver_then_itCounts_alsoAfterItWasReplacedThere() throws IOException {
        assertEquals(OF_B, successor(Map.of(B, presence("of b", OF_B), A2, presence("of a2", OWN))));
        assertEquals(OF_B, successor(Map.of(B, presence("a later one", OF_B))));
    }

    @Test
    void when_theNodeWasRemovedOrHasNotJoined_then_itHasNoSay() throws IOException {
        assertNull(successor(Map.of(member("b", "a later one"), presence("of b", OF_B)), "of b"));
        assertNull(successor(Map.of(member("copy", ""), presence("of b", OF_B))));
    }

    @Test
    void when_onlyAnotherMemberKnowsOfTheRemoval_then_thatIsEnough() throws IOException {
        assertNull(successor(Map.of(B, presence("of b", OF_B), A2, presence("of a2", OWN, "of b"))));
    }

    @Test
    void when_aMemberHasBelievedTheRemovedNode_then_itDoesNotSpread() throws IOException {
        assertNull(successor(Map.of(A2, presence("of a2", OF_B)), "of b"));
    }
}
