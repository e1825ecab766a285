package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** etcd's DeleteRange on real nodes, for a range whose keys alone would not fit into their heap. */
@Tag("release:etcd")
class LargeDeletionIT {
    private static final int RECORDS = 150_000;
    private static final String PADDING = "k".repeat(1_000);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> RANGE = Map.of("key", base64("old/"), "range_end", base64("old0"));

    /** RocksDB writes a few table files for each flush, and the deletion needs some dozen flushes. */
    private static final int FILES_BEFORE_THE_KILL = 20;

    @Test
    void when_allNodesAreKilledInTheMiddle_then_eachHasDeletedAllAtOneRevision() throws IOException {
        ClusterSpec spec = ClusterSpec.of("large-deletion", 3).steady().withJavaOptions("-Xmx128m");
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            fill(leader.client());
            long before = Restarts.revision(cluster);
            long lastFile = lastFile(leader);

            CompletableFuture<Reply> deletion =
                    CompletableFuture.supplyAsync(() -> leader.client().post("/v3/kv/deleterange", RANGE));
            Poll.until("a part of the deletion is on disk", () -> {
                JsonNode seen = count(leader);
                assertEquals(before, seen.at("/header/revision").asLong(), "the deletion has ended too early");
                assertEquals(RECORDS, seen.path("count").asLong());
                return lastFile(leader) > lastFile + FILES_BEFORE_THE_KILL;
            });
            cluster.killAll();
            deletion.join();
            Clusters.revive(cluster);

            assertEquals(before + 1, Restarts.revision(cluster));
            for (NodeProcess node : cluster.nodes()) {
                Poll.until(() -> count(node).at("/header/revision").asLong() == before + 1);
                assertEquals(0, count(node).path("count").asLong());
            }
        }
    }

    private static void fill(KvClient client) {
        for (int from = 0; from < RECORDS; from += 1_000) {
            List<Map<String, String>> puts = IntStream.range(from, from + 1_000)
                    .mapToObj(i -> Map.of("op", "put", "key", "old/" + i + PADDING, "value", "v"))
                    .toList();
            Reply reply = client.transactAsync(Map.of("then", puts), "fill" + from, TIMEOUT)
                    .join();
            assertTrue(reply.ok(), reply::toString);
        }
    }

    /** Counts the range in a node's own store. */
    private static JsonNode count(NodeProcess node) {
        Map<String, Object> range = Map.of(
                "key", RANGE.get("key"), "range_end", RANGE.get("range_end"), "count_only", true, "serializable", true);
        Reply reply = node.client().post("/v3/kv/range", range);
        assertTrue(reply.ok(), reply::toString);
        return ((Reply.Response) reply).json();
    }

    /** The highest number of a table file in a node's store. */
    private static long lastFile(NodeProcess node) throws IOException {
        try (Stream<Path> files = Files.list(node.dataDir().resolve("store"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".sst"))
                    .mapToLong(name -> Long.parseLong(name.replace(".sst", "")))
                    .max()
                    .orElse(0);
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
