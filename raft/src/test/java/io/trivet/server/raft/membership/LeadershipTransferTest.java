package io.trivet.server.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/** When a transfer begins, and when the leader takes entries again. JRaft is played by a proxy. */
class LeadershipTransferTest {
    private static final PeerId SELF = new PeerId("127.0.0.1", 1);
    private static final PeerId OTHER = new PeerId("127.0.0.1", 2);
    private static final Duration MOMENT = Duration.ofMillis(100);

    private final ManualScheduler clock = new ManualScheduler();
    private final LeaderDrain drain = new LeaderDrain(clock);
    private PeerId leader = SELF;
    private Status answer = Status.OK();

    private final Node jraft = (Node) Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "getNodeId" -> new NodeId("test", SELF);
                case "getLeaderId" -> leader;
                case "isLeader" -> leader.equals(SELF);
                case "transferLeadershipTo" -> transferTo((PeerId) arguments[0]);
                default -> 0L;
            });

    private final LeadershipTransfer transfer = new LeadershipTransfer(
            jraft,
            new CachedRaftState(clock, jraft, new ReentrantLock(), Duration.ZERO),
            drain,
            clock.timer("members"));

    @Test
    void when_anEntryIsInFlight_then_theTransferBeginsAfterIt() {
        CompletableFuture<Void> entry = new CompletableFuture<>();
        drain.append(() -> entry);
        CompletableFuture<Void> done = start();
        assertEquals(SELF, leader);
        assertFalse(takesEntries());

        entry.complete(null);
        clock.advance(MOMENT);
        assertEquals(OTHER, leader);
        assertTrue(done.isDone() && !done.isCompletedExceptionally());
    }

    @Test
    void when_jraftRefusesTheTransfer_then_theLeaderTakesEntriesAgain() {
        answer = new Status(RaftError.EBUSY, "Changing the configuration");
        CompletableFuture<Void> done = start();
        CompletionException failure = assertThrows(CompletionException.class, () -> done.getNow(null));
        assertEquals(Cause.TRANSFER_FAILED, Failure.causeOf(failure.getCause()));
        assertTrue(takesEntries());
    }

    private Status transferTo(PeerId to) {
        leader = answer.isOk() ? to : leader;
        return answer;
    }

    private CompletableFuture<Void> start() {
        CompletableFuture<Void> done =
                transfer.start(OTHER, Duration.ofSeconds(1), Deadline.after(Duration.ofSeconds(2), clock));
        clock.advance(MOMENT);
        return done;
    }

    private boolean takesEntries() {
        return !drain.append(() -> CompletableFuture.completedFuture(null)).isCompletedExceptionally();
    }
}
