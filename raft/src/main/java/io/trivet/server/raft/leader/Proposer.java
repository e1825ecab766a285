package io.trivet.server.raft.leader;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.failure.Failure;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.outcome.Outcome;
import java.util.concurrent.CompletableFuture;

/** Appends the leader's own commands, such as a change of the members. Never blocks. */
public interface Proposer {
    /**
     * Appends a command as an entry of its own, at any level of the cluster.
     *
     * @return its outcome. Fails with {@link Failure.Unavailable} when this node does not lead, and with
     *     {@link Failure.Unknown} when it stops leading meanwhile, or at the deadline
     */
    CompletableFuture<Outcome> proposeHere(Command command, Deadline deadline);
}
