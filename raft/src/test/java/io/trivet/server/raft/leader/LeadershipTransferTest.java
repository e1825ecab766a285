package io.trivet.server.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.raft.node.PlayedNode;
import io.trivet.server.raft.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a transfer begins, and when the leader takes entries again.  */
class LeadershipTransferTest {
    private static final Address SELF = new Address("127.0.0.1", 1);
    private static final Address OTHER = new Address("127.0.0.1", 2);
    private static final Duration MOMENT = Duration.ofMillis(100);

    private final ManualScheduler clock = new ManualScheduler();
    private final LeaderDrain drain = new LeaderDrain(clock);

    private RaftNode.@Nullable TransferRefusal refusal;

    private final PlayedNode node = new PlayedNode(SELF) {
        @Override
        public @Nullable TransferRefusal transferLeadership(@Nullable Address to) {
            if (refusal == null) {
                leader = to;
                leads = false;
            }
            return refusal;
        }
    };

    private final LeadershipTransfer transfer = new LeadershipTransfer(
            node, new CachedRaftState(clock, node, Duration.ZERO), drain, clock.timer("members"));

    @BeforeEach
    void leads() {
        node.leads = true;
    }

    @Test
    void when_anEntryIsInFlight_then_theTransferBeginsAfterIt() {
        CompletableFuture<Void> entry = new CompletableFuture<>();
        drain.append(() -> entry);
        CompletableFuture<Void> done = start();
        assertTrue(node.leads);
        assertFalse(takesEntries());

        entry.complete(null);
        clock.advance(MOMENT);
        assertEquals(OTHER, node.leader);
        assertTrue(done.isDone() && !done.isCompletedExceptionally());
    }

    @Test
    void when_jraftRefusesTheTransfer_then_theLeaderTakesEntriesAgain() {
        refusal = new RaftNode.TransferRefusal(true, "Changing the configuration");
        CompletableFuture<Void> done = start();
        CompletionException failure = assertThrows(CompletionException.class, () -> done.getNow(null));
        assertEquals(Cause.TRANSFER_FAILED, Failure.causeOf(failure.getCause()));
        assertTrue(takesEntries());
    }

    @Test
    void when_anEntryHangs_then_anOfferIsGivenUp_andTheEntryIsNot() {
        CompletableFuture<Void> entry = new CompletableFuture<>();
        drain.append(() -> entry);
        assertTrue(offer().isCompletedExceptionally());
        assertTrue(node.leads && takesEntries());

        entry.complete(null);
        assertEquals(true, offer().getNow(null));
        assertEquals(OTHER, node.leader);
    }

    @Test
    void when_jraftIsBusy_then_anOfferIsGivenUp() {
        refusal = new RaftNode.TransferRefusal(true, "Changing the configuration");
        assertEquals(false, offer().getNow(null));
        assertTrue(takesEntries());
    }

    private CompletableFuture<Boolean> offer() {
        CompletableFuture<Boolean> hasBegun =
                transfer.offer(OTHER, MOMENT, Deadline.after(Duration.ofSeconds(2), clock));
        clock.advance(MOMENT.multipliedBy(2));
        return hasBegun;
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
