package io.trivet.server.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadlineTimerTest {
    private static final long MILLI = Duration.ofMillis(1).toNanos();

    private final long now = System.nanoTime();
    private final List<Integer> run = new ArrayList<>();

    /** Never started: the test looks instead of its thread. */
    private final DeadlineTimer timer = new DeadlineTimer("test");

    private DeadlineTimer.Timeout add(int millis) {
        return timer.add(now + millis * MILLI, () -> run.add(millis));
    }

    @Test
    void when_timeHasCome_then_tasksRunInItsOrder_unlessTheyWereCancelled() {
        add(300);
        add(200);
        DeadlineTimer.Timeout early = add(250);
        DeadlineTimer.Timeout late = add(220);
        add(400);
        early.cancel();
        timer.look(now);
        late.cancel();
        timer.look(now + 199 * MILLI);
        assertEquals(List.of(), run);
        timer.look(now + 300 * MILLI);
        assertEquals(List.of(200, 300), run);
    }

    @Test
    void when_aTaskFails_then_theNextRuns() {
        timer.add(now, () -> {
            throw new AssertionError("expected by this test");
        });
        add(1);
        timer.look(now + MILLI);
        assertEquals(List.of(1), run);
    }

    @Test
    void when_littleIsAdded_then_theThreadSleepsLonger() {
        assertEquals(400 * MILLI, timer.look(now));
        add(2_000);
        assertEquals(400 * MILLI, timer.look(now));
        assertEquals(40 * MILLI, timer.look(now + 1_960 * MILLI));
        assertEquals(10 * MILLI, timer.look(now + 1_999 * MILLI));
        for (int i = 0; i < 100; i++) {
            add(5_000);
        }
        assertEquals(10 * MILLI, timer.look(now + 2_000 * MILLI));
    }

    /** Each would wake the thread again if it slept for long after it. */
    @Test
    void when_aShortOneWasAdded_then_theThreadLooksAgainSoon() {
        add(50).cancel();
        assertEquals(10 * MILLI, timer.look(now));
        assertEquals(400 * MILLI, timer.look(now + 10 * MILLI));
    }

    /** Or each answer would stay in memory until its deadline. */
    @Test
    void when_timeoutsAreCancelled_then_nothingOfThemStays() {
        for (int i = 0; i < 10_000; i++) {
            DeadlineTimer.Timeout timeout = add(3_600_000);
            timer.look(now);
            timeout.cancel();
            assertNull(timeout.get());
        }
        assertTrue(timer.size() < 2_048, () -> timer.size() + " stay");
    }
}
