package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.HostNames;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import java.util.List;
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

    /** The two names that the old node resolves are exchanged, and later all names lead to it. */
    @Test
    @Tag("release:raft")
    void when_aNodeOfAnEarlierReleaseIsAmongThem_then_itRecoversToo() {
        ClusterSpec spec =
                ClusterSpec.of("wrong-names-mixed", 3).withOwn(Own.NAME).withTls();
        try (LocalCluster cluster = Clusters.layOut(spec)) {
            HostNames names = cluster.names().orElseThrow();
            NodeProcess old = cluster.nodes().get(0);
            NodeProcess next = cluster.nodes().get(1);
            old.install(Release.V0_7.build());
            Clusters.revive(cluster);
            Steps.put(old, "k", "v");
            cluster.killAll();
            names.point(List.of(0, 2, 1)::get);
            cluster.startAll();
            next.await("is taken for another", Clusters.PATIENCE, () -> next.logged("connection of " + old.raft()) > 0);

            names.correct();
            Steps.lead(next);
            cluster.nodes().forEach(node -> assertEquals("v", Steps.get(node, "k")));

            next.kill9();
            names.point(node -> 0);
            next.start();
            next.await("recognizes the old node", Clusters.PATIENCE, () -> next.logged("leads to node1") > 0);
            names.correct();
            Poll.until(next + " reaches all", () -> unreachable(next) == 0);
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
