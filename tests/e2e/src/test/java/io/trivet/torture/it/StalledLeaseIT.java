package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All disks of a cluster stall for most of a lease's TTL, while a client renews it every second. */
@Tag("gate:raft")
class StalledLeaseIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int STALL_SECONDS = 7;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void when_aStallEnds_then_whatCameDueHasItsGrace_andAKeepaliveKeepsItsPromise() throws IOException {
        assumeTrue(Own.SYNCS.missing().isEmpty(), () -> Own.SYNCS.missing().orElseThrow());
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("stalled-leases", 3).steady().withOwn(Own.SYNCS))) {
            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            NodeProcess follower = cluster.others(leader).get(0);
            Poll.until(() -> leader.client().cluster().orElseThrow().level() == Level.NEWEST);
            json(lease(leader, "grant", "{'ID':1,'TTL':600}"));
            json(lease(leader, "grant", "{'ID':2,'TTL':9}"));
            json(lease(leader, "grant", "{'ID':3,'TTL':5}"));

            cluster.nodes().forEach(node -> node.hangingDisk().orElseThrow().on());
            CompletableFuture<String> stalled = lease(follower, "keepalive", "{'ID':2}");
            for (int second = 0; second < STALL_SECONDS; second++) {
                lease(leader, "keepalive", "{'ID':1}");
                Poll.pause(Duration.ofSeconds(1));
            }
            long resumed = System.nanoTime();
            cluster.nodes().forEach(node -> node.hangingDisk().orElseThrow().off());

            long promised = json(stalled).at("/result/TTL").asLong();
            assertTrue(promised > 0, stalled::join);
            Duration grace = awaitExpiry(leader, 3, resumed);
            Duration kept = awaitExpiry(leader, 2, resumed);
            assertTrue(grace.toSeconds() >= 5, "the lease that came due expired after " + grace);
            assertTrue(kept.toSeconds() >= promised, "a TTL of " + promised + " ended after " + kept);
            assertEquals(leader, cluster.awaitLeader(Clusters.PATIENCE), "a new leader would have renewed both");
        }
    }

    private Duration awaitExpiry(NodeProcess node, long id, long since) throws IOException {
        Poll.until(() ->
                json(lease(node, "timetolive", "{'ID':" + id + "}")).path("TTL").asLong() < 0);
        return Duration.ofNanos(System.nanoTime() - since);
    }

    private static JsonNode json(CompletableFuture<String> response) throws IOException {
        return JSON.readTree(response.join());
    }

    private CompletableFuture<String> lease(NodeProcess node, String call, String body) {
        HttpRequest request = HttpRequest.newBuilder(node.http().resolve("/v3/lease/" + call))
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(HttpResponse::body);
    }
}
