package io.trivet.server.raft.write;

import static io.trivet.server.raft.write.TestQueue.OTHER;
import static io.trivet.server.raft.write.TestQueue.SELF;
import static io.trivet.server.raft.write.TestQueue.THIRD;
import static io.trivet.server.raft.write.TestQueue.put;
import static io.trivet.server.raft.write.TestQueue.status;
import static io.trivet.server.raft.write.TestQueue.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Timer;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.CachedRaftState;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.server.raft.storage.WriteMetrics;
import io.trivet.server.raft.write.TestQueue.Sent;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.IdempotencyKey;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WriteQueueTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final String NO_LEADER = "NO_LEADER: the cluster has no leader now";
    private static final String NOT_LEADING = "NO_LEADER: this node does not lead";
    private static final String UNKNOWN = "Unknown: the deadline passed before the write was known to be applied";

    @AutoClose
    private TestQueue node;

    private List<Sent> sent;

    @BeforeEach
    void open(@TempDir Path folder) {
        node = new TestQueue(folder);
        sent = node.sent;
    }

    /** So that no write waits for the cluster's level. */
    private void afterTheFirstWrite() {
        node.apply(List.of(put(0)));
    }

    private CompletableFuture<Outcome> propose(Write write) {
        return propose(write, Runnable::run);
    }

    private CompletableFuture<Outcome> propose(Write write, Executor thread) {
        return node.queue.propose(write, 0, node.in(TIMEOUT), thread);
    }

    private CompletableFuture<List<Outcome>> receive(List<Write> writes) {
        return node.queue.proposeForwarded(writes, node.in(TIMEOUT));
    }

    private void pass(Duration time) {
        node.clock.advance(time);
    }

    /** The numbers of the writes in each batch so far. */
    private String batches() {
        return sent.stream().map(batch -> batch.numbers().toString()).collect(Collectors.joining(" "));
    }

    private static Throwable thrown(CompletableFuture<?> write) {
        return assertThrows(CompletionException.class, () -> write.getNow(null)).getCause();
    }

    private static String failure(CompletableFuture<?> write) {
        Failure failure = Failure.of(thrown(write));
        Object kind = failure instanceof Failure.Unavailable unavailable
                ? unavailable.cause()
                : failure.getClass().getSimpleName();
        return kind + ": " + failure.detail();
    }

    @Nested
    class Batches {
        @BeforeEach
        void lead() {
            afterTheFirstWrite();
            node.elect(SELF);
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
        void when_aCommandCannotShareAnEntry_then_itGoesAloneAndAtOnce_andNoPauseFollows() {
            propose(put(1));
            propose(put(2));
            propose(new Write(new Command.Compact(1)));
            propose(new Write(new Command.Compact(2)));
            propose(put(3));
            propose(put(4));
            assertEquals("[1] [2] [-1] [-1]", batches());
            IntStream.range(0, 4).forEach(i -> sent.get(i).end());
            assertEquals("[1] [2] [-1] [-1] [3, 4]", batches());
        }

        @Test
        void when_manyCommandsNeedEntriesOfTheirOwn_then_onlySomeAreInFlight() {
            IntStream.range(0, 100).forEach(i -> propose(new Write(new Command.Compact(1))));
            assertEquals(Window.SOLITARY_IN_FLIGHT, sent.size());
            sent.get(0).end();
            assertEquals(Window.SOLITARY_IN_FLIGHT + 1, sent.size());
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
            node.elect(OTHER);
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
            propose(put(1));
            propose(put(2));
            pass(Duration.ofMillis(10));
            end(0);
            Timer gathered = WriteMetrics.stage(node.metrics, "gathered");
            assertEquals(2, gathered.count());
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

    @Nested
    class ChangesOfTheLeader {
        @BeforeEach
        void write() {
            afterTheFirstWrite();
        }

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
            IntStream.rangeClosed(2, Window.MESSAGES_IN_FLIGHT + 1).forEach(number -> propose(put(number)));
            node.elect(THIRD);
            assertEquals(THIRD, sent.get(3).to());
            pass(TIMEOUT);
            assertEquals(UNKNOWN, failure(first));
            assertEquals("[1] [2] [3] [4]", batches());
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
            CompletableFuture<Outcome> behind = propose(put(2));
            pass(TIMEOUT);
            assertEquals(UNKNOWN, failure(behind));
            sent.get(0).end();
            pass(WriteQueue.RETRY);
            assertEquals("[1] [2]", batches());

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
            IntStream.rangeClosed(1, 9)
                    .forEach(i -> node.queue.propose(put(i), 1 << 20, node.in(TIMEOUT), Runnable::run));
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

    @Nested
    class Levels {
        private static final Write RAISE = new Write(new Command.RaiseLevel(Level.TRANSACTIONS));
        private static final String TOO_OLD =
                "UPGRADE_ALL_MEMBERS: this needs a newer version of Trivet on every member: upgrade n2";

        /** A write that needs the second level. */
        private CompletableFuture<Outcome> proposeNew(int number) {
            IdempotencyKey key = new IdempotencyKey(new byte[] {1}, new byte[] {1});
            CompletableFuture<Outcome> write = propose(new Write(put(number).command(), null, key, null));
            pass(Duration.ZERO);
            return write;
        }

        private void raise() {
            assertEquals(List.of(RAISE), sent.get(0).writes());
            sent.get(0).outcomes().complete(node.apply(List.of(RAISE)));
        }

        @Test
        void when_allMembersKnowTheLevel_then_theLeaderRaisesItFirst() {
            afterTheFirstWrite();
            node.otherStatus = status(2, 1);
            node.elect(SELF);
            proposeNew(1);
            raise();
            sent.get(1).end();
            proposeNew(2);
            assertEquals("[-1] [1] [2]", batches());
        }

        /** So it has the same revision however soon it comes. */
        @Test
        void when_aClusterIsNew_then_itsFirstWriteWaitsForTheLevel() {
            node.otherStatus = status(2, 1);
            propose(put(1));
            node.elect(SELF);
            pass(Duration.ZERO);
            raise();
            assertEquals("[-1] [1]", batches());
        }

        @Test
        void when_aMemberIsTooOldOrSilent_then_itIsNamedAndOtherWritesGoOn() {
            node.elect(SELF);
            assertEquals(TOO_OLD, failure(proposeNew(1)));
            node.otherStatus = MemberStatus.UNREACHABLE;
            assertEquals(
                    "MEMBER_UNREACHABLE: this begins to work once every member has told its version, and there is no answer from n2",
                    failure(proposeNew(2)));
            propose(put(3));
            pass(Duration.ZERO);
            assertEquals("[3]", batches());
        }

        @Test
        void when_theMembersTakeTheirTime_then_otherWritesPassAndTheWriteIsNotSentLate() {
            afterTheFirstWrite();
            node.otherStatus = status(2, 1);
            node.membersAnswer = new CompletableFuture<>();
            node.elect(OTHER);
            CompletableFuture<Outcome> held = proposeNew(1);
            propose(put(2));
            pass(TIMEOUT);
            assertEquals("NO_LEADER: the cluster's level was not raised in time", failure(held));
            node.membersAnswer.complete(null);
            pass(TIMEOUT);
            assertEquals("[2]", batches());
        }

        @Test
        void when_theRaiseFails_then_theWriteIsNotAppendedBeforeTheNext() {
            node.otherStatus = status(2, 1);
            node.elect(SELF);
            proposeNew(1);
            sent.remove(0).fail(FailureException.unavailable(Cause.OVERLOADED, "the leader's log queue is full"));
            assertEquals("", batches());
            pass(WriteQueue.RETRY);
            raise();
            assertEquals("[-1] [1]", batches());
        }

        /** It could not read the message. */
        @Test
        void when_theLeaderIsTooOld_then_aFollowerDoesNotAskIt() {
            node.elect(OTHER);
            assertEquals(TOO_OLD, failure(proposeNew(1)));
            node.otherStatus = status(2, 1);
            proposeNew(2);
            assertEquals("[2]", batches());
        }

        /** After a crash a store may begin before the entry that raised the level. */
        @Test
        void when_aFollowerIsBehind_then_anyMemberCanTellItTheLevel() {
            node.elect(OTHER);
            node.otherStatus = status(1, 2);
            proposeNew(1);
            assertEquals("[1]", batches());
        }

        @Test
        void when_aFollowerHasAskedAndThenLeads_then_itRaisesTheLevelFirst() {
            afterTheFirstWrite();
            node.otherStatus = status(2, 1);
            node.elect(OTHER);
            proposeNew(1);
            node.elect(SELF);
            sent.remove(0).fail(FailureException.noLeader("this node does not lead"));
            pass(Duration.ZERO);
            raise();
            assertEquals("[-1] [1]", batches());
        }
    }

    @Nested
    class LongWrites {
        private final List<CompletableFuture<Outcome>> writes = new ArrayList<>();

        @BeforeEach
        void outrunTheDisk() {
            afterTheFirstWrite();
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
}
