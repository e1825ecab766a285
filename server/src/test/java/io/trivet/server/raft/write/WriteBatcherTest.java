package io.trivet.server.raft.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.Membership;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteBatcherTest {
    private final ManualScheduler clock = new ManualScheduler();
    private final Deadline soon = Deadline.after(Duration.ofMinutes(1), clock);
    private final Deadline later = Deadline.after(Duration.ofMinutes(2), clock);

    private record Sent(List<Write> writes, Deadline deadline, CompletableFuture<List<Outcome>> outcomes) {
        /** The batch ends well: each write's outcome is named after its key. */
        void end() {
            outcomes.complete(writes.stream()
                    .<Outcome>map(write -> new Outcome.Written(number(write), true))
                    .toList());
        }
    }

    private final List<Sent> sent = new ArrayList<>();
    private final List<Long> waits = new ArrayList<>();
    private final WriteBatcher batcher = batcher(1);

    private WriteBatcher batcher(int maxInFlight) {
        return batcher(maxInFlight, WriteBatcher.Timer.NO_LINGER);
    }

    private WriteBatcher batcher(int maxInFlight, WriteBatcher.Timer timer) {
        return new WriteBatcher(
                clock,
                maxInFlight,
                timer,
                (writes, deadline) -> {
                    Sent batch = new Sent(writes, deadline, new CompletableFuture<>());
                    sent.add(batch);
                    return batch.outcomes();
                },
                waits::add);
    }

    private static Write put(int number) {
        return put(number, 1);
    }

    private static Write put(int number, int bytes) {
        return new Write(new Command.Put(new byte[] {(byte) number}, new byte[bytes], "", Condition.ALWAYS));
    }

    private static long number(Write write) {
        return ((Command.Put) write.command()).key()[0];
    }

    private CompletableFuture<List<Outcome>> add(Write... writes) {
        return batcher.add(List.of(writes), soon, Runnable::run);
    }

    private List<Long> numbers(int batch) {
        return sent.get(batch).writes().stream().map(WriteBatcherTest::number).toList();
    }

    @Test
    void when_nothingIsUnderWay_then_writeGoesAtOnce() {
        CompletableFuture<List<Outcome>> one = add(put(1));
        assertEquals(List.of(1L), numbers(0));
        assertFalse(one.isDone());
        sent.get(0).end();
        assertEquals(List.of(new Outcome.Written(1, true)), one.join());
        add(put(2));
        assertEquals(List.of(2L), numbers(1));
        assertEquals(List.of(0L, 0L), waits);
    }

    @Test
    void when_batchIsUnderWay_then_whatArrivesSharesTheNext() {
        add(put(1));
        CompletableFuture<List<Outcome>> two = add(put(2));
        CompletableFuture<List<Outcome>> pair = add(put(3), put(4));
        CompletableFuture<List<Outcome>> five = add(put(5));
        assertEquals(1, sent.size());
        clock.advance(Duration.ofNanos(7));
        sent.get(0).end();
        assertEquals(2, sent.size());
        assertEquals(List.of(2L, 3L, 4L, 5L), numbers(1));
        assertEquals(List.of(0L, 7L, 7L, 7L), waits);
        sent.get(1).end();
        assertEquals(List.of(new Outcome.Written(2, true)), two.join());
        assertEquals(List.of(new Outcome.Written(3, true), new Outcome.Written(4, true)), pair.join());
        assertEquals(List.of(new Outcome.Written(5, true)), five.join());
    }

    @Test
    void when_callerHasMoreWritesAtHand_then_theyGoTogether() {
        List<Runnable> atHand = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            batcher.add(List.of(put(i)), soon, atHand::add);
        }
        assertEquals(0, sent.size(), "the caller has not got to it");
        assertEquals(1, atHand.size());
        atHand.remove(0).run();
        assertEquals(List.of(1L, 2L, 3L), numbers(0));
        batcher.add(List.of(put(4)), soon, atHand::add);
        assertEquals(0, atHand.size(), "the end of the batch that is under way sends it");
        sent.get(0).end();
        assertEquals(List.of(4L), numbers(1));
    }

    @Test
    void when_batchIsFull_then_itDoesNotWaitForACallerThatWasToSendLess() {
        batcher.add(List.of(put(1)), soon, task -> {});
        add(IntStream.range(0, WriteBatcher.FULL_COMMANDS)
                .mapToObj(WriteBatcherTest::put)
                .toArray(Write[]::new));
        assertEquals(1, sent.size());
    }

    @Test
    void when_anotherSendsWhatACallerWasToSend_then_nothingIsSentTwiceOrForgotten() {
        List<Runnable> atHand = new ArrayList<>();
        batcher.add(List.of(put(1)), soon, atHand::add);
        atHand.get(0).run();
        atHand.get(0).run();
        assertEquals(1, sent.size());
        batcher.add(List.of(put(2)), soon, atHand::add);
        sent.get(0).end();
        sent.get(1).end();
        batcher.add(List.of(put(3)), soon, atHand::add);
        atHand.get(1).run();
        assertEquals(List.of(3L), numbers(2));
    }

    /** Whoever is told of the first may take long. */
    @Test
    void when_batchEnds_then_nextIsSentBeforeAnybodyIsTold() {
        List<Integer> sentWhenTold = new ArrayList<>();
        add(put(1)).thenAccept(outcomes -> sentWhenTold.add(sent.size()));
        add(put(2));
        sent.get(0).end();
        assertEquals(List.of(2), sentWhenTold);
    }

    @Test
    void when_batchFails_then_allOfItFailAndTheNextGoes() {
        CompletableFuture<List<Outcome>> one = add(put(1));
        CompletableFuture<List<Outcome>> two = add(put(2));
        CompletableFuture<List<Outcome>> three = add(put(3));
        FailureException unknown = FailureException.unknown("lost");
        sent.get(0).outcomes().completeExceptionally(unknown);
        assertSame(unknown, assertThrows(CompletionException.class, one::join).getCause());
        assertFalse(two.isDone());
        sent.get(1).outcomes().completeExceptionally(new CompletionException(unknown));
        assertSame(unknown, assertThrows(CompletionException.class, two::join).getCause());
        assertSame(unknown, assertThrows(CompletionException.class, three::join).getCause());
        CompletableFuture<List<Outcome>> four = add(put(4));
        sent.get(2).end();
        assertEquals(List.of(new Outcome.Written(4, true)), four.join());
    }

    @Test
    void when_sendingThrows_then_batchFailsAndNothingIsStuck() {
        IllegalArgumentException wrong = new IllegalArgumentException("empty key");
        WriteBatcher broken = new WriteBatcher(
                clock,
                1,
                WriteBatcher.Timer.NO_LINGER,
                (commands, deadline) -> {
                    throw wrong;
                },
                waits::add);
        for (int i = 0; i < 3; i++) {
            CompletableFuture<List<Outcome>> write = broken.add(List.of(put(1)), soon, Runnable::run);
            assertSame(
                    wrong, assertThrows(CompletionException.class, write::join).getCause());
        }
    }

    @Test
    void when_batchIsFull_then_itWaitsForNobody() {
        add(put(0));
        IntStream.range(0, WriteBatcher.FULL_COMMANDS - 1).forEach(i -> add(put(1)));
        assertEquals(1, sent.size());
        add(put(2));
        assertEquals(2, sent.size());
        assertEquals(WriteBatcher.FULL_COMMANDS, sent.get(1).writes().size());
        add(put(3));
        assertEquals(2, sent.size());
        add(put(4, 1 << 20));
        assertEquals(List.of(3L, 4L), numbers(2));
        add(put(5));
        assertEquals(3, sent.size());
        sent.get(1).end();
        assertEquals(3, sent.size(), "two are still under way");
        sent.get(0).end();
        sent.get(2).end();
        assertEquals(List.of(5L), numbers(3));
    }

    @Test
    void when_commandCannotShareAnEntry_then_itGoesAlone() {
        Write compact = new Write(new Command.Compact(1));
        Write members = new Write(new Command.ChangeMembers(Membership.NONE));
        add(put(1));
        add(compact);
        add(members);
        add(put(2));
        add(put(3));
        for (int i = 0; i < 4; i++) {
            sent.get(i).outcomes().completeExceptionally(FailureException.unknown("whatever"));
        }
        assertEquals(List.of(compact), sent.get(1).writes());
        assertEquals(List.of(members), sent.get(2).writes());
        assertEquals(List.of(2L, 3L), numbers(3));
    }

    @Test
    void when_deadlinesDiffer_then_theLatestCounts() {
        add(put(1));
        batcher.add(List.of(put(2)), soon, Runnable::run);
        batcher.add(List.of(put(3)), later, Runnable::run);
        batcher.add(List.of(put(4)), soon, Runnable::run);
        sent.get(0).end();
        assertSame(later, sent.get(1).deadline());
    }

    @Test
    void when_severalMayBeUnderWay_then_thatManyGoAtOnce() {
        WriteBatcher two = batcher(2);
        for (int i = 1; i <= 4; i++) {
            two.add(List.of(put(i)), soon, Runnable::run);
        }
        assertEquals(2, sent.size());
        sent.get(1).end();
        assertEquals(List.of(3L, 4L), numbers(2));
    }

    @Test
    void when_severalWrite_then_theNextBatchWaitsForThoseWhoAreTold() {
        List<Runnable> lingers = new ArrayList<>();
        WriteBatcher lingering = batcher(1, (nanos, end) -> lingers.add(end));
        lingering.add(List.of(put(1)), soon, Runnable::run).thenAccept(outcomes -> {
            assertEquals(1, sent.size(), "two were writing, and one waits");
            lingering.add(List.of(put(3)), soon, Runnable::run);
        });
        lingering.add(List.of(put(2)), soon, Runnable::run);
        sent.get(0).end();
        assertEquals(List.of(2L, 3L), numbers(1));
        lingers.get(0).run();
        assertEquals(2, sent.size());
        lingering.add(List.of(put(4)), soon, Runnable::run);
        sent.get(1).end();
        assertEquals(2, sent.size(), "three were writing");
        lingers.get(0).run();
        assertEquals(2, sent.size(), "the end of an earlier rest");
        lingers.get(1).run();
        assertEquals(List.of(4L), numbers(2));
    }

    @Test
    void when_oneWritesAlone_or_batchFails_then_itDoesNotLinger() {
        List<Runnable> lingers = new ArrayList<>();
        WriteBatcher lingering = batcher(1, (nanos, end) -> lingers.add(end));
        lingering.add(List.of(put(1)), soon, Runnable::run);
        sent.get(0).end();
        lingering.add(List.of(put(2)), soon, Runnable::run);
        lingering.add(List.of(put(3)), soon, Runnable::run);
        sent.get(1).outcomes().completeExceptionally(FailureException.unknown("lost"));
        assertEquals(List.of(3L), numbers(2));
        assertEquals(List.of(), lingers);
    }

    /** Nobody writes again because of a compaction. */
    @Test
    void when_whatCannotShareEnds_then_itDoesNotLinger() {
        List<Runnable> lingers = new ArrayList<>();
        WriteBatcher lingering = batcher(1, (nanos, end) -> lingers.add(end));
        lingering.add(List.of(new Write(new Command.Compact(1))), soon, Runnable::run);
        lingering.add(List.of(put(1)), soon, Runnable::run);
        sent.get(0).outcomes().complete(List.of(new Outcome.Compacted(1, 1)));
        assertEquals(List.of(1L), numbers(1));
        assertEquals(List.of(), lingers);
    }

    @Test
    void when_batchTookLong_then_itLingersNoLongerThanTwentyMillis() {
        List<Long> lingers = new ArrayList<>();
        WriteBatcher lingering = batcher(1, (nanos, end) -> lingers.add(nanos));
        lingering.add(List.of(put(1), put(2)), soon, Runnable::run);
        clock.advance(Duration.ofMillis(30));
        sent.get(0).end();
        lingering.add(List.of(put(3), put(4)), soon, Runnable::run);
        clock.advance(Duration.ofMillis(40));
        sent.get(1).end();
        assertEquals(
                List.of(Duration.ofMillis(18).toNanos(), Duration.ofMillis(20).toNanos()), lingers);
    }

    @Test
    void when_sendingThrowsAnError_then_theWriteFailsAndTheNextIsSent() {
        List<List<Write>> tried = new ArrayList<>();
        WriteBatcher failing = new WriteBatcher(
                clock,
                1,
                WriteBatcher.Timer.NO_LINGER,
                (writes, deadline) -> {
                    tried.add(writes);
                    throw new AssertionError("expected by this test");
                },
                waits::add);
        for (int write = 1; write <= 2; write++) {
            CompletableFuture<List<Outcome>> outcomes = failing.add(List.of(put(write)), soon, Runnable::run);
            assertTrue(outcomes.isDone());
            assertInstanceOf(
                    AssertionError.class,
                    assertThrows(CompletionException.class, outcomes::join).getCause());
            assertEquals(write, tried.size());
        }
    }
}
