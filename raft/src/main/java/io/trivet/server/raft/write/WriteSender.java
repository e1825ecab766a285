package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the batches of a {@link WriteQueue} to the leader's log: {@link RaftSender} in a node, and a simulated Raft
 * in {@code bin/simulate}. It sends a batch once. Thread-safe; no method blocks.
 *
 * <p>The future of a batch has the outcomes in the order of the writes. It fails with {@link Failure.Unavailable} only if
 * none of them was appended or ever will be, because the queue may then send them again.
 */
public interface WriteSender extends Proposer {
    /** This node. */
    Address self();

    /** The leader, as far as this node knows; null when it knows none. */
    @Nullable Address leader();

    /** When the leader was last known to advance within a long entry, by {@link Scheduler#nanoTime}. */
    long advancedAt();

    /**
     * Appends writes to this node's log, as one entry. Completes when they are applied or this node stops leading.
     *
     * @param writes one, or several that may share an entry
     */
    CompletableFuture<List<Outcome>> append(List<Write> writes);

    /**
     * Forwards writes to the leader, as one message. Completes soon after the deadline at the latest, which may be
     * extended while the connection makes progress.
     */
    CompletableFuture<List<Outcome>> forward(Address leader, List<Write> writes, Deadline deadline);

    @Override
    default CompletableFuture<Outcome> proposeHere(Command command, Deadline deadline) {
        return self().equals(leader())
                ? deadline.bound(append(List.of(new Write(command))), PendingWrite::timedOut)
                        .thenApply(outcomes -> outcomes.get(0))
                : CompletableFuture.failedFuture(FailureException.noLeader("this node does not lead"));
    }
}
