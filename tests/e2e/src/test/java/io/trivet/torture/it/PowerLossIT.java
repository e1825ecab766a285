package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.disk.DurableData;
import io.trivet.torture.history.History;
import io.trivet.torture.workload.DataSet;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes lose power, and nothing that they have acknowledged or need for their start. */
class PowerLossIT {

    private static final int ROUNDS = Rounds.count(1);
    private static final int WRITES = 500;
    private static final int CLIENTS = 8;
    private static final int IN_FLIGHT = 16;

    /** Enough that a node is busy for a while when it loads a snapshot with it. */
    private static final DataSet DATA = new DataSet("data", 300, 64 << 10);

    private final History history = new History();

    @BeforeEach
    void permits() {
        assumeTrue(DurableData.missing().isEmpty(), () -> DurableData.missing().orElseThrow());
    }

    @Test
    @Tag("gate:raft")
    void when_allNodesLosePower_then_whatWasAcknowledgedIsThere() {
        Seed seed = Seed.announce("PowerLossIT");
        WorkloadSpec spec = WorkloadSpec.MIXED.withClients(CLIENTS);
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("power-loss", 3).withPreload(new DurableData()))) {
            for (int round = 0; round < ROUNDS; round++) {
                try (Workload load = Workload.start(cluster, spec, history, seed, round * CLIENTS)) {
                    load.awaitAcknowledged(WRITES, Clusters.PATIENCE);
                    cluster.killAll();
                    cluster.nodes().forEach(node -> DurableData.losePower(node.dataDir()));
                    load.stop();
                    Clusters.revive(cluster);
                    load.readAll(Clusters.PATIENCE);
                }
            }
        }
        Verdict.assertCorrect(history);
    }

    /** A kill can come between JRaft's rename of a vote or a snapshot and its sync. After the start the node relies on both. */
    @Test
    @Tag("gate:raft")
    void when_aNodeStarts_then_whatItFindsOfVotesAndSnapshotsOutlastsAPowerLoss() throws IOException {
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("power-loss-start", 3).withPreload(new DurableData()))) {
            NodeProcess follower =
                    cluster.others(cluster.awaitLeader(Clusters.PATIENCE)).get(0);
            follower.kill9();
            Path raft = follower.dataDir().resolve("raft");
            List<Path> renamed = List.of(
                    Files.createFile(raft.resolve("meta/renamed")), Files.createFile(raft.resolve("snapshot/renamed")));

            Clusters.revive(cluster);
            follower.kill9();
            DurableData.losePower(follower.dataDir());

            assertEquals(renamed, renamed.stream().filter(Files::exists).toList());
        }
    }

    /** JRaft has deleted the previous snapshot by then. */
    @Test
    @Tag("gate:raft")
    void when_aFollowerLosesPowerBeforeItHasLoadedAReceivedSnapshot_then_itStartsWithThatSnapshot() {
        ClusterSpec spec = ClusterSpec.of("power-loss-install", 3)
                .steady()
                .with("raft.snapshot_log_entries", "20")
                .withPreload(new DurableData());
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess follower =
                    cluster.others(cluster.awaitLeader(Clusters.PATIENCE)).get(0);
            List<NodeProcess> others = cluster.others(follower);
            follower.kill9();
            DATA.put(others, 0, IN_FLIGHT);
            SnapshotFiles.awaitMore(others, 2, () -> others.get(0).client().put("k", "v", WriteOptions.PLAIN));
            long had = SnapshotFiles.newest(follower);

            follower.start();
            Poll.until(follower + " has received a snapshot", () -> SnapshotFiles.newest(follower) > had);
            follower.kill9();
            DurableData.losePower(follower.dataDir());
            follower.start();

            Poll.until(
                    follower + " serves or ends",
                    () -> !follower.alive() || follower.client().ready());
            assertTrue(follower.alive(), follower::logTail);
            Verdict.assertNone("it has the data", DATA.differences(follower, 0, Restarts.revision(cluster), IN_FLIGHT));
        }
    }
}
