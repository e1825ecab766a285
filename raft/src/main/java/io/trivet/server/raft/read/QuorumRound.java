package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.node.RaftNode;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A leader's round by JRaft's read index in its safe mode: JRaft confirms with a majority that this node still leads, and
 * applies up to its commit index. Thread-safe.
 *
 * @param timeout after which a round without an answer has failed
 */
record QuorumRound(Scheduler scheduler, RaftNode node, Leadership leadership, Duration timeout)
        implements ReadBarrier.Round {

    /** JRaft may report nothing at all when it shuts down. */
    @Override
    public void start(Consumer<Result> done) {
        long term = leadership.leadingTerm();
        Deadline.after(timeout, scheduler)
                .bound(node.confirmLeadership(), () -> FailureException.noLeader("JRaft's round takes too long"))
                .whenComplete((isConfirmed, late) ->
                        done.accept(late == null && isConfirmed && isProof(term) ? Result.CONFIRMED : Result.RETRY));
    }

    /**
     * Whether JRaft's confirmation proves that this node leads. There are two cases in which it does not:
     * <ul>
     *   <li>This node had applied nothing of its term when it asked. A group of one answers with its commit index,
     *       as {@code NodeImpl.readLeader} checks the term of that only when there are other voters.
     *   <li>This node is being removed as a voter. JRaft still counts its vote, and counts it with the new voters alone
     *       as soon as the new configuration is in its log; with an even number of voters the other half can have
     *       elected a leader. JRaft applies the joint configuration, which {@link Leadership#hasVote} knows, before it
     *       appends the new one.
     * </ul>
     *
     * @param term the established leadership when the round began
     */
    private boolean isProof(long term) {
        return term >= 0 && term == leadership.leadingTerm() && leadership.hasVote(node.self());
    }
}
