package io.trivet.server.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class DeadlineTest {
    private static final IllegalStateException LATE = new IllegalStateException("late");

    private final ManualScheduler clock = new ManualScheduler();
    private final CompletableFuture<String> future = new CompletableFuture<>();

    @Test
    void when_futureCompletesInTime_then_boundOneFollows() {
        CompletableFuture<String> bounded =
                Deadline.after(Duration.ofHours(1), clock).bound(future, () -> LATE);
        assertFalse(bounded.isDone());
        future.complete("done");
        assertEquals("done", bounded.join());
    }

    @Test
    void when_futureFailsInTime_then_boundOneFailsWithTheSame() {
        CompletableFuture<String> bounded =
                Deadline.after(Duration.ofHours(1), clock).bound(future.thenApply(value -> value), () -> LATE);
        IllegalArgumentException failure = new IllegalArgumentException("failed");
        future.completeExceptionally(failure);
        assertSame(failure, causeOf(bounded));
    }

    @Test
    void when_deadlinePasses_then_boundOneFailsAndTheFutureIsLeftAlone() {
        CompletableFuture<String> bounded =
                Deadline.after(Duration.ofMillis(2), clock).bound(future, () -> LATE);
        clock.advance(Duration.ofMillis(1));
        assertFalse(bounded.isDone());
        clock.advance(Duration.ofMillis(1));
        assertSame(LATE, causeOf(bounded));
        assertFalse(future.isDone());
        future.complete("nobody waits any more");
        assertSame(LATE, causeOf(bounded));
    }

    @Test
    void when_deadlineHasPassedBefore_then_boundOneFailsSoon() {
        CompletableFuture<String> bounded =
                Deadline.after(Duration.ofMillis(-5), clock).bound(future, () -> LATE);
        clock.advance(Duration.ZERO);
        assertSame(LATE, causeOf(bounded));
    }

    @Test
    void when_theThreadThatKnowsOfProgressHangs_then_theQueueTimeoutStillHolds() {
        Deadline.after(Duration.ofSeconds(1), QueueTimeout.of(Duration.ofSeconds(9)), clock)
                .limit(future, () -> LATE, task -> {}, clock::nanoTime);
        clock.advance(Duration.ofSeconds(8));
        assertFalse(future.isDone());
        clock.advance(Duration.ofSeconds(1));
        assertTrue(future.isCompletedExceptionally());
    }

    private static Throwable causeOf(CompletableFuture<String> failed) {
        return assertThrows(CompletionException.class, failed::join).getCause();
    }
}
