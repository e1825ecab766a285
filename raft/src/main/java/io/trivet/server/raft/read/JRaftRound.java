package io.trivet.server.raft.read;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A leader's round by JRaft's read index in its safe mode: JRaft confirms with a majority that this node still leads, and
 * applies up to its commit index. Thread-safe.
 */
final class JRaftRound implements ReadBarrier.Round {
    private static final byte[] NO_CONTEXT = {};
    /**
     * No timeout by JRaft: its timer is a thread that wakes every millisecond, and it reports failures a second time.
     */
    private static final long NO_TIMER = -1;

    private final Scheduler scheduler;
    private final Node node;
    private final PeerId self;
    private final Leadership leadership;
    private final Duration timeout;

    /**
     * @param self this node's Raft address
     * @param timeout after which a round without an answer has failed
     */
    JRaftRound(Scheduler scheduler, Node node, PeerId self, Leadership leadership, Duration timeout) {
        this.scheduler = scheduler;
        this.node = node;
        this.self = self;
        this.leadership = leadership;
        this.timeout = timeout;
    }

    /**
     * JRaft may report a failure twice, or nothing at all when it shuts down, so the first report counts, or the
     * timeout.
     */
    @Override
    public void start(Consumer<Result> done) {
        long term = leadership.leadingTerm();
        CompletableFuture<Status> answer = new CompletableFuture<>();
        Deadline.after(timeout, scheduler)
                .bound(answer, () -> FailureException.noLeader("JRaft's round takes too long"))
                .whenComplete((status, late) ->
                        done.accept(late == null && status.isOk() && isProof(term) ? Result.CONFIRMED : Result.RETRY));
        try {
            node.readIndex(NO_CONTEXT, new ReadIndexClosure(NO_TIMER) {
                @Override
                public void run(Status status, long index, byte[] context) {
                    answer.complete(status);
                }
            });
        } catch (IllegalStateException e) {
            answer.complete(new Status(RaftError.ENODESHUTDOWN, "JRaft is shutting down"));
        }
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
        return term >= 0 && term == leadership.leadingTerm() && leadership.hasVote(self);
    }
}
