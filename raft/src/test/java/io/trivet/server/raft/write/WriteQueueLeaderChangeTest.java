package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.OTHER;
import static io.trivet.server.raft.write.TestQueue.SELF;
import static io.trivet.server.raft.write.TestQueue.THIRD;
import static io.trivet.server.raft.write.TestQueue.put;
import static io.trivet.server.raft.write.TestQueue.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.write.TestQueue.Sent;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WriteQueueLeaderChangeTest extends WriteQueueFixture {
    /** After this time without a response, writes wait for it. */
    private static final Duration OVERDUE = Pace.SLACK.plusMillis(1);

    @Test
    void when_thereIsNoLeader_then_aWriteGoesToTheNextAtOnce() {
        CompletableFuture<Outcome> write = propose(put(1));
        assertEquals("", batches());
        node.elect(OTHER);
        sent.get(0).end();
        assertEquals(written(1), write.getNow(null));
    }

    @Test
    void when_theApplyThreadDoesNotTellOfTheLeader_then_theQueueFindsIt() {
        propose(put(1));
        pass(Duration.ofSeconds(1));
        node.leader = OTHER;
        pass(WriteQueue.RETRY);
        assertEquals("[1]", batches());
    }

    @Test
    void when_theSenderKnowsTheLeaderAMomentLater_then_theWriteGoesThen() {
        propose(put(1));
        node.queue.leaderChanged();
        node.leader = OTHER;
        pass(CachedRaftState.MAX_AGE);
        assertEquals("[1]", batches());
    }

    @Test
    void when_noLeaderIsElected_then_aWriteIsRefusedAfterAWhileOrAtItsDeadline() {
        CompletableFuture<Outcome> patient = propose(put(1));
        CompletableFuture<Outcome> hurried =
                node.queue.propose(put(2), 0, node.in(Duration.ofMillis(20)), Runnable::run);
        pass(Duration.ofMillis(20));
        assertEquals(NO_LEADER, failure(hurried));
        pass(PATIENCE.minusMillis(21));
        assertFalse(patient.isDone());
        pass(Duration.ofMillis(1));
        assertEquals(NO_LEADER, failure(patient));

        node.elect(OTHER);
        assertEquals("", batches(), "their clients were told that nothing has happened");
    }

    @Test
    void when_theLeaderCannotBeReachedAndNoneFollows_then_theClientHearsWhy() {
        node.elect(OTHER);
        CompletableFuture<Outcome> write = propose(put(1));
        sent.get(0).fail(FailureException.noLeader("cannot connect to n2"));
        node.elect(null);
        pass(PATIENCE);
        assertEquals("NO_LEADER: cannot connect to n2", failure(write));
    }

    @Test
    void when_tooManyWaitForALeader_then_moreAreRefusedForThatReason() {
        for (int round = 0; round < 2; round++) { // those that have given up leave their places
            IntStream.range(0, TestQueue.MAX_WRITES)
                    .forEach(i -> assertFalse(propose(put(1)).isDone()));
            assertEquals(NO_LEADER, failure(propose(put(2))));
            pass(PATIENCE);
        }
    }

    @Test
    void when_aLeaderHangsAndIsReplaced_then_onlyWhatWasNotSentGoesToTheNext() {
        node.elect(OTHER);
        CompletableFuture<Outcome> first = propose(put(1));
        for (int number = 2; number <= 8; number++) {
            pass(Duration.ofMillis(15));
            propose(put(number));
        }
        node.elect(THIRD);
        assertEquals(THIRD, sent.get(4).to());
        pass(TIMEOUT);
        assertEquals(UNKNOWN, failure(first));
        assertEquals("[1] [2] [3] [4] [5, 6, 7, 8]", batches());
    }

    /** As one does that hands over the leadership, or is stopping. */
    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "STOPPING", "STARTING"})
    void when_theLeaderRefuses_then_theWritesGoAgainAfterAPauseAndBeforeLaterOnes(Cause cause) {
        node.elect(OTHER);
        List<Runnable> atHand = new ArrayList<>();
        CompletableFuture<Outcome> first = propose(put(1), atHand::add);
        propose(put(2), atHand::add);
        atHand.get(0).run();
        sent.get(0).fail(FailureException.unavailable(cause, "not now"));
        propose(put(3));
        assertEquals("[1, 2]", batches());

        pass(WriteQueue.RETRY);
        assertEquals("[1, 2] [1, 2, 3]", batches());
        sent.get(1).end();
        assertEquals(written(1), first.getNow(null));
    }

    @Test
    void when_aReplacedLeaderRefuses_then_theWriteGoesToTheNextAtOnce() {
        node.elect(SELF);
        propose(put(1));
        node.elect(OTHER);
        sent.get(0).fail(FailureException.noLeader("the leader is changing"));
        assertEquals(List.of(SELF, OTHER), sent.stream().map(Sent::to).toList());
    }

    @Test
    void when_theLeaderKeepsRefusing_then_theClientGetsItsReason() {
        node.elect(OTHER);
        CompletableFuture<Outcome> write = propose(put(1));
        for (int attempt = 0; attempt <= PATIENCE.dividedBy(WriteQueue.RETRY); attempt++) {
            assertFalse(write.isDone());
            sent.get(attempt).fail(FailureException.stopping());
            pass(WriteQueue.RETRY);
        }
        assertEquals("STOPPING: this node is shutting down", failure(write));
    }

    @Test
    void when_aBatchFailsForAnotherReason_then_itIsNeverSentAgain() {
        node.elect(OTHER);
        for (RuntimeException failure : List.of(
                FailureException.unknown("the leader stepped down"),
                FailureException.unavailable(Cause.OVERLOADED, "too many"),
                new IllegalStateException("expected by this test"))) {
            sent.clear();
            CompletableFuture<Outcome> write = propose(put(1));
            sent.get(0).fail(new CompletionException(failure));
            assertSame(failure, thrown(write));
            pass(TIMEOUT);
            assertEquals("[1]", batches());
        }
    }

    @Test
    void when_aRefusedWriteIsSentAgainAndNotAnswered_then_itsOutcomeIsUnknown() {
        node.elect(OTHER);
        CompletableFuture<Outcome> write = propose(put(1));
        sent.get(0).fail(FailureException.noLeader("not now"));
        pass(TIMEOUT);
        assertEquals(UNKNOWN, failure(write));

        sent.get(1).fail(FailureException.noLeader("not now"));
        pass(TIMEOUT);
        assertEquals("[1] [1]", batches(), "no write is sent after its deadline");
    }

    /** It may be the renewal of a lease, behind an entry that waits for a slow disk. */
    @Test
    void when_theDeadlinePassesBeforeItsTurn_then_aWriteGoesToThatLeaderButNotToTheNext() {
        node.elect(SELF);
        propose(put(1));
        pass(OVERDUE);
        CompletableFuture<Outcome> behind = propose(put(2));
        pass(TIMEOUT);
        assertEquals(UNKNOWN, failure(behind));
        sent.get(0).end();
        pass(WriteQueue.RETRY);
        assertEquals("[1] [2]", batches());

        pass(TIMEOUT.multipliedBy(2).plus(OVERDUE.multipliedBy(3)));
        propose(put(3));
        pass(TIMEOUT);
        node.elect(OTHER);
        assertEquals("[1] [2]", batches());
    }

    @Test
    void when_theWritesAheadComplete_then_theTimeInTheQueueDoesNotCount() {
        node.elect(SELF);
        List<CompletableFuture<Outcome>> writes = compactions(4, QueueTimeout.of(TIMEOUT.multipliedBy(10)));
        for (int i = 0; i < 3; i++) {
            pass(TIMEOUT.minusMillis(100));
            sent.get(i).outcomes().complete(List.of(TestQueue.written(i)));
            assertEquals(TestQueue.written(i), writes.get(i).getNow(null));
        }
        pass(TIMEOUT.minusMillis(1));
        assertFalse(writes.get(3).isDone());
        pass(Duration.ofMillis(1));
        assertEquals(UNKNOWN, failure(writes.get(3)));
    }

    @Test
    void when_aWriteIsForwarded_then_theConnectionSaysWhenItsDefaultTimeoutIsOver() {
        node.elect(OTHER);
        Deadline usual = Deadline.after(TIMEOUT, QueueTimeout.of(TIMEOUT.multipliedBy(10)), node.clock);
        CompletableFuture<Outcome> patient = node.queue.propose(put(1), 0, usual, Runnable::run);
        CompletableFuture<Outcome> hurried = propose(put(2));

        pass(TIMEOUT.multipliedBy(2));
        sent.get(0).end();

        assertEquals(TestQueue.written(1), patient.getNow(null));
        assertEquals(UNKNOWN, failure(hurried));
    }

    @Test
    void when_theQueueStandsStill_then_theTimeInItCounts() {
        node.elect(SELF);
        List<CompletableFuture<Outcome>> writes = compactions(2, QueueTimeout.of(TIMEOUT.multipliedBy(10)));
        pass(TIMEOUT);
        assertEquals(UNKNOWN, failure(writes.get(1)));
    }

    @Test
    void when_theQueueTimeoutPasses_then_aWriteEndsAlthoughTheQueueMoves() {
        node.elect(SELF);
        List<CompletableFuture<Outcome>> writes = compactions(3, QueueTimeout.of(TIMEOUT.plusMillis(100)));
        pass(TIMEOUT.minusMillis(100));
        sent.get(0).end();
        pass(Duration.ofMillis(199));
        assertFalse(writes.get(2).isDone());
        pass(Duration.ofMillis(1));
        assertEquals(UNKNOWN, failure(writes.get(2)));
    }

    @Test
    void when_itsClientHasLeft_then_aWriteEndsAtItsTimeout() {
        node.elect(SELF);
        List<CompletableFuture<Outcome>> writes =
                compactions(3, new QueueTimeout(TIMEOUT.multipliedBy(10), () -> true));
        pass(TIMEOUT.minusMillis(100));
        sent.get(0).end();
        pass(Duration.ofMillis(100));
        assertEquals(UNKNOWN, failure(writes.get(2)));
    }

    /** Each needs an entry of its own. */
    private List<CompletableFuture<Outcome>> compactions(int count, QueueTimeout queueTimeout) {
        Deadline deadline = Deadline.after(TIMEOUT, queueTimeout, node.clock);
        return IntStream.range(0, count)
                .mapToObj(i -> node.queue.propose(new Write(new Command.Compact(1)), 0, deadline, Runnable::run))
                .toList();
    }

    @Test
    void when_writesHaveLongOutcomes_then_fewAreInFlightAndAShortWritePassesTheRest() {
        node.elect(OTHER);
        IntStream.rangeClosed(1, 9).forEach(i -> node.queue.propose(put(i), 1 << 20, node.in(TIMEOUT), Runnable::run));
        propose(put(10));
        assertEquals("[1] [2] [3] [4]", batches());
        sent.get(0).end();
        sent.get(1).end();
        assertEquals("[1] [2] [3] [4] [5] [10, 6]", batches());
    }

    /** As when the disk is full, and each write needs an entry of its own. */
    @Test
    void when_manyBatchesEndAtOnce_then_theStackDoesNotGrow() {
        IntSummaryStatistics depths = new IntSummaryStatistics();
        for (int i = 0; i < TestQueue.MAX_WRITES; i++) {
            propose(new Write(new Command.Compact(1)))
                    .whenComplete((outcome, failure) ->
                            depths.accept(Thread.currentThread().getStackTrace().length));
        }
        node.thrownBySender = new AssertionError("expected by this test");
        node.elect(SELF);
        assertEquals(TestQueue.MAX_WRITES, depths.getCount());
        assertEquals(depths.getMin(), depths.getMax());
    }

    /** It does not know the cluster's time and level before. A refusal would cost a follower a pause. */
    @Test
    void when_thisNodeWasJustElected_then_writesWaitUntilItHasAppliedAllEarlierEntries() {
        node.leader = SELF;
        propose(put(1));
        receive(List.of(put(2)));
        CompletableFuture<Outcome> hurried = node.queue.propose(put(3), 0, node.in(PATIENCE), Runnable::run);
        pass(PATIENCE.plusSeconds(1));
        assertEquals("NO_LEADER: this node does not lead yet", failure(hurried));
        assertEquals("", batches());
        node.leadership.started(1);
        assertEquals("[1, 2]", batches());
    }

    @Test
    void when_thisNodeDoesNotLead_then_theWritesOfOtherMembersGoBackToThem() {
        node.elect(SELF);
        CompletableFuture<List<Outcome>> appended = receive(List.of(put(1)));
        pass(OVERDUE);
        CompletableFuture<List<Outcome>> waiting = receive(List.of(put(2)));
        propose(put(3));
        node.elect(OTHER);
        sent.get(0).fail(FailureException.noLeader("the leader is changing"));
        pass(Duration.ZERO);

        assertEquals("NO_LEADER: the leader is changing", failure(appended));
        assertEquals(NOT_LEADING, failure(waiting));
        assertEquals(NOT_LEADING, failure(receive(List.of(put(4)))));
        assertEquals(NOT_LEADING, failure(node.proposeHere(new Command.Compact(0), node.in(TIMEOUT))));
        pass(TIMEOUT);
        assertEquals("[1] [3]", batches());
    }

    @Test
    void when_theNodeStops_then_onlyWhatIsInFlightGoesOn() {
        node.elect(SELF);
        CompletableFuture<Outcome> inFlight = propose(put(1));
        pass(OVERDUE);
        CompletableFuture<Outcome> waiting = propose(put(2));
        node.queue.stop();
        assertEquals("STOPPING: this node is shutting down", failure(waiting));
        assertEquals("STOPPING: this node is shutting down", failure(propose(put(3))));
        sent.get(0).end();
        pass(TIMEOUT);
        assertEquals(written(1), inFlight.getNow(null));
        assertEquals("[1]", batches());
    }
}
