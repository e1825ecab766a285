package io.trivet.server.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.trivet.server.concurrent.SystemScheduler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

class CachedRaftStateTest {
    private boolean active = true;

    private final ReentrantLock lock = new ReentrantLock();
    private final CachedRaftState raftState = new CachedRaftState(
            SystemScheduler.INSTANCE,
            (Node) Proxy.newProxyInstance(
                    Node.class.getClassLoader(),
                    new Class<?>[] {Node.class},
                    (proxy, method, arguments) -> answer(method.getName())),
            lock,
            Duration.ZERO);

    @Test
    void when_jraftIsInactive_then_thereIsNoLeaderAndNothingIsThrown() {
        assertEquals(new PeerId("127.0.0.1", 2), raftState.leader());
        assertEquals(7, raftState.appliedIndex());
        active = false;
        assertNull(raftState.leader());
        assertEquals(7, raftState.appliedIndex());
    }

    @Test
    void when_jraftHoldsItsLock_then_whatWasKnownIsAnsweredWithoutWaiting() {
        lock.lock(); // and never unlocks it
        assertNull(CompletableFuture.supplyAsync(raftState::leader).join());
    }

    /** As JRaft answers: with an exception once the node has failed or stops. */
    private Object answer(String method) {
        return switch (method) {
            case "getNodeId" -> new NodeId("group", new PeerId("127.0.0.1", 1));
            case "isLeader" -> false;
            case "getLeaderId" -> new PeerId("127.0.0.1", 2);
            default -> {
                if (!active) {
                    throw new IllegalStateException("The node is not active, current state: STATE_ERROR");
                }
                yield 7L;
            }
        };
    }
}
