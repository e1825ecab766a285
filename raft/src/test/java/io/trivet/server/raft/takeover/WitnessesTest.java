package io.trivet.server.raft.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.folder.Incarnation;
import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.folder.NodeIdentity.State;
import io.trivet.server.folder.Takeover;
import io.trivet.statemachine.command.Member;
import io.trivet.statemachine.command.Membership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** This node is a1. The observer b has taken over, and left it out. */
class WitnessesTest {

    private static final Member A2 = member("a2", "of a2");
    private static final Member B = member("b", "of b");
    private static final Incarnation OWN = new Incarnation("old", List.of());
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
                    Map.of()));

    private static Member member(String id, String instance) {
        return new Member(id, instance, id + ":1", id + ":2");
    }

    private static Presence presence(String instance, Incarnation formation, String... removed) throws IOException {
        NodeIdentity identity = new NodeIdentity("n", "c", instance, NodeIdentity.EMPTY, State.MEMBER, formation);
        return Presence.decode(new Presence(identity, false, List.of(removed)).encode());
    }

    private static Incarnation successor(Map<Member, Presence> answers, String... removed) {
        Membership known = new Membership(5, List.copyOf(answers.keySet()), List.of(removed));
        return new Witnesses(OWN, "of a1", known).successor(answers);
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
