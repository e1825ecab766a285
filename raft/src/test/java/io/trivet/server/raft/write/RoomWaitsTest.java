package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoomWaitsTest {
    private static final int LARGE = 100_000;
    private static final Outcome WAIT = new Outcome.OutOfSpace(1, "");
    private static final Outcome WRITTEN = TestQueue.written(1);

    private final ManualScheduler clock = new ManualScheduler();
    private final List<Integer> sent = new ArrayList<>();
    private Outcome forLargePuts = WAIT;
    private boolean hasLeader = true;

    private final RoomWaits waits = new RoomWaits(clock, clock.timer("test"), (write, bytes, deadline, thread) -> {
        assertFalse(deadline.hasPassed());
        if (!hasLeader) {
            return CompletableFuture.failedFuture(FailureException.noLeader("this node is cut off"));
        } else if (write.command() instanceof Command.Put put && put.value().length == LARGE) {
            sent.add((int) put.key()[0]);
            return CompletableFuture.completedFuture(List.of(forLargePuts));
        }
        return CompletableFuture.completedFuture(List.of(WRITTEN));
    });

    @Test
    void when_thereIsNoRoom_then_onlyTheFirstIsSentAgainAndAllPassInOrderLater() {
        List<CompletableFuture<Outcome>> large =
                IntStream.range(0, 5).mapToObj(this::putLarge).toList();
        clock.advance(RoomWaits.RETRY.multipliedBy(2));
        assertEquals(List.of(0, 0, 0), sent);
        assertTrue(large.stream().noneMatch(CompletableFuture::isDone));

        sent.clear();
        forLargePuts = WRITTEN;
        clock.advance(RoomWaits.RETRY);
        assertEquals(List.of(0, 1, 2, 3, 4), sent);
        large.forEach(outcome -> assertEquals(WRITTEN, outcome.resultNow()));
        assertEquals(WRITTEN, putLarge(5).resultNow());
    }

    @Test
    void when_largeWritesWait_then_smallOnesAndDeletionsPass() {
        putLarge(0);
        assertEquals(WRITTEN, propose(TestQueue.put(1)).resultNow());
        Command delete = new Command.Delete(new byte[20_000], Condition.ALWAYS);
        assertEquals(WRITTEN, propose(new Write(delete)).resultNow());
    }

    @Test
    void when_aShortageBegins_then_allThatWaitAreRefused() {
        List<CompletableFuture<Outcome>> large = List.of(putLarge(0), putLarge(1));
        forLargePuts = new Outcome.OutOfSpace(1, "full");
        clock.advance(RoomWaits.RETRY);
        large.forEach(outcome -> assertEquals(forLargePuts, outcome.resultNow()));
    }

    /** Their clients may get through at another node. */
    @Test
    void when_theLeaderIsLost_then_allThatWaitLearnIt() {
        List<CompletableFuture<Outcome>> large =
                IntStream.range(0, 5).mapToObj(this::putLarge).toList();
        hasLeader = false;
        clock.advance(RoomWaits.RETRY);
        large.forEach(outcome -> assertEquals(Failure.Cause.NO_LEADER, cause(outcome)));
    }

    @Test
    void when_noRoomComes_then_aWriteIsNotAppliedAfterItsLongestTimeout() {
        CompletableFuture<Outcome> outcome = putLarge(0);
        clock.advance(Duration.ofSeconds(59));
        assertFalse(outcome.isDone());
        clock.advance(Duration.ofSeconds(2));
        assertEquals(Failure.Cause.OVERLOADED, cause(outcome));

        sent.clear();
        clock.advance(Duration.ofSeconds(1));
        assertEquals(List.of(), sent);
    }

    @Test
    void when_theNodeStops_then_nothingWaits() {
        CompletableFuture<Outcome> outcome = putLarge(0);
        waits.stop();
        assertEquals(Failure.Cause.STOPPING, cause(outcome));
        assertEquals(Failure.Cause.STOPPING, cause(putLarge(1)));
    }

    private static Failure.Cause cause(CompletableFuture<Outcome> outcome) {
        return Failure.causeOf(assertInstanceOf(FailureException.class, outcome.exceptionNow()));
    }

    private CompletableFuture<Outcome> putLarge(int number) {
        return propose(TestQueue.put(number, LARGE));
    }

    private CompletableFuture<Outcome> propose(Write write) {
        Deadline deadline = Deadline.after(Duration.ofSeconds(5), QueueTimeout.of(Duration.ofMinutes(1)), clock);
        return waits.propose(write, 0, deadline, Runnable::run);
    }
}
