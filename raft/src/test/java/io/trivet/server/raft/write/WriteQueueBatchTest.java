package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.OTHER;
import static io.trivet.server.raft.write.TestQueue.SELF;
import static io.trivet.server.raft.write.TestQueue.put;
import static io.trivet.server.raft.write.TestQueue.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.storage.WriteMetrics;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The batches of a queue under pressure. */
class WriteQueueBatchTest extends WriteQueueFixture {
    @BeforeEach
    void lead() {
        node.electUnderPressure(SELF);
        pass(WriteQueue.RETRY);
    }

    /** Ends an entry, and the pause after it. */
    private void end(int entry) {
        sent.get(entry).end();
        pass(Duration.ofMillis(20));
    }

    @Test
    void when_oneClientWrites_then_eachWriteGoesAtOnce() {
        CompletableFuture<Outcome> one = propose(put(1));
        assertFalse(one.isDone());
        pass(Duration.ofMillis(5));
        sent.get(0).end();
        assertEquals(written(1), one.getNow(null));
        propose(put(2));
        assertEquals("[1] [2]", batches());
    }

    @Test
    void when_anEntryIsInFlight_then_whatArrivesSharesTheNext() {
        propose(put(1));
        CompletableFuture<Outcome> two = propose(put(2));
        CompletableFuture<List<Outcome>> pair = receive(List.of(put(3), put(4)));
        CompletableFuture<Outcome> five = propose(put(5));
        assertEquals("[1]", batches());
        end(0);
        assertEquals("[1] [2, 3, 4, 5]", batches());
        end(1);
        assertEquals(written(2), two.getNow(null));
        assertEquals(List.of(written(3), written(4)), pair.getNow(null));
        assertEquals(written(5), five.getNow(null));
    }

    @Test
    void when_aThreadHasMoreWritesAtHand_then_theyGoTogether() {
        List<Runnable> atHand = new ArrayList<>();
        IntStream.rangeClosed(1, 3).forEach(number -> propose(put(number), atHand::add));
        assertEquals("", batches());
        assertEquals(1, atHand.size());
        atHand.get(0).run();
        atHand.remove(0).run();
        propose(put(4), atHand::add);
        assertEquals(0, atHand.size(), "the end of the entry in flight sends it");
        end(0);
        assertEquals("[1, 2, 3] [4]", batches());
    }

    @Test
    void when_aBatchIsFull_then_itDoesNotWaitForTheThreadOfItsFirstWrite() {
        propose(put(1), task -> {});
        receive(Collections.nCopies(Batch.FULL_WRITES, put(2)));
        assertEquals(1, sent.size());
    }

    @Test
    void when_aBatchIsFull_then_itDoesNotWaitForTheEntryInFlight() {
        propose(put(0));
        IntStream.range(0, Batch.FULL_WRITES - 1).forEach(i -> propose(put(1)));
        assertEquals(1, sent.size());
        propose(put(2));
        assertEquals(Batch.FULL_WRITES, sent.get(1).writes().size());
        propose(put(3));
        propose(put(4, 1 << 20));
        assertEquals(List.of(3, 4), sent.get(2).numbers());
        propose(put(5));
        end(1);
        end(0);
        assertEquals(3, sent.size(), "one is still in flight");
        end(2);
        assertEquals(List.of(5), sent.get(3).numbers());
    }

    @Test
    void when_aCommandCannotShareAnEntry_then_itGoesWithTheOthersInAnEntryOfItsOwn() {
        propose(put(1));
        propose(put(2));
        propose(new Write(new Command.Compact(1)));
        propose(new Write(new Command.Compact(2)));
        propose(put(3));
        propose(put(4));
        assertEquals("[1]", batches());
        end(0);
        assertEquals("[1] [2] [-1] [-1] [3, 4]", batches());
    }

    @Test
    void when_clientsWithEntriesOfTheirOwnWriteAgain_then_theNextEntriesGoOnceAllHave() {
        List<Runnable> atHand = new ArrayList<>();
        for (int client = 0; client < 3; client++) {
            propose(new Write(new Command.Compact(1)), atHand::add).thenRun(() -> propose(put(1)));
        }
        atHand.getFirst().run();
        pass(Duration.ofMillis(10));
        sent.get(0).end();
        sent.get(1).end();
        assertEquals(3, sent.size());
        sent.get(2).end();
        assertEquals("[-1] [-1] [-1] [1, 1, 1]", batches());
    }

