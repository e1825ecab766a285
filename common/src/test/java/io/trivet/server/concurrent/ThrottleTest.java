package io.trivet.server.concurrent;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    @Test
    void itAdmitsTheFirstAtOnce_andThenOneInEachInterval() {
        ManualScheduler scheduler = new ManualScheduler();
        Throttle throttle = new Throttle(scheduler, Duration.ofSeconds(60));
        assertTrue(throttle.admits());
        scheduler.advance(Duration.ofSeconds(59));
        assertFalse(throttle.admits());
        scheduler.advance(Duration.ofSeconds(1));
        assertTrue(throttle.admits());
        assertFalse(throttle.admits());
    }
}
