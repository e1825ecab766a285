package io.trivet.torture.it;

import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.history.History;
import io.trivet.torture.workload.DataSet;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower that was away past the log receives a snapshot, and kill -9 comes in the middle, on either side. */
@Tag("gate:raft")
class InterruptedInstallIT {

    private static final int CYCLES = Rounds.count(1);
    private static final int FOLLOWER_KILLS = 2;
    private static final int IN_FLIGHT = 16;
    private static final long BEGUN_BYTES = 4 << 20;
    private static final DataSet DATA = new DataSet("data", 1000, 64 << 10);

    @Test
    void when_installIsInterruptedOnEitherSide_then_followerCatchesUpAndReplicasAreEqual() {
        Seed seed = Seed.announce("InterruptedInstallIT");
        History history = new History();
        ClusterSpec spec = ClusterSpec.of("interrupted-install", 3)
                .with("raft.snapshot_log_entries", "200")
                .with("raft.snapshot_interval", "1h");
        try (LocalCluster cluster = Clusters.start(spec)) {
            try (Workload load = Workload.start(cluster, WorkloadSpec.MIXED, history, seed, 0)) {
                for (int cycle = 0; cycle < CYCLES; cycle++) {
                    NodeProcess away = cluster.others(cluster.awaitLeader(Clusters.PATIENCE))
                            .get(0);
                    leaveBehind(cluster, away);
                    for (int i = 0; i < FOLLOWER_KILLS; i++) {
                        interruptInstall(cluster, away, () -> away);
                    }
                    interruptInstall(cluster, away, () -> cluster.awaitLeader(Clusters.PATIENCE));
                    load.awaitAcknowledged(100, Clusters.PATIENCE);
                    Clusters.revive(cluster);
                }
                load.stop();
            }
            assertReplicasEqual(cluster, history);
            for (NodeProcess node : cluster.nodes()) {
                Poll.until(
                        node + " keeps nothing of what was interrupted",
                        () -> SnapshotFiles.leftovers(node).isEmpty());
            }
        }
    }

    /**
     * Kills a follower and waits until the others have cut their logs past what it has. The data is written anew meanwhile,
     * or the follower might have most files of the snapshot.
     */
    private static void leaveBehind(LocalCluster cluster, NodeProcess follower) {
        follower.kill9();
        List<NodeProcess> others = cluster.others(follower);
        others.stream().filter(node -> !node.alive()).forEach(NodeProcess::start);
        Poll.until("the data is written", () -> putData(others));
        SnapshotFiles.awaitMore(others, 2);
    }

    private static boolean putData(List<NodeProcess> nodes) {
        try {
            DATA.put(nodes, 0, IN_FLIGHT);
            return true;
        } catch (IllegalStateException e) {
            return false; // a node is starting, or the leader changes
        }
    }

    /** Interrupts an install; after each kill that came too late, the follower has to be left behind again. */
    private static void interruptInstall(LocalCluster cluster, NodeProcess follower, Supplier<NodeProcess> victim) {
        while (!killInTime(follower, victim.get())) {
            System.out.println("  the kill came too late: the snapshot was there already");
            leaveBehind(cluster, follower);
        }
    }

    /** Starts the follower and kills the victim while the snapshot is on its way. Returns whether it still was. */
    private static boolean killInTime(NodeProcess follower, NodeProcess victim) {
        long had = SnapshotFiles.newest(follower);
        Instant start = Instant.now();
        follower.start();
        Poll.until(
                follower + " receives a snapshot",
                () -> SnapshotFiles.unfinishedBytes(follower, start) > BEGUN_BYTES
                        || SnapshotFiles.newest(follower) > had);
        victim.kill9();
        long received = SnapshotFiles.unfinishedBytes(follower, start);
        System.out.println("  killed " + victim + " when " + follower + " had " + (received >> 20) + " MiB");
        return SnapshotFiles.newest(follower) == had;
    }

    private static void assertReplicasEqual(LocalCluster cluster, History history) {
        long revision = Restarts.revision(cluster);
        for (NodeProcess node : cluster.nodes()) {
            Verdict.assertNone("every replica has the data", DATA.differences(node, 0, revision, IN_FLIGHT));
        }
        Restarts.readAllLocally(cluster, history, revision);
        Verdict.assertCorrect(history);
    }
}
