package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.util.RepeatedTimer;

/**
 * What JRaft 1.4.1 leaves out when a learner starts:
 *
 * <ul>
 *   <li>Its election timer stands still, and goes on doing so when the learner gets a vote later. Such a node would never ask for
 *       an election. A learner's timer does no harm: it only makes the node forget a leader that has fallen silent.
 *   <li>Beside a single voter it takes its whole log for committed, as if it was that voter. Then it would apply nothing until
 *       the next entry comes.
 * </ul>
 *
 * <p>This class is in JRaft's package because what it uses is visible only there.
 */
public final class LearnerStart {
    private LearnerStart() {}

    /** Must be called before the node exchanges any message. Does nothing for a voter. */
    public static void complete(Node node) {
        NodeImpl jraft = (NodeImpl) node;
        if (!jraft.getConf().containsLearner(jraft.getServerId())) {
            return;
        }
        PrivateField.get(jraft, "electionTimer", RepeatedTimer.class).start();
        PrivateField.set(jraft.getBallotBox(), "lastCommittedIndex", jraft.getLastAppliedLogIndex());
    }
}
