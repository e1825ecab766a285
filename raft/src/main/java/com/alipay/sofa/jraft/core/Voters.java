package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.Ballot;

/**
 * The voters as a node knows them. During a change of members there are two sets of them, and an election needs a
 * majority of each; JRaft's public methods return the new one only.
 *
 * <p>This class is in JRaft's package because what it uses is visible only there.
 */
public final class Voters {
    private Voters() {}

    /** May wait for JRaft's lock. */
    public static ConfigurationEntry of(Node node) {
        return ((NodeImpl) node).getConf();
    }

    /** Counts towards a majority, of both sets during a change of members. */
    public static Ballot ballot(ConfigurationEntry voters) {
        Ballot ballot = new Ballot();
        ballot.init(voters.getConf(), voters.isStable() ? null : voters.getOldConf());
        return ballot;
    }
}
