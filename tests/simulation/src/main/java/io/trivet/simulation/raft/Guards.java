package io.trivet.simulation.raft;

import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.directory.NodeIdentity;
import io.trivet.server.raft.read.Confirmations;

/** The checks that a node adds to Raft, which cannot distinguish two instances at one address. */
public interface Guards {
    NodeIdentity identity();

    /** The configuration to use while the log has none. */
    Configuration first();

    /** Whether the node keeps a connection to the one at a member's address. */
    boolean connectsTo(RaftMember other);

    Confirmations confirmations();

    /** Called before the member asks for votes. */
    void stands();

    /** Called when the member counts a vote. */
    void counts(RaftMember voter, String instance);

    /** Called before the leader appends the first configuration in which an address votes. */
    void givesVote(Address voter);
}
