package io.trivet.server.raft.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckPaceTest {
    private static final Duration STEP = Duration.ofMillis(10);

    private long now = 1_000;
    private long operations = 1_000_000;
    private long storeBytes = 400;
    private boolean isSpaceTight;

    @ParameterizedTest
    @CsvSource({"2, 0, 0", "2, 10, 10", "2, 50, 50", "2, 50000, 90", "1, 50000, 90", "4, 50000, 40", "64, 50000, 0"})
    void when_theLoadGrows_then_soDoesThePause_upToALimit(int cores, int perSecond, int millis) {
        assertEquals(Duration.ofMillis(millis), pauseAfterASecond(pace(cores), perSecond, STEP));
    }

    @Test
    void when_theClientsStop_then_soDoThePauses() {
        CheckPace pace = pace(2);
        assertEquals(STEP.multipliedBy(9), pauseAfterASecond(pace, 5_000, STEP));
        assertEquals(Duration.ZERO, pauseAfterASecond(pace, 0, STEP));
    }

    @Test
    void when_aStepWasStalled_then_theCheckGoesOnSoon() {
        assertEquals(Duration.ofSeconds(10), pauseAfterASecond(pace(2), 5_000, Duration.ofSeconds(2)));
    }

    @ParameterizedTest
    @CsvSource({"500, false, 90", "501, false, 0", "400, true, 0"})
    void when_aDigestKeepsTooMuchSpace_then_itDoesNotYield(long bytes, boolean isTight, int millis) {
        CheckPace pace = pace(2);
        storeBytes = bytes;
        isSpaceTight = isTight;
        assertEquals(Duration.ofMillis(millis), pauseAfterASecond(pace, 5_000, STEP));
    }

    private CheckPace pace(int cores) {
        return new CheckPace(
                () -> now, new CheckPace.Load(() -> operations, () -> storeBytes, () -> isSpaceTight), cores);
    }

    private Duration pauseAfterASecond(CheckPace pace, int served, Duration step) {
        now += Duration.ofSeconds(1).toNanos();
        operations += served;
        return pace.pauseAfterDigesting(step.toNanos());
    }
}
