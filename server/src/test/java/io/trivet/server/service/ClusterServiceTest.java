package io.trivet.server.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ClusterServiceTest {
    @Test
    void when_aNewLeaderIsNotReady_then_itDoesNotCatchUpWithItself() {
        assertEquals(
                "catching up with its own log, at log index 7", ClusterService.whyUnconfirmed("n1", "n1", null, 7));
        assertEquals("catching up with n1, at log index 7", ClusterService.whyUnconfirmed("n2", "n1", null, 7));
    }
}
