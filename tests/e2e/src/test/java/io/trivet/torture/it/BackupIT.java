package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetNode;
import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.ReadOptions;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.history.History;
import io.trivet.torture.history.PastState;
import io.trivet.torture.workload.Burst;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups saved under load, each restored into a cluster of its own and compared with what the clients were told. */
@Tag("gate:backup")
class BackupIT {

    private static final int ROUNDS = Rounds.count(1);
    private static final int IN_FLIGHT = 32;
    private static final int MOST_BETWEEN = 400;
    private static final long MIN_BUMP = 1_000_000_000;
    private static final WorkloadSpec LOAD =
            new WorkloadSpec(8, 4, 400, Duration.ofSeconds(10), Duration.ofSeconds(10), Duration.ofMillis(1));

    private final Seed seed = Seed.announce("BackupIT");
    private final Random random = seed.stream(-1);
    private final History history = new History();

    @Test
    void when_savedUnderLoad_then_restoredClusterHoldsExactlyTheStateAtItsRevision() throws IOException {
        List<Path> files = saveUnderLoad();
        for (Path file : files) {
            JsonNode backup = Backups.verify(file);
            long revision = backup.path("revision").longValue();
            PastState expected = PastState.at(history, revision);
            if (expected.living() >= 0) {
                assertEquals(expected.living(), backup.path("keys").longValue(), "keys of the backup");
            }
            try (TrivetCluster cluster = InProcess.cluster(3).start()) {
                InProcess.destroy(cluster);
                cluster.nodes()
                        .forEach(
                                node -> Backups.restore(file, node.configFile()).checked());
                List<Endpoint> restored = InProcess.clients(cluster.start());
                long first = Restarts.revision(restored);
                assertTrue(first > revision + MIN_BUMP, "revision of the restored cluster: " + first);
                restored.forEach(node -> assertState(node, expected, first));
                assertGoesOn(restored, revision, first);
                assertSound(cluster);
            }
            System.out.println("  restored revision " + revision + " with " + backup.path("keys") + " keys");
        }
    }

    private List<Path> saveUnderLoad() {
        List<Path> files = new ArrayList<>();
        try (TrivetCluster cluster = InProcess.cluster(3)
                        .set("retention.revisions", 1000)
                        .set("retention.min_age", "0ms")
                        .start();
                Workload load = Workload.start(InProcess.clients(cluster), LOAD, history, seed, 0)) {
            for (int round = 0; round < ROUNDS; round++) {
                load.awaitAcknowledged(1 + random.nextInt(MOST_BETWEEN), Clusters.PATIENCE);
                Path file = Backups.file("backup-" + round);
                Backups.save(cluster.endpoints()[random.nextInt(cluster.nodes().size())], file);
                files.add(file);
            }
            load.awaitAcknowledged(1, Clusters.PATIENCE);
            load.stop();
        }
        return files;
    }

    /** Reads every key from the node's own store. */
    private void assertState(Endpoint node, PastState expected, long storeRevision) {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        List<String> keys =
                history.writes().stream().map(write -> write.key()).distinct().toList();
        ReadOptions local = ReadOptions.staleAtLeast(storeRevision);
        Burst.run(
                keys.size(),
                IN_FLIGHT,
                i -> node.client().getAsync(keys.get(i), local).whenComplete((reply, failure) -> {
                    if (reply == null || !expected.allows(keys.get(i), reply)) {
                        String text = reply instanceof Reply.Response answer ? " \"" + answer.text() + "\"" : "";
                        wrong.add(keys.get(i) + " through " + node.id() + " is " + reply + text + ", but "
                                + expected.describe(keys.get(i)));
                    }
                }));
        Verdict.assertNone("every key is as it was at the backup's revision", List.copyOf(wrong));
    }

    /** Revisions go on above the bump, and those of the old cluster are compacted. */
    private static void assertGoesOn(List<Endpoint> restored, long revision, long first) {
        Endpoint node = restored.get(0);
        assertEquals(
                410,
                node.client().get("hot/0", ReadOptions.atRevision(revision)).status());
        Reply write = node.client().put("after", "restore", WriteOptions.PLAIN);
        long etag = write instanceof Reply.Response answer ? answer.etag() : 0;
        assertEquals(first + 1, etag, () -> "revision of the first write, which was answered " + write);
    }

    /** A node that finds corruption stops, and one that has repaired itself keeps a record. */
    private static void assertSound(TrivetCluster cluster) {
        String endpoint = "--endpoint=" + cluster.endpoints()[0];
        Poll.until(
                "all pass a check",
                () -> Tool.of("bin/trivet", "check", endpoint).exitCode() == 0);
        for (TrivetNode node : cluster.nodes()) {
            assertTrue(node.isRunning() && Files.notExists(node.dataDirectory().resolve("raft/repairs.json")));
        }
    }
}
