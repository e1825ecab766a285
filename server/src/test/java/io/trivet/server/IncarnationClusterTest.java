package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.server.RawHttp.Answer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code Kv-Incarnation} in a cluster that loses its quorum, and is taken over. */
@Tag("gate")
class IncarnationClusterTest extends ChangingCluster {
    private Answer get(String node, String path, String incarnation) throws Exception {
        return RawHttp.exchange(
                address(node).http(), "GET " + path + END + "Kv-Incarnation: " + incarnation + "\r\n\r\n");
    }

    @Test
    void when_theQuorumIsLost_then_noNodeJudgesAnIncarnation_andATakeoverRefusesOnlyWatches() throws Exception {
        startAll("a1", "a2");
        await(() -> put("a1", "k", "1").status() < 300);
        String former = decided(() -> get("a1", "/v1/kv/k")).header("Kv-Incarnation");
        stop("a2");

        // The node may be left from a former cluster, and its client must go on to the nodes of the new one.
        for (String path : new String[] {"/v1/kv/k?timeout=200ms", "/v1/watch?timeout=200ms"}) {
            Answer answer = get("a1", path, "another");
            assertFalse(isDecided(answer), answer::text);
        }

        await(() -> post("a1", "/v1/cluster/takeover", "{\"lost\":[\"a2\"]}"), answer -> answer.status() == 200);
        awaitReady("a1");

        assertEquals(200, decided(() -> get("a1", "/v1/kv/k", former)).status());
        assertEquals(410, decided(() -> get("a1", "/v1/kv/k", "another")).status());
        assertEquals(
                410,
                decided(() -> get("a1", "/v1/watch?from=oldest&until=now", former))
                        .status());
    }
}
