package io.trivet.server.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.trivet.server.concurrent.SystemScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.PlayedNode;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CachedRaftStateTest {
    private static final Address OTHER = new Address("127.0.0.1", 2);

    private final PlayedNode node = new PlayedNode(new Address("127.0.0.1", 1));
    private final CachedRaftState raftState = new CachedRaftState(SystemScheduler.INSTANCE, node, Duration.ZERO);

    @BeforeEach
    void follow() {
        node.leader = OTHER;
        node.applied = 7;
        assertEquals(OTHER, raftState.leader());
    }

    @Test
    void when_theNodeHasStopped_then_thereIsNoLeaderAndNothingIsThrown() {
        node.hasStopped = true;
        assertNull(raftState.leader());
        assertEquals(7, raftState.appliedIndex());
    }

    @Test
    void when_raftHoldsItsLock_then_whatWasKnownIsAnsweredWithoutWaiting() {
        node.isLocked = true;
        node.applied = 8;
        assertEquals(7, raftState.appliedIndex());
        node.isLocked = false;
        assertEquals(8, raftState.appliedIndex());
    }
}