    @Test
    void when_manyCommandsNeedEntriesOfTheirOwn_then_onlySomeAreInFlight() {
        IntStream.range(0, 100).forEach(i -> propose(new Write(new Command.Compact(1))));
        assertEquals(Pace.MAX_IN_FLIGHT, sent.size());
        sent.get(0).end();
        assertEquals(Pace.MAX_IN_FLIGHT + 1, sent.size());
    }

    @Test
    void when_severalClientsWrite_then_theNextEntryWaitsForThoseThatAreAnswered() {
        propose(put(1)).thenRun(() -> propose(put(3)));
        propose(put(2));
        pass(Duration.ofMillis(10));
        sent.get(0).end(); // its pause would end after 6 ms
        assertEquals("[1] [2, 3]", batches());

        propose(put(4));
        pass(Duration.ofMillis(5));
        sent.get(1).end(); // its pause ends after 3 ms
        pass(Duration.ofMillis(2));
        assertEquals(2, sent.size(), "the pause of the first entry does not end that of the second");
        pass(Duration.ofMillis(1));
        assertEquals("[1] [2, 3] [4]", batches());
    }

    @Test
    void when_anEntryTookLong_then_thePauseIsTwentyMillis() {
        propose(put(1));
        propose(put(2));
        pass(Duration.ofSeconds(1));
        sent.get(0).end();
        pass(Duration.ofMillis(19));
        assertEquals("[1]", batches());
        pass(Duration.ofMillis(1));
        assertEquals("[1] [2]", batches());
    }

    @Test
    void when_anotherNodeLeads_then_threeMessagesAreInFlightAndNoPauseFollows() {
        node.electUnderPressure(OTHER);
        List<Integer> sentWhenAnswered = new ArrayList<>();
        propose(put(1)).thenRun(() -> sentWhenAnswered.add(sent.size()));
        IntStream.rangeClosed(2, 4).forEach(number -> propose(put(number)));
        Deadline latest = node.in(TIMEOUT.plusSeconds(1));
        node.queue.propose(put(5), 0, latest, Runnable::run);
        propose(put(6));
        sent.get(0).end();

        assertEquals("[1] [2] [3] [4, 5, 6]", batches());
        assertEquals(OTHER, sent.get(3).to());
        assertSame(latest, sent.get(3).deadline());
        assertEquals(List.of(4), sentWhenAnswered, "a client's callback may take long");
    }

    @Test
    void when_writesHaveWaitedForTheirTurn_then_theMetricsHaveHowLong() {
        Timer gathered = WriteMetrics.stage(node.metrics, "gathered");
        long before = gathered.count();
        propose(put(1));
        propose(put(2));
        pass(Duration.ofMillis(10));
        end(0);
        assertEquals(before + 2, gathered.count());
        assertEquals(16, gathered.totalTime(TimeUnit.MILLISECONDS));
    }

    @Test
    void when_sendingThrows_then_theBatchFailsAndNothingIsStuck() {
        node.thrownBySender = new AssertionError("expected by this test");
        assertSame(node.thrownBySender, thrown(propose(put(1))));
        node.thrownBySender = null;
        propose(put(2));
        assertEquals("[2]", batches());
    }

    @Test
    void when_tooManyWritesAreHeld_then_moreAreRefusedUntilTheseHaveReallyEnded() {
        CompletableFuture<List<Outcome>> all = receive(Collections.nCopies(TestQueue.MAX_WRITES, put(1)));
        pass(TIMEOUT);
        assertEquals(UNKNOWN, failure(all));
        assertEquals("OVERLOADED: too many writes are under way on this node", failure(propose(put(2))));
        end(0);
        assertFalse(propose(put(3)).isDone());
    }

    /** The follower's limit may be higher than the leader's. */
    @Test
    void when_aMessageIsAboveTheLimit_then_itIsTakenWhileNothingElseIsHeld() {
        List<Write> message = Collections.nCopies(TestQueue.MAX_WRITES + 1, put(1));
        CompletableFuture<List<Outcome>> taken = receive(message);
        assertTrue(failure(propose(put(2))).startsWith("OVERLOADED"));
        end(0);
        assertEquals(message.size(), taken.getNow(null).size());
        propose(put(3));
        assertTrue(failure(receive(message)).startsWith("OVERLOADED"));
    }
}
