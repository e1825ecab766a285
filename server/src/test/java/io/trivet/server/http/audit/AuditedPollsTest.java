package io.trivet.server.http.audit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.auth.Caller;
import io.trivet.server.concurrent.ManualScheduler;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class AuditedPollsTest {
    @Test
    void when_aPollHasALine_then_anotherTokenAndTheNextIntervalGetTheirOwn() {
        ManualScheduler scheduler = new ManualScheduler();
        AuditedPolls polls = new AuditedPolls(scheduler);
        Caller archiver = new Caller("a", "archiver", InetAddress.getLoopbackAddress());

        polls.recorded(archiver, "/v1/log");

        assertTrue(polls.hasRecentLine(archiver, "/v1/log"));
        assertFalse(polls.hasRecentLine(new Caller("b", "archiver", archiver.address()), "/v1/log"));
        scheduler.advance(AuditedPolls.INTERVAL);
        assertFalse(polls.hasRecentLine(archiver, "/v1/log"));
    }
}
