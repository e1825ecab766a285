package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.client.Lease;
import io.trivet.client.Lock;
import io.trivet.client.TrivetClient;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All disks of a cluster are so slow that a write may take longer than {@code limits.default_timeout}. */
class SlowDiskLeaseIT {
    private static final Duration TTL = Duration.ofSeconds(30);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    @Tag("gate:raft")
    void when_syncsOutlastTheTimeout_then_renewalsSucceed() {
        renew(ClusterSpec.of("slow-renewals", 3).steady().with("limits.default_timeout", "400ms"), "slow", 3);
    }

    @Test
    @Tag("release:raft")
    void when_syncsTakeThreeSeconds_then_noLeaseIsLost() {
        renew(ClusterSpec.of("very-slow-renewals", 3).steady(), "very slow", 7);
    }

    private void renew(ClusterSpec spec, String disk, int rounds) {
        assumeTrue(Own.SYNCS.missing().isEmpty(), () -> Own.SYNCS.missing().orElseThrow());
        try (LocalCluster cluster = Clusters.start(spec.withOwn(Own.SYNCS));
                TrivetClient client = TrivetClient.builder(
                                cluster.nodes().get(0).http().toString())
                        .build()) {
            Lease lease = client.lease(TTL);
            Lock own = client.lock("own", options -> options.ttl(TTL));
            Lock leased = client.lock("leased", options -> options.lease(lease));
            assertRenewed(send(cluster.nodes().get(0), "POST", "/v3/lease/grant", "{\"ID\":7,\"TTL\":30}"));
            cluster.nodes().forEach(node -> node.hangingDisk().orElseThrow().on(disk));

            for (int round = 0; round < rounds; round++) {
                List<CompletableFuture<String>> renewals = new ArrayList<>();
                for (NodeProcess node : cluster.nodes()) {
                    send(node, "PUT", "/v1/kv/k", "v");
                    renewals.add(send(node, "POST", "/v3/lease/keepalive", "{\"ID\":7}"));
                    renewals.add(send(node, "POST", "/v1/leases/" + lease.id() + "/keepalive", ""));
                    renewals.add(send(node, "PUT", "/v1/locks/own?token=" + own.token(), ""));
                }
                renewals.forEach(SlowDiskLeaseIT::assertRenewed);
            }

            assertFalse(lease.lost().isDone());
            assertEquals(List.of(true, true), List.of(own.isHeld(), leased.isHeld()));
            cluster.nodes().forEach(node -> node.hangingDisk().orElseThrow().off());
        }
    }

    private static void assertRenewed(CompletableFuture<String> response) {
        assertTrue(response.join().matches("(?s).*\"(TTL\":\"[1-9]\\d?|ttl\":\"30(s|000ms))\".*"), response::join);
    }

    private CompletableFuture<String> send(NodeProcess node, String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(node.http().resolve(path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(HttpResponse::body);
    }
}
