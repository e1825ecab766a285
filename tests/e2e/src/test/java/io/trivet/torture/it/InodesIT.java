package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Disk;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Another program takes the inodes of a node's disk, which has free bytes all the while. */
@Tag("release:limits")
class InodesIT {

    @Test
    void when_inodesRunShort_then_writesGet507UntilThereAreMore() {
        assumeTrue(Own.DISK.missing().isEmpty(), () -> Own.DISK.missing().orElseThrow());
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("inodes", 1).withOwn(Own.DISK))) {
            NodeProcess node = cluster.nodes().get(0);
            Disk disk = node.disk().orElseThrow();
            assertTrue(put(node).ok());

            disk.takeInodes();
            Poll.until("writes get 507", () -> put(node).status() == 507);
            Reply refused = put(node);
            assertTrue(refused instanceof Reply.Response answer && answer.text().contains("inodes"), refused::toString);
            assertTrue(node.client().delete("k", WriteOptions.PLAIN).ok());

            disk.freeInodes();
            Poll.until("writes succeed", () -> put(node).ok());
        }
    }

    private static Reply put(NodeProcess node) {
        assertTrue(node.alive(), node::logTail);
        return node.client().put("k", "v", WriteOptions.PLAIN);
    }
}
