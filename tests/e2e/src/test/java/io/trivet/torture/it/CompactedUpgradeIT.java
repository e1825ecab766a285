package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node of 0.6.0 does not store the cluster's time of a compaction with a token. Each one here is upgraded right after such an entry. */
@Tag("release:upgrades")
class CompactedUpgradeIT {
    @Test
    void when_nodesAreUpgradedAfterACompaction_then_noReplicaDiffers() {
        ProjectRoot old = Release.V0_6.build();
        ClusterSpec spec = ClusterSpec.of("compacted-upgrade", 3).steady().withTokens();
        try (LocalCluster cluster = LocalCluster.layOut(Path.of("target", "it"), spec)) {
            List<NodeProcess> nodes = cluster.nodes();
            nodes.forEach(node -> node.install(old));
            Clusters.revive(cluster);
            cluster.awaitRaisedLevel(Clusters.PATIENCE);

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
