package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.history.History;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Three nodes that restart from their log alone. The tests share one history, which is the cluster's. */
@TestMethodOrder(MethodOrderer.MethodName.class)
@Tag("gate:raft")
class RestartIT {

    private static final int WRITES = 600;
    private static final int BETWEEN_STEPS = 150;
    private static final int KEYS = 200;
    private static History history;

    @AutoClose
    private static LocalCluster cluster;

    @BeforeAll
    static void start() {
        history = new History(); // not that of the first run, if the class is repeated
        cluster = Clusters.start(ClusterSpec.of("restart", 3));
    }

    @Test
    void when_allAreTerminated_then_everythingIsThereAtTheSameRevision() {
        Restarts.write(cluster.nodes(), history, "terminated", WRITES, KEYS);
        long before = Restarts.revision(cluster);
        Restarts.terminate(cluster.nodes());
        assertSameAfterRestart(before);
    }

    @Test
    void when_allAreKilled_then_everythingIsThereAtTheSameRevision() {
        Restarts.write(cluster.nodes(), history, "killed", WRITES, KEYS);
        long before = Restarts.revision(cluster);
        cluster.killAll();
        assertSameAfterRestart(before);
    }

    @Test
    void when_nodesAreTerminatedInTurnUnderLoad_then_nothingIsLost() {
        Seed seed = Seed.announce("RestartIT");
        try (Workload load = Workload.start(cluster, WorkloadSpec.MIXED, history, seed, 0)) {
            for (NodeProcess node : cluster.nodes()) {
                load.awaitAcknowledged(BETWEEN_STEPS, Clusters.PATIENCE);
                Restarts.terminate(List.of(node));
                load.awaitAcknowledged(BETWEEN_STEPS, Clusters.PATIENCE);
                Clusters.revive(cluster);
            }
            load.stop();
        }
        Verdict.assertNothingLostOrRepeated(cluster, history);
    }

    private static void assertSameAfterRestart(long before) {
        Clusters.revive(cluster);
        assertEquals(before, Restarts.revision(cluster), "revision of the store after the restart");
        Verdict.assertNothingLostOrRepeated(cluster, history);
    }
}
