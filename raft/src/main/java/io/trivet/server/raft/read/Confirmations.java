package io.trivet.server.raft.read;

import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.peer.Confirmation;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.storage.LogState;
import org.jspecify.annotations.Nullable;

/**
 * Gives out a leader's read index, provided that its leadership is confirmed. Thread-safe.
 *
 * <p>Before a leader gives out a read index, a majority must confirm that there was no later leader when the read
 * arrived (Ongaro's dissertation, 6.4). A voter that is in this leader's term confirms it: it has not voted in a later
 * one, which is all that its answer to a heartbeat would show. The leader, if still in that term too, is the second
 * voter, and two of two or three voters are a majority. A follower sends its term along when it asks for the read
 * index, so its own request is the confirmation.
 *
 * @param self this node's instance
 */
record Confirmations(String self, Leadership leadership, VoterReconciler reconciler, LogState log) {

    /** This node's instance and term. */
    public Confirmation own() {
        return new Confirmation(self, log.term());
    }

    /**
     * The read index for the reads that have arrived by now, which another voter has to confirm; null when this node
     * does not lead, or one more voter may not be enough.
     */
    @Nullable ReadIndex unconfirmed() {
        long leading = leadership.leadingTerm();
        return reconciler.areTwoMajority(leading) ? new ReadIndex(log.commitIndex(), leading) : null;
    }

    /**
     * Whether a voter confirms a read index.
     *
     * @param voter what it said after the reads had arrived
     */
    boolean isConfirmed(ReadIndex index, Confirmation voter) {
        return voter.term() == index.term()
                && reconciler.areMajority(index.term(), self, voter.instance())
                // Then the index was taken in this term, and does not come from a later leader.
                && log.term() == index.term();
    }

    /** The read index for a follower whose request confirms the leadership; null when a heartbeat round is needed. */
    @Nullable ReadIndex answer(Confirmation follower) {
        ReadIndex index = unconfirmed();
        return index != null && isConfirmed(index, follower) ? index : null;
    }

    /**
     * The read index for a follower whose request has waited for a round.
     *
     * @throws FailureException when the follower is in another term, so that it has compared its log with another leader's
     */
    ReadIndex afterRound(Confirmation follower, long appliedIndex) {
        if (follower.term() != log.term()) {
            throw FailureException.noLeader("this node does not lead term " + follower.term());
        }
        return new ReadIndex(appliedIndex, ReadIndex.UNKNOWN);
    }
}
