package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link RaftNode} that changes the voters and observers. The simulation has its own. */
public interface Reconfigurable {
    Address self();

    /** That of the log. */
    long lastIndex();

    /** Locks. */
    Voters voters();

    /**
     * The voters, or the observers, of the current configuration. Locks.
     *
     * @throws FailureException when this node does not lead
     */
    Set<Address> configured(boolean observers);

    /**
     * Completes when the change is committed. Locks, as do the next three.
     *
     * @param margin how many entries the member may lack when it gets its vote
     */
    CompletableFuture<Void> addVoter(Address member, int margin);

    CompletableFuture<Void> removeVoter(Address member);

    CompletableFuture<Void> addObserver(Address member);

    CompletableFuture<Void> removeObserver(Address member);
}
