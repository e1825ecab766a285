package io.trivet.server.cli.follow;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a wait for changes ends. */
@Timeout(60)
class BurstsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void when_changesNeverPause_then_theBurstStillEnds() throws Exception {
        Bursts bursts = new Bursts(Duration.ofMillis(50));
        FutureTask<Boolean> wait = new FutureTask<>(() -> bursts.await(HOUR));
        Thread.ofPlatform().daemon().start(wait);
        Poll.until(() -> {
            bursts.changed();
            return wait.isDone();
        });
        assertTrue(wait.get());
    }

    @Test
    void when_aBurstHasBegun_then_theWaitGoesOn_untilItIsEnded() throws Exception {
        Bursts bursts = new Bursts(HOUR);
        bursts.changed();
        bursts.changed();
        FutureTask<Boolean> wait = new FutureTask<>(() -> bursts.await(HOUR));
        Thread waiter = Thread.ofPlatform().daemon().start(wait);
        Poll.until(() -> waiter.getState() == Thread.State.TIMED_WAITING || wait.isDone());
        bursts.end();
        assertFalse(wait.get());
        bursts.clear();
        assertFalse(bursts.await(HOUR));
    }
}
