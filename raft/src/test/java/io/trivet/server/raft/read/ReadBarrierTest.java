package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.read.ReadBarrier.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadBarrierTest {
    private static final Supplier<FailureException> LATE = () -> FailureException.late("late");

    private static final Duration RETRY_DELAY = Duration.ofMillis(10);

    private final ManualScheduler clock = new ManualScheduler();
    private final Deadline far = Deadline.after(Duration.ofMinutes(1), clock);

    private final List<Consumer<Result>> rounds = new ArrayList<>();
    private final ReadBarrier barrier = barrier(rounds::add);

    private ReadBarrier barrier(ReadBarrier.Round round) {
        return new ReadBarrier(clock, clock.timer("test"), new RoundTrip(clock), round, LATE);
    }

    /** Serves a burst of reads, whose round takes this long. */
    private void press(Duration latency) {
        List<Runnable> thread = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            barrier.await(far, thread::add);
        }
        thread.getFirst().run();
        clock.advance(latency);
        rounds.removeFirst().accept(Result.CONFIRMED);
    }

    @Test
    void when_oneReadWaits_then_oneRoundServesIt() {
        CompletableFuture<Void> read = barrier.await(far, Runnable::run);

        assertEquals(1, rounds.size());
        assertFalse(read.isDone());
        rounds.get(0).accept(Result.CONFIRMED);
        assertNull(read.join());
        assertEquals(1, rounds.size(), "nobody waits, so no further round begins");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_readArrivesDuringRound_then_thatRoundDoesNotServeIt(boolean isUnderPressure) {
        if (isUnderPressure) {
            press(Duration.ZERO);
        }
        CompletableFuture<Void> early = barrier.await(far, Runnable::run);
        CompletableFuture<Void> late = barrier.await(far, Runnable::run);

        rounds.get(0).accept(Result.CONFIRMED);

        assertTrue(early.isDone());
        assertFalse(late.isDone(), "the round had begun before this read arrived");
        rounds.get(1).accept(Result.CONFIRMED);
        assertTrue(late.isDone());
    }

    @Test
    void when_readsAreFew_then_eachBeginsItsRoundAtOnce_andAnyMayEndFirst() {
        CompletableFuture<Void> early = barrier.await(far, Runnable::run);
        clock.advance(Duration.ofMillis(5));
        CompletableFuture<Void> late = barrier.await(far, Runnable::run);
        clock.advance(Duration.ofMillis(20));

        rounds.get(1).accept(Result.CONFIRMED);
        assertTrue(late.isDone());
        rounds.get(0).accept(Result.CONFIRMED);

        assertTrue(early.isDone());
        assertEquals(Duration.ofMillis(20), barrier.staleness(), "the round that began last counts");
    }

    @Test
    void when_manyReadsWaitForADistantQuorum_then_theyDoNotWaitForItsResponse() {
        press(Duration.ofMillis(32));
        barrier.await(far, Runnable::run);
        CompletableFuture<Void> second = barrier.await(far, Runnable::run);
        CompletableFuture<Void> third = barrier.await(far, Runnable::run);
        assertEquals(1, rounds.size());

        clock.advance(Duration.ofMillis(2));
        rounds.get(0).accept(Result.CONFIRMED);
        assertFalse(second.isDone());
        rounds.get(1).accept(Result.CONFIRMED);

        assertTrue(second.isDone() && third.isDone());
    }

    @Test
    void when_severalRoundsFail_then_oneRoundServesAllTheirReads() {
        CompletableFuture<Void> first = barrier.await(far, Runnable::run);
        CompletableFuture<Void> second = barrier.await(far, Runnable::run);
        rounds.get(0).accept(Result.RETRY);
        rounds.get(1).accept(Result.RETRY);
        CompletableFuture<Void> third = barrier.await(far, Runnable::run);
        assertEquals(2, rounds.size());

        clock.advance(RETRY_DELAY);
        assertEquals(3, rounds.size());
        rounds.get(2).accept(Result.CONFIRMED);

        assertTrue(first.isDone() && second.isDone() && third.isDone());
    }

    @Test
    void when_manyReadsWait_then_theyShareTheNextRound() {
        press(Duration.ZERO);
        barrier.await(far, Runnable::run);
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            waiting.add(barrier.await(far, Runnable::run));
        }

        rounds.get(0).accept(Result.CONFIRMED);
        rounds.get(1).accept(Result.CONFIRMED);

        assertEquals(2, rounds.size());
        assertTrue(waiting.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    void when_roundIsToBeRetried_then_readsStayAndTheNextRoundIsPaced() {
        CompletableFuture<Void> read = barrier.await(far, Runnable::run);

        rounds.get(0).accept(Result.RETRY);

        assertEquals(1, rounds.size(), "the next round waits its time");
        assertFalse(read.isDone());
        clock.advance(RETRY_DELAY);
        rounds.get(1).accept(Result.CONFIRMED);
        assertTrue(read.isDone());
    }

    @Test
    void when_roundIsToBeRetriedPastTheDeadline_then_readIsDropped() {
        barrier.await(Deadline.after(Duration.ofSeconds(1), clock), Runnable::run);
        clock.advance(Duration.ofSeconds(2));

        rounds.get(0).accept(Result.RETRY);

        clock.advance(RETRY_DELAY);
        assertEquals(1, rounds.size(), "nobody waits any more");
    }

    @Test
    void when_aRoundTakesLong_then_readsThatHaveEndedAreDroppedMeanwhile() {
        barrier.await(far, Runnable::run);
        clock.advance(Duration.ofSeconds(1));
        List<Runnable> threadOfEnded = new ArrayList<>();
        barrier.await(Deadline.after(Duration.ofSeconds(1), clock), threadOfEnded::add);
        clock.advance(Duration.ofSeconds(2));

        barrier.probe(Duration.ofSeconds(1));
        rounds.get(0).accept(Result.CONFIRMED);

        assertEquals(List.of(), threadOfEnded, "a round begins on the thread of the first read that waits");
        assertEquals(2, rounds.size());
    }

    private CompletableFuture<Void> readWithDefaultTimeout() {
        return barrier.await(
                Deadline.after(Duration.ofSeconds(5), QueueTimeout.of(Duration.ofMinutes(1)), clock), Runnable::run);
    }

    @Test
    void when_roundsAreSlow_then_onlyATimeoutThatTheClientGaveEndsARead() {
        press(Duration.ZERO);
        CompletableFuture<Void> first = readWithDefaultTimeout();
        CompletableFuture<Void> next = readWithDefaultTimeout();
        CompletableFuture<Void> hurried = barrier.await(Deadline.after(Duration.ofSeconds(5), clock), Runnable::run);

        for (int round = 0; round < 2; round++) {
            clock.advance(Duration.ofSeconds(8));
            rounds.get(round).accept(Result.CONFIRMED);
        }

        assertNull(first.join());
        assertNull(next.join());
        assertTrue(hurried.isCompletedExceptionally());
    }

    @Test
    void when_roundsFail_then_aReadEndsAtItsDefaultTimeout() {
        CompletableFuture<Void> read = readWithDefaultTimeout();
        clock.advance(Duration.ofSeconds(1));
        rounds.get(0).accept(Result.RETRY);
        clock.advance(RETRY_DELAY);

        clock.advance(Duration.ofMillis(3_900).minus(RETRY_DELAY));
        assertFalse(read.isDone());
        clock.advance(Duration.ofMillis(200));
        assertTrue(read.isCompletedExceptionally());
    }

    @Test
    void when_thereIsNoLeader_then_waitingReadsFailAndLaterOnesTryAgain() {
        CompletableFuture<Void> read = barrier.await(far, Runnable::run);
        rounds.get(0).accept(Result.NO_LEADER);
        assertEquals(Cause.NO_LEADER, reason(read));

        CompletableFuture<Void> next = barrier.await(far, Runnable::run);
        rounds.get(1).accept(Result.CONFIRMED);
        assertTrue(next.isDone());
    }

    @Test
    void when_nodeStops_then_readsAreToldSo() {
        CompletableFuture<Void> read = barrier.await(far, Runnable::run);
        rounds.get(0).accept(Result.STOPPING);
        assertEquals(Cause.STOPPING, reason(read));
    }

    @Test
    void when_roundIsConfirmed_then_stalenessCountsFromItsBeginning() {
        assertNull(barrier.staleness());
        barrier.await(far, Runnable::run);
        clock.advance(Duration.ofSeconds(1));
        rounds.get(0).accept(Result.RETRY);
        assertNull(barrier.staleness(), "a failed round confirms nothing");
        clock.advance(RETRY_DELAY);
        clock.advance(Duration.ofSeconds(2));
        rounds.get(1).accept(Result.CONFIRMED);
        assertEquals(Duration.ofSeconds(2), barrier.staleness());
    }

    @Test
    void when_roundsEndAtOnce_then_nothingIsLeftBehind() {
        ReadBarrier immediate = barrier(done -> done.accept(Result.CONFIRMED));
        for (int i = 0; i < 10_000; i++) {
            assertTrue(immediate.await(far, Runnable::run).isDone());
        }
    }

    @Test
    void when_callerHasMoreReadsAtHand_then_theyShareTheRoundThatTheFirstNeeds() {
        press(Duration.ZERO);
        List<Runnable> atHand = new ArrayList<>();
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            reads.add(barrier.await(far, atHand::add));
        }
        assertEquals(0, rounds.size(), "the caller has not got to it");
        assertEquals(1, atHand.size());
        atHand.remove(0).run();
        CompletableFuture<Void> next = barrier.await(far, atHand::add);
        rounds.get(0).accept(Result.CONFIRMED);
        assertTrue(reads.stream().allMatch(CompletableFuture::isDone));
        CompletableFuture<Void> another = barrier.await(far, Runnable::run);

        assertEquals(1, rounds.size(), "the next round begins where the first read that waits for it came from");
        atHand.remove(0).run();
        rounds.get(1).accept(Result.CONFIRMED);
        assertTrue(next.isDone());
        assertTrue(another.isDone());
    }

    @Test
    void when_callerTakesNoTasksAnyMore_then_roundBeginsAllTheSame() {
        barrier.await(far, task -> {
            throw new RejectedExecutionException("the listener is closed");
        });
        assertEquals(1, rounds.size());
    }

    @Test
    void when_roundThrows_then_itIsToBeRetriedAndReadsGoOn() {
        List<Consumer<Result>> begun = new ArrayList<>();
        ReadBarrier broken = barrier(done -> {
            begun.add(done);
            if (begun.size() == 1) {
                throw new OutOfMemoryError("no thread could be made");
            }
            done.accept(Result.CONFIRMED);
        });
        CompletableFuture<Void> read = broken.await(far, Runnable::run);
        assertFalse(read.isDone());
        begun.get(0).accept(Result.CONFIRMED);
        assertFalse(read.isDone(), "the round had ended");
        clock.advance(RETRY_DELAY);
        assertTrue(read.isDone());
    }

    private static Cause reason(CompletableFuture<Void> future) {
        CompletionException failure = assertThrows(CompletionException.class, future::join);
        return Failure.causeOf(failure);
    }
}
