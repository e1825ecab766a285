package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.SlowSync;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Groups of honest clients use a cluster at the same time. A seed draws their sizes, nodes and starts. No node exits, each client is served or refused
 * as the manual says, and the nodes hold nothing afterwards. {@code -Dtrivet.seed} repeats a draw, and {@code -Dtrivet.groups} selects groups.
 */
@Isolated
class CrowdIT {
    private static final int DEFAULT_HEAP = 512;
    private static final List<String> GROUPS =
            List.of(System.getProperty("trivet.groups", String.join(",", Group.KINDS.keySet()))
                    .split(",", -1));

    @Test
    @Tag("gate:limits")
    void when_aCrowdMeetsASmallHeap_then_allAreServedOrRefused() throws IOException {
        try (LocalCluster cluster = Clusters.start(spec(128))) {
            run(cluster, seedOr(1), 0.1, 0.3, bystander -> {});
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {DEFAULT_HEAP, 128})
    @Tag("release:limits")
    void when_theCrowdIsLarge_then_allAreServedOrRefused(int heapMib) throws IOException {
        try (LocalCluster cluster = Clusters.start(spec(heapMib))) {
            long seed = seedOr(System.nanoTime());
            int refused = run(cluster, seed, 0.5, 2, bystander -> {});
            assertTrue(
                    heapMib < DEFAULT_HEAP || refused == 0,
                    "seed " + seed + ": etcd would have served " + refused + " more");
        }
    }

    /** The crowd is small, as its own cryptography takes most of the CPU. */
    @Test
    @Tag("release:limits")
    void when_aCrowdMeetsTlsTokensSlowDisksAndACrash_then_allAreServedOrRefused() throws IOException {
        ClusterSpec spec = spec(DEFAULT_HEAP)
                .withJavaOptions("-XX:TieredStopAtLevel=4")
                .with("http.request_header_timeout", "60s")
                .withTls()
                .withTokens();
        try (LocalCluster cluster = Clusters.layOut(spec)) {
            cluster.nodes().forEach(node -> node.wrap(SlowSync.wrapper(Duration.ofMillis(10))));
            Clusters.revive(cluster);
            cluster.awaitRaisedLevel(Clusters.PATIENCE);

            long seed = seedOr(System.nanoTime());
            int refused = run(cluster, seed, 0.05, 0.15, bystander -> {
                bystander.kill9();
                bystander.start();
            });

            assertEquals(0, refused, "seed " + seed + ": calls that etcd would have served");
            cluster.awaitReady(Clusters.PATIENCE);
        }
    }

    private static long seedOr(long usual) {
        return Long.getLong("trivet.seed", usual);
    }

    private static ClusterSpec spec(int heapMib) {
        return ClusterSpec.of("crowd", 3)
                .steady()
                .with("storage.row_cache", "48MiB")
                .with("limits.default_timeout", "60s") // for renewals, whose client cannot ask for more
                .withJavaOptions("-Xmx" + heapMib + "m");
    }

    /**
     * Returns how many gRPC calls were refused. Sizes are drawn from a range, and capped at 1.
     *
     * @param fault hits the node without clients once the first group is done
     */
    private static int run(LocalCluster cluster, long seed, double least, double most, Consumer<NodeProcess> fault)
            throws IOException {
        NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
        List<NodeProcess> followers = cluster.others(leader);
        Footprint leaderBefore = Footprint.of(leader);
        Footprint followerBefore = Footprint.of(followers.get(0));
        Random random = new Random(seed);
        Crowd first = new Crowd(leader);
        Crowd second = new Crowd(followers.get(0));
        try (first;
                second) {
            double atLeader = random.nextDouble();
            CompletableFuture<Void> anyDone = new CompletableFuture<>();
            List<Executable> checks = new ArrayList<>();
            for (String kind : GROUPS) {
                CompletableFuture<Void> done = start(
                                random.nextDouble() < atLeader ? first : second,
                                kind,
                                Math.min(1, random.nextDouble(least, most)),
                                Duration.ofMillis(random.nextInt(2_000)))
                        .whenComplete((served, failure) -> anyDone.complete(null));
                checks.add(() -> assertDoesNotThrow(done::join, kind));
            }
            anyDone.join();
            fault.accept(followers.get(1));
            cluster.nodes().forEach(node -> checks.add(node::requireAlive));
            assertAll("seed " + seed, checks);
        }
        int refused = first.etcdRefusals.get() + second.etcdRefusals.get();
        System.out.println("  seed " + seed + ": " + refused + " refusals over gRPC, "
                + (first.httpRefusals.get() + second.httpRefusals.get()) + " over HTTP");
        awaitIdle(leader, first, leaderBefore);
        awaitIdle(followers.get(0), second, followerBefore);
        return refused;
    }

    private static CompletableFuture<Void> start(Crowd crowd, String kind, double size, Duration delay) {
        return crowd.start(1, only -> {
            Poll.pause(delay);
            long begun = System.nanoTime();
            Group.run(crowd, kind, size);
            System.out.printf("  %s at %.0f%%: %.1f s%n", kind, 100 * size, (System.nanoTime() - begun) / 1e9);
        });
    }

    private static void awaitIdle(NodeProcess node, Crowd crowd, Footprint before) {
        for (String metric :
                List.of("trivet_http_unread_bytes 0.0", "trivet_watches 0.0", "trivet_http_requests_in_flight 1.0")) {
            Poll.until(metric, () -> Unchecked.get(crowd::metrics).contains(metric));
        }
        Poll.until(node.id() + " is back at " + before, () -> {
            Footprint now = Footprint.of(node);
            System.out.println("  " + node.id() + ": " + before + ", now " + now);
            return now.isBackAt(before);
        });
    }
}
