package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Rounds;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One client overwrites its keys at full speed with more than there is space for. Neither it nor its neighbour is refused. */
@Tag("release:limits")
class OverwriteLoopIT {
    private static final int WRITERS = 8;
    private static final WriteOptions PATIENT = WriteOptions.PLAIN.within(Duration.ofSeconds(50));

    @Test
    void when_overwritesReachTheStoresLimit_then_nobodyIsRefused() {
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("overwrites", 1).with("limits.max_store", "64MiB"))) {
            overwrite(cluster, cluster.nodes().getFirst());
        }
    }

    @Test
    void when_overwritesFillAFollowersDisk_then_nobodyIsRefused() {
        assumeTrue(Own.DISK.missing().isEmpty(), () -> Own.DISK.missing().orElseThrow());
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("overwrites-disk", 3).steady().withOwn(Own.DISK))) {
            List<NodeProcess> followers = cluster.others(cluster.awaitLeader(Clusters.PATIENCE));
            followers.getFirst().disk().orElseThrow().leave(160);
            overwrite(cluster, followers.getLast());
        }
    }

    private static void overwrite(LocalCluster cluster, NodeProcess through) {
        for (int round = 0; round < Rounds.count(1); round++) {
            overwrite(through, 1_000_000, 88);
            overwrite(through, 100_000, 160);
            overwrite(through, 500, 12_000);
        }
        cluster.nodes().forEach(NodeProcess::requireAlive);
        assertEquals(0, logged(cluster, "has no space for more data"));
        assertTrue(logged(cluster, "retention is cut short") > 0);
    }

    private static long logged(LocalCluster cluster, String text) {
        return cluster.nodes().stream().mapToLong(node -> node.logged(text)).sum();
    }

    private static void overwrite(NodeProcess node, int valueBytes, int writes) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletableFuture<Void> loops = CompletableFuture.allOf(IntStream.range(0, WRITERS)
                    .mapToObj(writer -> CompletableFuture.runAsync(
                            () -> IntStream.range(0, writes / WRITERS)
                                    .forEach(i -> put(node, "busy/" + writer, incompressible(valueBytes))),
                            threads))
                    .toArray(CompletableFuture<?>[]::new));
            while (!loops.isDone()) {
                put(node, "neighbour", "v");
            }
            loops.join();
        }
    }

    private static void put(NodeProcess node, String key, String value) {
        Reply reply = node.client().put(key, value, PATIENT);
        assertTrue(reply.ok(), () -> key + ": " + reply);
    }

    private static String incompressible(int length) {
        byte[] bytes = new byte[length * 3 / 4];
        ThreadLocalRandom.current().nextBytes(bytes);
        return new String(Base64.getEncoder().encode(bytes), StandardCharsets.US_ASCII);
    }
}
