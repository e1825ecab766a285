package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetNode;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores that must not become one cluster: nodes from different backups, a node that was forgotten. */
@Tag("gate:backup")
class MixedRestoreIT {
    private final Path one = Backups.file("mixed-one");
    private final Path other = Backups.file("mixed-other");

    @AutoClose
    private final TrivetCluster cluster = InProcess.cluster(3);

    @Test
    void when_aNodeWasForgottenOrHasAnotherBackup_then_theyRefuseToStartUntilItIsRestored() throws IOException {
        List<Endpoint> nodes = InProcess.clients(cluster.start());
        Steps.put(nodes.get(0), "key", "one");
        Backups.save(cluster.endpoints()[0], one);
        Steps.put(nodes.get(0), "key", "other");
        Backups.save(cluster.endpoints()[0], other);
        InProcess.destroy(cluster);

        restore(one, "node1");
        restore(one, "node2");
        restore(other, "node3");
        assertRefused("restored from different backups");

        LocalCluster.deleteTree(cluster.node("node3").dataDirectory());
        assertRefused("empty");

        restore(one, "node3", "--move-aside");
        cluster.start();
        nodes.forEach(node -> assertEquals("one", Steps.get(node, "key")));
    }

    private void restore(Path backup, String id, String... options) {
        Backups.restore(backup, cluster.node(id).configFile(), options).checked();
    }

    /** Starts all nodes: at least one must say why it refuses, and none may serve. */
    private void assertRefused(String why) {
        String refusal =
                assertThrows(IllegalStateException.class, cluster::start).getMessage();
        assertTrue(refusal.contains(why), refusal);
        InProcess.clients(cluster).forEach(node -> assertFalse(node.client().ready(), node.id()));
        cluster.nodes().forEach(TrivetNode::stop);
    }
}
