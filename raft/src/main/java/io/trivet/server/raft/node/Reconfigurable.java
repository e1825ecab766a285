package io.trivet.server.raft.node;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.FailureException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link RaftNode} that changes the voters and observers. The simulation has its own. */
public interface Reconfigurable {
    Address self();

    /** The last index of the log. */
    long lastIndex();

    /** The voters of the log's last configuration. Takes Raft's lock. */
    Voters voters();

    /**
     * The voters, or the observers, of the current configuration. Takes Raft's lock.
     *
     * @throws FailureException when this node does not lead
     */
    Set<Address> configured(boolean observers);

    /**
     * Completes when the change is committed. Takes Raft's lock, like all methods that add or remove a member.
     *
     * @param margin how many entries the member may lack when it becomes a voter
     * @param term the change fails unless this node leads that term
     */
    CompletableFuture<Void> addVoter(Address member, int margin, long term);

    /**
     * Makes {@link #addVoter} fail, if the member is still catching up. Either way, the first configuration with its vote is in the log by
     * now, or never will be. Takes Raft's lock.
     *
     * @return whether it was still catching up
     */
    boolean cancelCatchUp(Address member);

    CompletableFuture<Void> removeVoter(Address member);

    CompletableFuture<Void> addObserver(Address member);

    CompletableFuture<Void> removeObserver(Address member);
}
