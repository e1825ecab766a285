package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.HostNames;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes start while their names lead to each other, and the names are corrected later. */
class WrongNamesIT {
    @Test
    @Tag("gate:raft")
    void when_nodesRestartWithEachOthersAddresses_then_theyServeOnceTheNamesAreRight() {
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("wrong-names", 3).withOwn(Own.NAME))) {
            HostNames names = cluster.names().orElseThrow();
            Steps.put(cluster.nodes().get(0), "k", "v");
            cluster.killAll();
            names.rotate(1);
            cluster.startAll();
            for (NodeProcess node : cluster.nodes()) {
                assertEquals(2, unreachable(node), node::logTail);
            }

            names.correct();

            for (NodeProcess node : cluster.nodes()) {
                assertEquals("v", Steps.get(node, "k"));
                Poll.until(node + " reaches all", () -> unreachable(node) == 0);
            }
        }
    }

    private static long unreachable(NodeProcess asked) {
        asked.await(
                "tells its status",
                Clusters.PATIENCE,
                () -> asked.client().cluster().isPresent());
        Reply.Response status = (Reply.Response) asked.client().call("GET", "/v1/cluster");
        return status.json().findValuesAsText("role").stream()
                .filter("unreachable"::equals)
                .count();
    }
}
