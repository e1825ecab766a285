package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.history.History;
import io.trivet.torture.workload.PastReads;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Three nodes that take snapshots often. The tests share one history, which is the cluster's. */
@TestMethodOrder(MethodOrderer.MethodName.class)
@Tag("gate:raft")
class SnapshotIT {

    private static final int BATCH = 1500;
    private static final int KEYS = 300;
    private static final int KILLS = Rounds.count(2);
    private static final int LONGEST_LIFE_MILLIS = 1500;
    private static final int PAST_READS = 3000;
    private static final String LOADED = "loaded the snapshot";
    private static History history;

    @AutoClose
    private static LocalCluster cluster;

    private static int batches;

    @BeforeAll
    static void start() {
        history = new History(); // not that of the first run, if the class is repeated
        cluster = Clusters.start(ClusterSpec.of("snapshot", 3)
                .with("raft.snapshot_log_entries", "1000")
                .with("raft.snapshot_interval", "1s")
                .with("retention.revisions", "10000000"));
    }

    @Test
    void when_allAreTerminatedAfterSnapshots_then_everythingIsThereAtTheSameRevision() {
        writeUntilSnapshot(cluster.nodes().get(0), 0);
        long before = Restarts.revision(cluster);
        Restarts.terminate(cluster.nodes());
        Clusters.revive(cluster);
        assertEquals(before, Restarts.revision(cluster), "revision of the store after the restart");
        Verdict.assertNothingLostOrRepeated(cluster, history);
    }

    @Test
    void when_followerWasAwayPastTheCutLog_then_itCatchesUpBySnapshot() {
        NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
        NodeProcess away = cluster.others(leader).get(0);
        away.kill9();
        long loaded = away.logged(LOADED);
        for (NodeProcess node : cluster.others(away)) { // either may lead when the third is back
            for (int snapshots = 0; snapshots < 3; snapshots++) {
                writeUntilSnapshot(node, SnapshotFiles.newest(node));
            }
        }
        away.start();
        cluster.awaitReady(Clusters.PATIENCE);
        // The node may be ready a moment before it says what it has loaded.
        Poll.until(away + " has loaded a snapshot", () -> away.logged(LOADED) > loaded);
        Verdict.assertNothingLostOrRepeated(cluster, history);
    }

    @Test
    void when_nodesAreKilledAtRandomMoments_then_nothingIsLostOrRepeated() {
        Seed seed = Seed.announce("SnapshotIT");
        Random random = seed.stream(-1);
        try (Workload load = Workload.start(cluster, WorkloadSpec.MIXED, history, seed, 0)) {
            for (int i = 1; i <= KILLS; i++) {
                load.awaitAcknowledged(100, Clusters.PATIENCE);
                Poll.pause(Duration.ofMillis(random.nextInt(LONGEST_LIFE_MILLIS)));
                if (i % 2 == 0) {
                    cluster.killAll();
                } else {
                    cluster.nodes().get(random.nextInt(cluster.nodes().size())).kill9();
                }
                Clusters.revive(cluster);
            }
            load.stop();
        }
        Verdict.assertNothingLostOrRepeated(cluster, history);
        Verdict.assertNone(
                "every acknowledged write can be read at its revision",
                PastReads.check(history, cluster.nodes(), seed.stream(-2), PAST_READS));
    }

    /** Writes batches until the newest snapshot of the node is newer than the given one. */
    private static void writeUntilSnapshot(NodeProcess node, long older) {
        Poll.until("a snapshot of " + node + " after index " + older, () -> {
            batches++;
            Restarts.write(List.of(node), history, "batch" + batches, BATCH, KEYS);
            return SnapshotFiles.newest(node) > older;
        });
    }
}
