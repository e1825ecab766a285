package io.trivet.server.raft.jraft;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.alipay.sofa.jraft.core.NodeImpl;
import org.junit.jupiter.api.Test;

class JRaftVoterTest {
    /** A task of an election may still run while its node stops. */
    @Test
    void when_jraftIsNotRunning_then_thereIsNoLastEntryAndTheLogIsNotRead() {
        NodeImpl node = new NodeImpl();
        assertThrows(IllegalStateException.class, node::getLastLogIndex);

        assertNull(new JRaftVoter(node, null, null, null).lastEntry());
    }
}
