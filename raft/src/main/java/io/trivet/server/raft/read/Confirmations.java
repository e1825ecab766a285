package io.trivet.server.raft.read;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.membership.Electorate;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.peer.Confirmation;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.storage.LogState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives out a leader's read index, provided that its leadership is confirmed. Thread-safe.
 *
 * <p>Before a leader gives out a read index, a quorum must confirm that there was no later leader when the read arrived (Ongaro's
 * dissertation, 6.4). A voter that is in this leader's term confirms it: it has not voted in a later one, which is all that its response
 * to a heartbeat would show. A follower sends its term along when it asks for the read index, so its request is a confirmation.
 *
 * @param self this node's instance
 */
public record Confirmations(String self, Leadership leadership, VoterReconciler reconciler, LogState log) {

    /** This node's instance and term. */
    public Confirmation own() {
        return new Confirmation(self, log.term());
    }

    /** Takes the read index for the reads that have arrived by now. Null when this node does not lead, or does not know the voters yet. */
    public @Nullable Tally open() {
        Electorate voters = reconciler.electorate(leadership.leadingTerm());
        return voters == null ? null : new Tally(new ReadIndex(log.commitIndex(), voters.term()), voters, log);
    }

    /** The voters that have confirmed one read index. Thread-safe. */
    public static final class Tally {

        private final ReadIndex index;
        private final Electorate voters;
        private final LogState log;
        private final List<Address> confirmed = new ArrayList<>();

        private Tally(ReadIndex index, Electorate voters, LogState log) {
            this.index = index;
            this.voters = voters;
            this.log = log;
        }

        public ReadIndex index() {
            return index;
        }

        /** The other voters. */
        public Collection<Address> voters() {
            return voters.others().values();
        }

        /** @param voter what a node has said after the reads had arrived */
        public synchronized void add(Confirmation voter) {
            Address at = voters.others().get(voter.instance());
            if (at != null && voter.term() == index.term() && !confirmed.contains(at)) {
                confirmed.add(at);
            }
        }

        /** The first voters that were enough; only valid once there {@link #isQuorum}. */
        synchronized List<Address> first() {
            return List.copyOf(confirmed.subList(0, voters.needed()));
        }

        public synchronized boolean isQuorum() {
            return confirmed.size() >= voters.needed() && isOfThisTerm();
        }

        /** Whether this node is still in the term. It then confirms the index too, which does not come from a later leader. */
        boolean isOfThisTerm() {
            return log.term() == index.term();
        }
    }
}
