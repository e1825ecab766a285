package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.read.Confirmations.Tally;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What confirms a read index, and what does not. This node is a. */
class ConfirmationsTest {

    private static final long TERM = 5;

    private final PlayedLeader leader = new PlayedLeader(TERM, 70);

    private boolean isConfirmedBy(String instances) {
        Tally tally = leader.confirmations.open();
        assertEquals(new ReadIndex(70, TERM), tally.index());
        instances.chars().forEach(voter -> tally.add(new TermConfirmation(Character.toString(voter), TERM)));
        return tally.isQuorum();
    }

    @ParameterizedTest
    @CsvSource({"a, '', ", "ab, b, ''", "abc, c, ''", "abcd, bd, b", "abcde, ce, e", "abcdefghi, bcde, bcd"})
    void when_votersConfirm_then_moreThanHalfAreEnough(String voters, String enough, String tooFew) {
        leader.votes(voters.split(""));

        assertTrue(isConfirmedBy(enough));
        assertTrue(tooFew == null || !isConfirmedBy(tooFew));
    }

    @Test
    void when_aVoterConfirmsTwice_orANodeWithoutAVoteDoes_then_thatAddsNothing() {
        leader.votes("a", "b", "c", "d", "e");
        leader.members = PlayedLeader.members("a", "b", "c", "d", "e", "o");
        leader.reconciler.countVoters();

        assertFalse(isConfirmedBy("bb"));
        assertFalse(isConfirmedBy("ba"), "this node counts already");
        assertFalse(isConfirmedBy("bo"));
        assertFalse(isConfirmedBy("bx"));
    }

    /** It may have voted for a later leader, which may have committed what this one does not know. */
    @Test
    void when_aVoterIsInAnotherTerm_then_itConfirmsNothing() {
        Tally tally = leader.confirmations.open();
        tally.add(new TermConfirmation("b", TERM + 1));
        tally.add(new TermConfirmation("c", TERM - 1));

        assertFalse(tally.isQuorum());
    }

    /** The commit index may be what the next leader has sent by then. */
    @Test
    void when_thisNodeEntersALaterTerm_then_theIndexIsNotConfirmed() {
        assertEquals(new TermConfirmation("a", TERM), leader.confirmations.own());
        leader.log.whenIndexIsRead = () -> leader.log.term = TERM + 1;

        assertFalse(isConfirmedBy("bc"));
    }

    /** Until an entry of its term is applied, it may not know all that is committed. */
    @Test
    void when_thisNodeDoesNotLead_orHasNotCountedTheVotersOfItsTerm_then_itHasNoIndex() {
        leader.leadership.stopped(Leadership.End.LOSS, "another leads");
        assertNull(leader.confirmations.open());
        leader.reconciler.countVoters();
        assertNull(leader.confirmations.open());

        leader.leadership.started(TERM + 1);
        assertNull(leader.confirmations.open());
        leader.reconciler.countVoters();
        assertEquals(new ReadIndex(70, TERM + 1), leader.confirmations.open().index());

        leader.node.leads = false;
        leader.reconciler.countVoters();
        assertNull(leader.confirmations.open());
    }

    @Test
    void when_aVoterHasLostItsInstance_then_itStillCountsForTheSizeOfTheQuorum() {
        leader.votes("a", "b", "c", "");
        Tally tally = leader.confirmations.open();
        tally.add(new TermConfirmation("b", TERM));
        tally.add(new TermConfirmation("", TERM));

        assertFalse(tally.isQuorum());
        assertTrue(isConfirmedBy("bc"));
    }

    /** When four voters become three, two could otherwise confirm a read while the other two elect a leader. */
    @Test
    void when_thisNodeIsLosingItsVote_then_itDoesNotCount() {
        leader.votes("a", "b", "c", "d");
        leader.node.voting = PlayedLeader.peers(2, 3, 4);
        leader.reconciler.countVoters();

        assertFalse(isConfirmedBy("ab"));
        assertTrue(isConfirmedBy("bc"));
    }

    @Test
    void when_aVoterIsBeingRemoved_then_readsGoOn() {
        leader.members = PlayedLeader.members("a", "b");
        leader.reconciler.run();

        assertTrue(isConfirmedBy("b"));
    }
}
