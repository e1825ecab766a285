package io.trivet.server.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManualSchedulerTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final long start = scheduler.nanoTime();
    private final List<String> ran = new ArrayList<>();

    private Runnable note(String task) {
        return () -> ran.add(
                task + " " + Duration.ofNanos(scheduler.nanoTime() - start).toSeconds());
    }

    private Scheduler.Timeout after(int seconds, Runnable task) {
        return scheduler.at(start + Duration.ofSeconds(seconds).toNanos(), task);
    }

    @Test
    void when_theClockMoves_then_tasksRunAtTheirTimes_unlessTheyWereCancelled() {
        after(3, note("last"));
        after(1, () -> after(2, note("added")));
        after(2, note("cancelled")).cancel();
        after(4, note("later"));
        scheduler.advance(Duration.ofSeconds(3));
        assertEquals(List.of("added 2", "last 3"), ran);
    }

    @Test
    void when_aTimerIsClosed_then_itsPeriodicTaskRunsNoMore() {
        try (TimerThread timer = scheduler.timer("test")) {
            timer.every(Duration.ofSeconds(2), note("periodic"));
            timer.execute(note("once"));
            scheduler.advance(Duration.ZERO);
            scheduler.advance(Duration.ofSeconds(5));
        }
        scheduler.advance(Duration.ofSeconds(5));
        assertEquals(List.of("once 0", "periodic 2", "periodic 4"), ran);
    }

    @Test
    void when_aTaskFails_then_theTestDoes() {
        after(1, () -> {
            throw new IllegalStateException("expected by this test");
        });
        assertThrows(AssertionError.class, () -> scheduler.advance(Duration.ofSeconds(1)));
    }
}
