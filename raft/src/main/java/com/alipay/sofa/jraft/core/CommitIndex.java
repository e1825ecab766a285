package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Node;

/**
 * The commit index of a node. JRaft's public method returns the apply thread's, which lags, and it takes JRaft's lock.
 * Thread-safe; blocks no longer than JRaft needs to count an acknowledgement.
 *
 * <p>This class is in JRaft's package because what it uses is visible only there.
 */
public final class CommitIndex {
    private final BallotBox ballots;

    public CommitIndex(Node node) {
        this.ballots = ((NodeImpl) node).getBallotBox();
    }

    /** Does not lag: a leader raises it before a follower, or its own state machine, can learn of it. */
    public long get() {
        return ballots.getLastCommittedIndex();
    }

    /**
     * Raises a follower's commit index, as a message from its leader would. Does nothing if the index is already as
     * high, if this node leads by now, or if the apply thread's queue is full.
     *
     * @param index of an entry that this node has in its log and that is committed
     */
    public void raise(long index) {
        if (index > ballots.getLastCommittedIndex()) {
            ballots.setLastCommittedIndex(index);
        }
    }
}
