package io.trivet.server.raft.election;

/** How a node that gets no read confirmed stands with the other members. */
public enum Contact {
    /** The leader answers it, and it follows the leader's log. No other node would serve its clients better. */
    LEADER,
    /** The others may serve without it. They may as well have lost their power: it cannot tell. */
    CUT_OFF,
    /** The processes of so many voters have ended that no leader can be elected. */
    NO_MAJORITY
}
