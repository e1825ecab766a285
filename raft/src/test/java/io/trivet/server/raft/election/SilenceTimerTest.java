package io.trivet.server.raft.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.concurrent.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SilenceTimerTest {
    private final ManualScheduler clock = new ManualScheduler();
    private final long start = clock.nanoTime();

    /** In milliseconds since the start, like all times here. */
    private final List<Long> timeouts = new ArrayList<>();

    private long lastContactAt = start;
    private long dueAt;
    private Runnable step = () -> {};

    @BeforeEach
    void start() {
        new SilenceTimer(
                        Duration.ofSeconds(1).toNanos(),
                        clock,
                        this::after,
                        () -> lastContactAt,
                        () -> timeouts.add(now()))
                .start();
    }

    private void after(long nanos, Runnable task) {
        dueAt = clock.nanoTime() + nanos;
        step = task;
    }

    private long now() {
        return Duration.ofNanos(clock.nanoTime() - start).toMillis();
    }

    private void runUntil(long millis) {
        while (now() < millis) {
            pauseUntil(now() + 1);
            if (clock.nanoTime() >= dueAt) {
                step.run();
            }
        }
    }

    private void pauseUntil(long millis) {
        clock.advance(Duration.ofMillis(millis - now()));
    }

    @Test
    void when_theLeaderFallsSilent_then_itTimesOutOneTimeoutAfterItsLastMessageAndThenAgain() {
        runUntil(730);
        lastContactAt = clock.nanoTime();
        runUntil(3_000);
        assertEquals(List.of(1_730L, 2_730L), timeouts);
    }

    @Test
    void when_theThreadIsPausedBeyondTheTimeout_then_thePauseCountsAsOneStep() {
        runUntil(200);
        pauseUntil(4_999);
        runUntil(6_000);
        assertEquals(List.of(5_700L), timeouts);
    }

    /** A timer that only woke at the timeout would not be late, and so would not know of the pause. */
    @Test
    void when_aPauseEndsJustBeforeTheTimeout_then_itStillCountsAsOneStep() {
        pauseUntil(989);
        runUntil(2_000);
        assertEquals(List.of(1_890L), timeouts);
    }
}
