package io.trivet.bench.crowd;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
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
        run(128, 1, 0.1, 0.3);
    }

    @ParameterizedTest
    @ValueSource(ints = {DEFAULT_HEAP, 128})
    @Tag("release:limits")
    void when_theCrowdIsLarge_then_allAreServedOrRefused(int heapMib) throws IOException {
        run(heapMib, System.nanoTime(), 0.5, 2);
    }

    /** Sizes are drawn from a range, and capped at 1. */
    private static void run(int heapMib, long usualSeed, double least, double most) throws IOException {
        long seed = Long.getLong("trivet.seed", usualSeed);
        ClusterSpec spec = ClusterSpec.of("crowd", 3)
                .steady()
                .with("storage.row_cache", "48MiB")
                .withJavaOptions("-Xmx" + heapMib + "m");
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            List<NodeProcess> nodes = List.of(leader, cluster.others(leader).get(0));
            List<Footprint> before = nodes.stream().map(Footprint::of).toList();
            Random random = new Random(seed);
            try (Crowd first = new Crowd(nodes.get(0).http());
                    Crowd second = new Crowd(nodes.get(1).http())) {
                double atLeader = random.nextDouble();
                List<Executable> groups = new ArrayList<>();
                for (String kind : GROUPS) {
                    groups.add(start(
                            random.nextDouble() < atLeader ? first : second,
                            kind,
                            Math.min(1, random.nextDouble(least, most)),
                            Duration.ofMillis(random.nextInt(2_000))));
                }
                cluster.nodes().forEach(node -> groups.add(node::requireAlive));
                assertAll("seed " + seed, groups);

                int refused = first.etcdRefusals.get() + second.etcdRefusals.get();
                System.out.println("  seed " + seed + ": " + refused + " refusals over gRPC, "
                        + (first.httpRefusals.get() + second.httpRefusals.get()) + " over HTTP");
                assertTrue(
                        heapMib < DEFAULT_HEAP || refused == 0,
                        "seed " + seed + ": etcd would have served " + refused + " more");
            }
            for (int i = 0; i < nodes.size(); i++) {
                awaitIdle(nodes.get(i), before.get(i));
            }
        }
    }

    /** Returns what waits for the group's end. */
    private static Executable start(Crowd crowd, String kind, double size, Duration delay) {
        CompletableFuture<Void> done = crowd.start(1, only -> {
            Poll.pause(delay);
            long begun = System.nanoTime();
            Group.run(crowd, kind, size);
            System.out.printf("  %s at %.0f%%: %.1f s%n", kind, 100 * size, (System.nanoTime() - begun) / 1e9);
        });
        return () -> assertDoesNotThrow(done::join, kind);
    }

    private static void awaitIdle(NodeProcess node, Footprint before) {
        for (String metric :
                List.of("trivet_http_unread_bytes 0.0", "trivet_watches 0.0", "trivet_http_requests_in_flight 1.0")) {
            Poll.until(metric, Clusters.PATIENCE, () -> metrics(node).contains(metric));
        }
        Poll.until(node.id() + " is back at " + before, Clusters.PATIENCE, () -> {
            Footprint now = Footprint.of(node);
            System.out.println("  " + node.id() + ": " + before + ", now " + now);
            return now.isBackAt(before);
        });
    }

    private static String metrics(NodeProcess node) {
        return Unchecked.get(() -> {
            try (InputStream text = node.http().resolve("/metrics").toURL().openStream()) {
                return new String(text.readAllBytes(), StandardCharsets.UTF_8);
            }
        });
    }
}
