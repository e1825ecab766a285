package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.SELF;
import static io.trivet.server.raft.write.TestQueue.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteQueueLongWriteTest extends WriteQueueFixture {
    private final List<CompletableFuture<Outcome>> writes = new ArrayList<>();

    @BeforeEach
    void outrunTheDisk() {
        node.elect(SELF);
        for (int i = 1; i <= 12; i++) {
            writes.add(propose(put(i, 1 << 20)));
        }
        assertEquals("[1] [2] [3] [4]", batches());
    }

    private void endAll() {
        for (int i = 0; i < sent.size(); i++) {
            sent.get(i).end();
            pass(WriteQueue.RETRY);
        }
    }

    @Test
    void when_forwardedLargeWritesHaveFilledTheQueue_then_aSmallOneIsAccepted() {
        node.elect(TestQueue.SELF);
        propose(put(1, 4 << 20));
        for (int follower = 0; follower < 4; follower++) {
            receive(List.of(put(2 + follower, 7 << 20)));
        }

        assertFalse(propose(put(9)).isDone());
    }

    @Test
    void when_theyFillTheQueue_then_moreAreRefused_andShortAndForwardedOnesPassThem() {
        assertEquals("OVERLOADED: too many writes are under way on this node", failure(propose(put(13, 1 << 20))));
        propose(put(14));
        receive(List.of(put(15, 1 << 20)));
        endAll();

        assertEquals("[1] [2] [3] [4] [5] [14, 15] [6] [7] [8] [9] [10] [11] [12]", batches());
    }

    /** Without it, they would lose their places. */
    @Test
    void when_theHeartbeatOfManyLockWaitersIsLate_then_itKeepsItsTurn() {
        node.apply(List.of(new Write(new Command.RaiseLevel(Level.NEWEST))));
        var waiter = new Command.KeepWaiting.LockTicket(new byte[20], new byte[16]);
        propose(new Write(new Command.KeepWaiting(Collections.nCopies(600, waiter))));
        pass(TIMEOUT);
        endAll();

        assertEquals("[1] [2] [3] [4] [5] [-1]", batches());
    }

    /** Otherwise it could overwrite its client's next write. */
    @Test
    void when_oneThatOthersMayPassIsLate_then_itIsNeverSent() {
        pass(TIMEOUT);
        endAll();

        assertEquals(UNKNOWN, failure(writes.get(4)));
        assertEquals("OVERLOADED: too many writes are under way on this node", failure(writes.get(5)));
        assertEquals("[1] [2] [3] [4] [5]", batches());
    }

    @Test
    void when_theLeaderIsLost_then_allThatWaitAreRefusedTogether() {
        node.elect(null);
        pass(PATIENCE.plus(WriteQueue.RETRY));

        assertEquals(NO_LEADER, failure(writes.get(11)));
    }

    @Test
    void when_theNodeStops_then_allThatWaitAreRefused() {
        node.queue.stop();

        assertEquals(Cause.STOPPING, Failure.causeOf(thrown(writes.get(11))));
    }
}
