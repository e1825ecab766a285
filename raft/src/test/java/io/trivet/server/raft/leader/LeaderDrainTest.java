package io.trivet.server.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class LeaderDrainTest {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final ManualScheduler clock = new ManualScheduler();
    private final LeaderDrain drain = new LeaderDrain(clock);
    private final List<CompletableFuture<Void>> entries = new ArrayList<>();
    private final List<CompletableFuture<Void>> steps = new ArrayList<>();

    @Test
    void when_noEntryIsInFlight_then_theLeaderStepsDownAtOnce() {
        append();
        entries.get(0).complete(null);
        stepDown();
        assertEquals(1, steps.size());
    }

    @Test
    void when_entriesAreInFlight_then_theStepWaitsUntilAllHaveEnded() {
        append();
        append();
        stepDown();
        entries.get(0).complete(null);
        assertEquals(0, steps.size());
        entries.get(1).completeExceptionally(FailureException.unknown("lost"));
        assertEquals(1, steps.size());
    }

    @Test
    void when_anEntryHangs_then_theStepBeginsAfterThePatience_andOnlyOnce() {
        append();
        stepDown();
        clock.advance(PATIENCE.minusMillis(1));
        assertEquals(0, steps.size());
        clock.advance(Duration.ofMillis(1));
        assertEquals(1, steps.size());
        entries.get(0).complete(null);
        assertEquals(1, steps.size());
    }

    @Test
    void when_theLeaderStepsDown_then_entriesAreRefused_untilEachStepHasEnded() {
        append();
        stepDown();
        stepDown();
        assertRefused();
        entries.get(0).complete(null);
        steps.get(0).complete(null);
        assertRefused();
        steps.get(1).completeExceptionally(FailureException.unknown("no member took over"));
        assertFalse(append().isDone());
        assertEquals(2, entries.size());
    }

    @Test
    void when_anEntryOrAStepThrows_then_nothingWaitsForIt() {
        assertThrows(IllegalStateException.class, () -> drain.append(LeaderDrainTest::fail));
        assertTrue(
                drain.stepDown(PATIENCE, Runnable::run, LeaderDrainTest::fail).isCompletedExceptionally());
        append();
        assertEquals(1, entries.size());
    }

    /** As not applied, for lack of a leader: only then does the queue send the writes again. */
    private void assertRefused() {
        int before = entries.size();
        CompletionException refusal = assertThrows(CompletionException.class, () -> append().getNow(null));
        assertEquals(Cause.NO_LEADER, Failure.causeOf(refusal.getCause()));
        assertEquals(before, entries.size());
    }

    private CompletableFuture<Void> append() {
        return drain.append(() -> begin(entries));
    }

    private void stepDown() {
        drain.stepDown(PATIENCE, Runnable::run, () -> begin(steps));
    }

    private static CompletableFuture<Void> begin(List<CompletableFuture<Void>> begun) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        begun.add(future);
        return future;
    }

    private static CompletableFuture<Void> fail() {
        throw new IllegalStateException("a fault");
    }
}
