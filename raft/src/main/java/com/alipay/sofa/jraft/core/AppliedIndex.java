package com.alipay.sofa.jraft.core;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Node;
import java.util.function.LongConsumer;

/**
 * Up to which index a node has applied its log, counting Raft's own entries, which a state machine does not see. JRaft's public
 * method takes JRaft's lock, and has to be called again and again. Thread-safe; nothing blocks.
 *
 * <p>This class is in JRaft's package because what it uses is visible only there.
 */
public final class AppliedIndex {
    private final FSMCaller applying;

    public AppliedIndex(Node node) {
        applying = PrivateField.get(node, "fsmCaller", FSMCaller.class);
    }

    public long get() {
        return applying.getLastAppliedIndex();
    }

    /**
     * Has a listener learn the index whenever entries were applied; not when a snapshot was loaded, which JRaft does not report.
     *
     * @param listener is called on the apply thread
     */
    public void listen(LongConsumer listener) {
        applying.addLastAppliedLogIndexListener(listener::accept);
    }
}
