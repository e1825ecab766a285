package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Observers that were killed have all data again without a further write, and elect a leader once they vote. */
@Tag("release:raft")
class ObserverIT {

    private static final int WRITES = 50;

    @Test
    void when_observersAreKilledAndThenPromoted_then_theyCatchUpAndReplaceALeaderThatHangs() {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("observers", 3))) {
            NodeProcess voter = cluster.nodes().get(0);
            List<NodeProcess> observers = cluster.others(voter);
            cluster.demoteLast(observers.size(), Clusters.PATIENCE);
            for (int i = 1; i <= WRITES; i++) {
                assertTrue(voter.client().put("k", "v" + i, WriteOptions.PLAIN).ok());
            }
            assertTrue(isLearner(observers.get(0)) && !isLearner(voter));
            observers.forEach(NodeProcess::kill9);
            Clusters.revive(cluster);
            for (NodeProcess observer : observers) {
                Reply found = observer.client().get("k");
                assertTrue(
                        found instanceof Reply.Response answer && answer.text().equals("v" + WRITES), found::toString);
            }

            for (NodeProcess observer : observers) {
                Steps.done(observer + " votes", () -> voter.client().promote(observer.id()));
            }
            voter.pause();
            Steps.put(observers.get(0), "k", "without it");
            voter.resume();
        }
    }

    /** As {@code etcdctl endpoint status} shows it. */
    private static boolean isLearner(NodeProcess node) {
        assertTrue(node.client().get("k") instanceof Reply.Response);
        return Tool.of("curl", "-sSf", "-d", "{}", node.http() + "/v3/maintenance/status")
                .checked()
                .output()
                .contains("\"isLearner\":true");
    }
}
