package io.trivet.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.concurrent.ManualScheduler;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WrongTokensTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final WrongTokens wrong = new WrongTokens(scheduler);

    @Test
    void when_anAddressGoesOnGuessing_then_itAloneIsSlowedDown() throws Exception {
        InetAddress guessing = InetAddress.getByName("10.0.0.1");
        for (int i = 0; i <= WrongTokens.BURST; i++) {
            assertEquals(0, wrong.delayNanos(guessing));
        }
        assertEquals(WrongTokens.INTERVAL_NANOS, wrong.delayNanos(guessing));
        for (int i = 0; i < 1_000; i++) {
            assertTrue(wrong.delayNanos(guessing) <= WrongTokens.MAX_DELAY_NANOS);
        }
        assertEquals(WrongTokens.MAX_DELAY_NANOS, wrong.delayNanos(guessing));
        assertEquals(0, wrong.delayNanos(InetAddress.getByName("10.0.0.2")));
        scheduler.advance(Duration.ofNanos(WrongTokens.MAX_DELAY_NANOS + WrongTokens.INTERVAL_NANOS));
        assertEquals(0, wrong.delayNanos(guessing));
    }

    @Test
    void when_addressesAreOfOneNetwork_then_theyCountAsOne() throws Exception {
        for (int i = 0; i <= WrongTokens.BURST; i++) {
            wrong.delayNanos(InetAddress.getByName("2001:db8:1:2::" + i));
        }
        assertTrue(wrong.delayNanos(InetAddress.getByName("2001:db8:1:2:ffff::1")) > 0);
        assertEquals(0, wrong.delayNanos(InetAddress.getByName("2001:db8:1:3::1")));
    }
}
