package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import java.util.List;
import java.util.Map;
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
                        found instanceof Reply.Answered answer && answer.text().equals("v" + WRITES), found::toString);
            }

            for (NodeProcess observer : observers) {
                Poll.until(
                        observer + " votes",
                        Clusters.PATIENCE,
                        () -> voter.client().promote(observer.id()).ok());
            }
            voter.pause();
            Poll.until(
                    "the others serve",
                    Clusters.PATIENCE,
                    () -> observers
                            .get(0)
                            .client()
                            .put("k", "without it", WriteOptions.PLAIN)
                            .ok());
            voter.resume();
        }
    }

    /** As {@code etcdctl endpoint status} shows it. */
    private static boolean isLearner(NodeProcess node) {
        assertTrue(node.client().get("k") instanceof Reply.Answered);
        List<String> status = List.of(
                "curl",
                "-sSf",
                "-d",
                "{}",
                node.http().resolve("/v3/maintenance/status").toString());
        return Tool.run(Clusters.PATIENCE, Map.of(), status).checked().output().contains("\"isLearner\":true");
    }
}
