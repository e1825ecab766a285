package io.trivet.server.raft.read;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.ManualScheduler;
import io.trivet.server.concurrent.QueueTimeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AppliedWaitersTest {
    private final AtomicLong revision = new AtomicLong(10);
    private final ManualScheduler clock = new ManualScheduler();
    private final AppliedWaiters waiters = new AppliedWaiters(clock, "revision", revision::get);

    @Test
    void when_revisionIsThere_then_nobodyWaits() {
        assertTrue(waiters.await(10).isDone());
    }

    @Test
    void when_revisionIsReached_then_thoseUpToItWake() {
        CompletableFuture<Void> eleven = waiters.await(11);
        CompletableFuture<Void> thirteen = waiters.await(13);

        waiters.wake();
        assertFalse(eleven.isDone());
        revision.set(12);
        waiters.wake();
        assertTrue(eleven.isDone());
        assertFalse(thirteen.isDone());
        revision.set(13);
        waiters.wake();
        assertTrue(thirteen.isDone());
    }

    private CompletableFuture<Void> catchUp(long number) {
        Deadline deadline = Deadline.after(Duration.ofSeconds(1), QueueTimeout.of(Duration.ofSeconds(10)), clock);
        return waiters.awaitUntil(deadline, number);
    }

    /** One step takes 0.9 s. */
    private void advance(int steps) {
        for (int i = 0; i < steps; i++) {
            clock.advance(Duration.ofMillis(900));
            revision.incrementAndGet();
            waiters.wake();
        }
    }

    @Test
    void when_theStoreAdvancesSlowly_then_itMayCatchUpUntilTheQueueTimeout() {
        CompletableFuture<Void> near = catchUp(20);
        CompletableFuture<Void> far = catchUp(30);

        advance(10);
        assertTrue(near.isDone() && !near.isCompletedExceptionally());
        assertFalse(far.isDone());
        advance(2);
        assertTrue(far.isCompletedExceptionally());
    }

    @Test
    void when_theStoreStandsStill_then_theWaitEndsATimeoutAfterItsLastStep() {
        CompletableFuture<Void> wait = catchUp(20);

        advance(3);
        clock.advance(Duration.ofMillis(900));
        waiters.wake();
        assertFalse(wait.isDone());
        clock.advance(Duration.ofMillis(200));
        assertTrue(wait.isCompletedExceptionally());
    }

    @Test
    void when_waitersComeWhileTheStoreMovesOn_then_noneIsForgotten() throws Exception {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        Thread applying = new Thread(() -> {
            while (revision.get() < 100_000) {
                revision.incrementAndGet();
                waiters.wake();
            }
        });
        applying.start();
        for (long now = revision.get(); now < 99_000; now = revision.get()) {
            all.add(waiters.await(now + 2));
        }
        applying.join();
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(10, TimeUnit.SECONDS);
    }
}
