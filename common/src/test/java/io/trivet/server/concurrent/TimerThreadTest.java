package io.trivet.server.concurrent;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimerThreadTest {
    @Test
    void when_aPeriodicTaskThrowsAnError_then_itRunsAgain() throws Exception {
        CountDownLatch runs = new CountDownLatch(2);
        try (TimerThread timer = new TimerThread("test")) {
            timer.every(Duration.ofMillis(1), () -> {
                runs.countDown();
                throw new AssertionError("expected by this test");
            });
            assertTrue(runs.await(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void when_aRepeatedTaskThrowsAnError_then_itRunsAgain() throws Exception {
        CountDownLatch runs = new CountDownLatch(2);
        try (TimerThread timer = new TimerThread("test")) {
            timer.repeat(Duration.ofMillis(1), () -> {
                runs.countDown();
                throw new AssertionError("expected by this test");
            });
            assertTrue(runs.await(30, TimeUnit.SECONDS));
        }
    }
}
