package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.Node;
import java.util.concurrent.locks.Lock;

/**
 * The lock that JRaft takes to read a node's state, for callers that must not wait for it.
 *
 * <p>This class is in JRaft's package because what it uses is visible only there.
 */
public final class StateLock {
    private StateLock() {}

    /** Others may hold it at the same time; JRaft waits for it before it changes the state. */
    public static Lock forReading(Node node) {
        return ((NodeImpl) node).readLock;
    }
}
