package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.archive.Archive;
import io.trivet.torture.archive.Backup;
import io.trivet.torture.archive.Samples;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node before 0.7.0 does not store the cluster's time of a compaction with a token. Each one here is upgraded right after such an entry. */
@Tag("release:upgrades")
@Tag("once")
class CompactedUpgradeIT {
    @Test
    void when_nodesAreUpgradedAfterACompaction_then_noReplicaDiffers() {
        try (LocalCluster cluster =
                Clusters.layOut(ClusterSpec.of("compacted-upgrade", 3).steady().withTokens())) {
            List<NodeProcess> nodes = start(cluster, Release.V0_6);

            for (NodeProcess node : nodes) {
                compactInNewTerm(nodes.get(2), nodes.get(1), node);
                node.install(ProjectRoot.find());
                Steps.restart(node);
                Steps.assertSound(nodes);
            }

            assertTrue(
                    nodes.stream().anyMatch(node -> Steps.hasLogged(node, "restored the cluster's time")),
                    "no node had lost the time, so the test has proved nothing");
            nodes.forEach(node -> assertFalse(Steps.hasLogged(node, "replica differs"), node::logTail));
        }
    }

    /** With 0.5.0: a leader of 0.6.0 appends a check after a restart, and that entry stores the time. */
    @Test
    void when_theBackupOfAnOldNodeLacksTheTime_then_theTortureDoesNotSampleIt(@TempDir Path directory)
            throws IOException {
        try (LocalCluster cluster =
                Clusters.layOut(ClusterSpec.of("compacted-samples", 3).steady().withTokens())) {
            List<NodeProcess> nodes = start(cluster, Release.V0_5);
            NodeProcess upgraded = nodes.get(0);
            compactInNewTerm(nodes.get(2), nodes.get(1), upgraded);
            upgraded.install(ProjectRoot.find());
            Steps.restart(upgraded);

            Archive archive = new Archive(directory, Map.of());
            Samples samples = new Samples(archive.file("samples"));
            Backup right = Poll.untilPresent("a sample", Clusters.PATIENCE, () -> samples.take(upgraded));
            NodeProcess old = nodes.get(1);
            byte[] bytes = Steps.done("a backup", () -> old.client().call("GET", "/v1/snapshot"))
                    .body();
            Backup lacking = Backup.of(Files.write(archive.file("old.trivet"), bytes));
            assertEquals(right.index(), lacking.index());
            assertNotEquals(archive.content(right.file()), archive.content(lacking.file()));
            assertEquals(Optional.empty(), samples.take(old));
        }
    }

    private static List<NodeProcess> start(LocalCluster cluster, Release release) {
        ProjectRoot old = release.build();
        cluster.nodes().forEach(node -> node.install(old));
        Clusters.revive(cluster);
        cluster.awaitRaisedLevel(Clusters.PATIENCE);
        return cluster.nodes();
    }

    /** The first time of a term renews all leases, so a replica that loses it differs for the whole term. */
    private static void compactInNewTerm(NodeProcess leader, NodeProcess other, NodeProcess awaited) {
        Steps.put(leader, "key", "1");
        Steps.put(leader, "key", "2");
        long revision = Steps.done("a get", () -> leader.client().get("key")).etag();
        Steps.lead(other);
        Steps.lead(leader);
        Steps.done("a compaction", () -> leader.client().post("/v3/kv/compaction", Map.of("revision", revision)));
        Steps.get(awaited, "key"); // linearizable, so the node has applied the compaction
    }
}
