package io.trivet.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.client.admin.ClusterHistory;
import io.trivet.client.admin.NodeLoad;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Responses that a real node takes long to produce. */
class AdminJsonTest {
    private static JsonNode json(String text) {
        return Json.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void when_aMemberJoinedLate_then_itsSamplesBeginThere_andGapsAreNaN() {
        ClusterHistory history = AdminJson.history(json("""
                {"node": "a", "now": 25000, "interval_seconds": 10, "times": [10000, 20000],
                 "leaders": [{"time": 20000, "leader": "b", "term": 3}],
                 "members": [{"id": "b", "answered": [null, true], "requests_per_second": [null, 1],
                   "read_seconds": [null, 2], "write_seconds": [null, null], "sync_seconds": [null, 4],
                   "syncs_per_second": [null, 5], "memory_bytes": [null, 6], "free_bytes": [null, 7],
                   "behind_seconds": [null, 0.5]}]}
                """));
        Instant time = Instant.ofEpochSecond(20);
        assertEquals(List.of(new ClusterHistory.LeaderChange(time, "b", 3)), history.leaders());
        assertEquals(
                List.of(new ClusterHistory.Sample(time, true, 1, 2, Double.NaN, 4, 5, 6, 7, 0.5)),
                history.members().get(0).samples());
    }

    @Test
    void when_aRequestWasSlow_then_theLoadHasWhatItWaitedFor() {
        NodeLoad load = AdminJson.load(json("""
                {"node": "a", "slow_requests": [{"time": "1970-01-01T00:00:00Z", "method": "GET", "route": "/v1/kv",
                  "status": 200, "address": "::1", "prefix": "p/", "millis": 700, "waits": {"store": 650}}]}
                """));
        Duration duration = Duration.ofMillis(700);
        Map<String, Duration> waits = Map.of("store", Duration.ofMillis(650));
        assertEquals(
                List.of(new NodeLoad.SlowRequest(
                        Instant.EPOCH, "GET", "/v1/kv", 200, "::1", "", null, "p/", null, duration, waits)),
                load.slowRequests());
    }

    @Test
    void when_aRoleAllowsARange_then_itIsRead_butCannotBeGivenToAToken() {
        Token user = AdminJson.token(json("""
                {"id": "1", "name": "ann", "roles": ["app"], "allow": [{"access": "read", "start": "a", "end": "c"}]}
                """));
        assertEquals(List.of("app"), user.roles());
        assertEquals(List.of(new Permission("read", null, null, "a", "c")), user.allow());
        assertThrows(IllegalArgumentException.class, () -> AdminJson.allow(user.allow()));
    }
}
