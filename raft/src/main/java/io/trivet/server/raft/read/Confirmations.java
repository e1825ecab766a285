package io.trivet.server.raft.read;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.leader.Leadership;
import io.trivet.server.raft.membership.Electorate;
import io.trivet.server.raft.membership.VoterReconciler;
import io.trivet.server.raft.peer.ReadIndex;
import io.trivet.server.raft.peer.TermConfirmation;
import io.trivet.server.raft.storage.LogState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Issues a leader's read index, provided that its leadership is confirmed. Thread-safe.
 *
 * <p>Before a leader issues a read index, a quorum must confirm that there was no later leader when the read arrived
 * (Ongaro's dissertation, 6.4). A voter that is in this leader's term confirms it: it has not voted in a later one,
 * which is all that its response to a heartbeat would show. A follower sends its term with its request for the read
 * index, so its request is a confirmation.
 *
 * @param self this node's instance
 */
public record Confirmations(String self, Leadership leadership, VoterReconciler reconciler, LogState log) {

    /** This node's instance and term. */
    public TermConfirmation own() {
        return new TermConfirmation(self, log.term());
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

        /** @param voter a confirmation that the node must have sent after the reads arrived */
        public synchronized void add(TermConfirmation voter) {
            Address at = voters.others().get(voter.instance());
            if (at != null && voter.term() == index.term() && !confirmed.contains(at)) {
                confirmed.add(at);
            }
        }

        /** The voters that first made up the quorum; valid only once {@link #isQuorum} is true. */
        synchronized List<Address> first() {
            return List.copyOf(confirmed.subList(0, voters.needed()));
        }

        public synchronized boolean isQuorum() {
            return confirmed.size() >= voters.needed() && isOfThisTerm();
        }

        /**
         * Whether this node is still in the index's term. It then counts toward the quorum too, and the index does not
         * come from a later leader. Must be checked after the commit index was read.
         */
        boolean isOfThisTerm() {
            return log.term() == index.term();
        }
    }
}
