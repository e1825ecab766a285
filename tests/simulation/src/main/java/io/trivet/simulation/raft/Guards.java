package io.trivet.simulation.raft;

import io.trivet.server.folder.NodeIdentity;
import io.trivet.server.raft.read.Confirmations;

/** What a node adds to Raft, which cannot tell two instances at one address apart. */
public interface Guards {
    NodeIdentity identity();

    /** The voters while the log has none. */
    Configuration first();

    /** Whether the node keeps a connection to the one at a member's address. */
    boolean connectsTo(RaftMember other);

    Confirmations confirmations();

    /** The member is about to ask for votes. */
    void stands();

    /** It counts another's vote. */
    void counts(RaftMember voter, String instance);
}
