package io.trivet.server.raft.election;

/** The connectivity of a node whose reads are not confirmed. */
public enum ContactState {
    /** The leader responds, and the node follows its log. No other node would serve its clients better. */
    LEADER,
    /**
     * The node may be partitioned, and the others may serve without it. They may also have lost power: it cannot tell.
     */
    PARTITIONED,
    /** Too many voters' processes have exited for a leader to be elected. */
    NO_QUORUM
}
