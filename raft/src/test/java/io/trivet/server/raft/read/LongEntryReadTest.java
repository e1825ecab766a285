package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.server.raft.read.ReadBarrier.Result;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Linearizable reads, and the node's contact with its cluster, while the store is busy. */
class LongEntryReadTest {
    private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final QueueTimeout LONGEST = QueueTimeout.of(Duration.ofSeconds(60));
    private static final Duration TICK = LongEntries.LONG.dividedBy(2);
    private static final long COMMITTED = 10_000;

    private final ManualScheduler clock = new ManualScheduler();

    @AutoClose
    private Store store;

    private AppliedProgress progress;
    private ReadBarrier barrier;
    private long readIndex;
    private boolean hasLeader = true;

    @BeforeEach
    void confirmOnce(@TempDir Path directory) {
        store = Store.open(directory.resolve("store"), "test", new StoreOptions(1 << 20, 64 << 10, 1 << 20));
        progress = new AppliedProgress(clock, store);
        barrier = new ReadBarrier(
                clock,
                clock.timer("test"),
                new RoundTrip(clock),
                progress.longEntries(),
                this::round,
                () -> FailureException.late("late"));
        read(LONGEST).join();
        readIndex = COMMITTED;
    }

    private void round(Consumer<Result> done) {
        if (!hasLeader) {
            done.accept(Result.NO_LEADER);
            return;
        }
        progress.indexes()
                .awaitUntil(Deadline.after(ROUND_TIMEOUT, LONGEST, clock), readIndex)
                .whenComplete((applied, late) -> done.accept(late == null ? Result.CONFIRMED : Result.RETRY));
    }

    @Test
    void when_aLongEntryAdvances_then_readsWaitForIt_unlessTheyHaveTheirOwnTimeout() {
        CompletableFuture<Void> patient = read(LONGEST);
        CompletableFuture<Void> impatient = read(QueueTimeout.of(TIMEOUT));

        pass(30, tick -> progress.entryAdvanced(COMMITTED));
        assertTrue(impatient.isCompletedExceptionally());
        assertFalse(patient.isDone());

        progress.raftApplied(COMMITTED);
        assertTrue(patient.isDone() && !patient.isCompletedExceptionally());
    }

    @Test
    void when_aLongEntryAdvances_then_theNodeKeepsContact_alsoRightAfterIt() {
        CompletableFuture<Void> probe = read(LONGEST);
        pass(30, tick -> progress.entryAdvanced(COMMITTED));
        assertEquals(0, barrier.timeWithoutContact().toSeconds());

        progress.raftApplied(COMMITTED);

        assertTrue(probe.isDone());
        assertEquals(0, barrier.timeWithoutContact().toSeconds());
        assertEquals(30, barrier.staleness().toSeconds(), "a stale read still gets the true age");
    }

    @Test
    void when_aLongEntryPausesForARound_then_readsStillWait() {
        CompletableFuture<Void> read = read(LONGEST);

        pass(2, tick -> {});
        pass(20, tick -> progress.entryAdvanced(COMMITTED));

        assertFalse(read.isDone());
    }

    @Test
    void when_aLongEntryStalls_then_readsTimeOut_andContactIsLost() {
        CompletableFuture<Void> read = read(LONGEST);

        pass(10, tick -> progress.entryAdvanced(COMMITTED));
        pass(6, tick -> {});

        assertTrue(read.isCompletedExceptionally());
        assertEquals(6, barrier.timeWithoutContact().toSeconds());
    }

    @Test
    void when_anEntryGoesOnAfterAStall_then_theStallStillCounts() {
        progress.entryAdvanced(COMMITTED);
        pass(60, tick -> {});
        progress.entryAdvanced(COMMITTED);

        assertEquals(59, barrier.timeWithoutContact().toSeconds());
    }

    @Test
    void when_aRoundFindsNoLeader_then_aLongEntryDoesNotKeepTheNodeInContact() {
        hasLeader = false;
        pass(60, tick -> progress.entryAdvanced(COMMITTED));

        assertTrue(read(LONGEST).isCompletedExceptionally());
        assertEquals(60, barrier.timeWithoutContact().toSeconds());
    }

    @Test
    void when_theNodeHasABacklogOfShortEntries_then_thatTimeCounts() {
        pass(10, tick -> progress.entryAdvanced(1 + tick / 2));

        assertEquals(barrier.staleness(), barrier.timeWithoutContact());
    }

    @Test
    void when_contactWasLostBeforeALongEntry_then_thatDoesNotRestoreIt() {
        pass(10, tick -> {});
        pass(10, tick -> progress.entryAdvanced(COMMITTED));

        assertEquals(10, barrier.timeWithoutContact().toSeconds());
    }

    private CompletableFuture<Void> read(QueueTimeout queue) {
        return barrier.await(Deadline.after(TIMEOUT, queue, clock), Runnable::run);
    }

    private void pass(int seconds, IntConsumer eachTick) {
        for (int tick = 0; tick < Duration.ofSeconds(seconds).dividedBy(TICK); tick++) {
            clock.advance(TICK);
            eachTick.accept(tick);
        }
    }
}
