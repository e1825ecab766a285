package io.trivet.server.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An entry that this node appended as leader and whose outcomes are not known yet. Completed once, on a JRaft thread:
 * with the outcomes when the store has applied it, or by {@link #run} when JRaft gives up on it.
 */
final class PendingProposal implements Closure {
    private final CompletableFuture<List<Outcome>> future = new CompletableFuture<>();
    private final long proposedAt;

    /** @param proposedAt by {@link Scheduler#nanoTime} */
    PendingProposal(long proposedAt) {
        this.proposedAt = proposedAt;
    }

    long proposedAt() {
        return proposedAt;
    }

    CompletableFuture<List<Outcome>> future() {
        return future;
    }

    void applied(List<Outcome> outcomes) {
        future.complete(outcomes);
    }

    void lost(String why) {
        future.completeExceptionally(FailureException.unknown(why));
    }

    /**
     * Called by JRaft for an entry that it did not apply. The write counts as not applied only for statuses that JRaft
     * gives before it appends anything. All others, above all that the leader stepped down, leave the outcome unknown:
     * the entry may be in the next leader's log.
     */
    @Override
    public void run(Status status) {
        if (status.isOk()) {
            lost("the write was committed, but its outcome is not known here");
        } else if (neverAppended(status)) {
            future.completeExceptionally(unavailable(status));
        } else {
            lost("the leader could not finish the write: " + status.getErrorMsg());
        }
    }

    /**
     * Whether a status proves that the entry was never appended. These are the statuses of {@code NodeImpl.apply} and
     * {@code NodeImpl.executeApplyingTasks} in jraft-core 1.4.1.
     */
    static boolean neverAppended(Status status) {
        String message = String.valueOf(status.getErrorMsg());
        return status.getRaftError() == RaftError.EBUSY
                || status.getRaftError() == RaftError.ENODESHUTDOWN
                || (status.getRaftError() == RaftError.EPERM
                        && (message.equals("Is not leader.") || message.startsWith("expected_term=")));
    }

    private static FailureException unavailable(Status status) {
        if (status.getRaftError() == RaftError.ENODESHUTDOWN) {
            return FailureException.stopping();
        }
        if (status.getRaftError() == RaftError.EPERM || status.getErrorMsg().contains("transferring")) {
            return FailureException.noLeader("the leader is changing");
        }
        return FailureException.unavailable(Cause.OVERLOADED, "the leader's log queue is full");
    }
}
