package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.storage.LogManager;

/**
 * A node's log as JRaft sees it: with the entries that are only in memory, and with the last index and term of its snapshot.
 *
 * <p>This class is in JRaft's package because what it uses is visible only there.
 */
public final class NodeLog {
    private NodeLog() {}

    public static LogManager of(Node node) {
        return PrivateField.get(node, "logManager", LogManager.class);
    }
}
