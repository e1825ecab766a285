package io.trivet.server.service;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortTimeoutsTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            a short timeout has passed,           50,   70, true,  true
            the leader has rounded it down,       50,   49, true,  true
            the leader has crashed before it,     50,   10, true,  false
            the node hangs,                       50,   70, false, false
            the client has waited long enough,  1000, 1020, true,  false
            """)
    void when_aRequestFails_then_onlyAShortTimeoutAtAReadyNodeIsItsClientsDoing(
            String name, long timeout, long taken, boolean isReady, boolean isCutShort) {
        ShortTimeouts timeouts = new ShortTimeouts(ofSeconds(1), () -> isReady);
        assertEquals(isCutShort, timeouts.hasCutShort(ofMillis(timeout), ofMillis(taken)), name);
    }
}
