package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import io.trivet.torture.Availability;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.history.History;
import io.trivet.torture.workload.Seed;
import io.trivet.torture.workload.Workload;
import io.trivet.torture.workload.WorkloadSpec;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes of the last release that are replaced by today's, one at a time, while clients read and write. */
@Order(1) // takes long: begun last, it would run alone in the end
class RollingUpgradeIT {
    private static final int TODAYS_LEVEL = Level.NEWEST;
    private static final int BETWEEN_STEPS = 150;

    /** Far longer than an election takes, also on a machine that stands still for some seconds. */
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(30);

    private final ProjectRoot today = ProjectRoot.find();
    private final History history = new History();
    private ProjectRoot old = today;

    @Test
    @Tag("gate:upgrades")
    void when_nodesOfTheLastReleaseAreUpgraded_then_nothingIsLost() {
        old = Release.LAST.build();
        ClusterSpec spec = ClusterSpec.of("upgrade", 3).with("raft.snapshot_log_entries", "200");
        Seed seed = Seed.announce("RollingUpgradeIT");
        try (LocalCluster cluster = Clusters.layOut(spec)) {
            cluster.nodes().forEach(node -> node.install(old));
            Clusters.revive(cluster);
            try (Workload load = Workload.start(cluster, WorkloadSpec.MIXED, history, seed, 0)) {
                load.awaitAcknowledged(BETWEEN_STEPS, Clusters.PATIENCE);
                NodeProcess first = cluster.awaitLeader(Clusters.PATIENCE);
                NodeProcess second = cluster.others(first).get(0);
                NodeProcess last = cluster.others(first).get(1);
                restart(cluster, load, first, today);
                restart(cluster, load, second, today);
                makeLeader(cluster, first);
                restart(
                        cluster, load, second,
                        old); // there is a way back while one is old; a new leader sends the snapshot
                makeLeader(cluster, last);
                restart(cluster, load, second, today);
                restart(cluster, load, last, today);
                Poll.until("every node has today's level", () -> haveTodaysLevel(cluster.nodes()));
                load.awaitAcknowledged(BETWEEN_STEPS, Clusters.PATIENCE);
                load.stop();
            }
            if (Level.FLOOR < TODAYS_LEVEL) {
                assertNoWayBack(cluster.nodes().get(0));
            }
            Clusters.revive(cluster);
            Verdict.assertNothingLostOrRepeated(cluster, history);
            Steps.assertSound(cluster.nodes());
        }
    }

    private static void makeLeader(LocalCluster cluster, NodeProcess node) {
        Poll.until(node + " leads", () -> {
            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            if (!leader.equals(node)) {
                leader.client().transferLeader(node.id());
            }
            return leader.equals(node);
        });
    }

    private void restart(LocalCluster cluster, Workload load, NodeProcess node, ProjectRoot release) {
        boolean leads = cluster.awaitLeader(Clusters.PATIENCE).equals(node);
        long start = System.nanoTime();
        Restarts.terminate(List.of(node));
        load.awaitAcknowledged(BETWEEN_STEPS, Clusters.PATIENCE);
        if (release.equals(old)) {
            SnapshotFiles.awaitMore(cluster.others(node), 3); // the log is cut behind what the node has
        }
        long loaded = node.logged("loaded the snapshot");
        node.install(release);
        Clusters.revive(cluster);
        if (release.equals(old)) { // it is ready a moment before it says what it has loaded
            Poll.until(node + " has loaded a snapshot", () -> node.logged("loaded the snapshot") > loaded);
        }
        load.awaitAcknowledged(BETWEEN_STEPS, Clusters.PATIENCE);
        long end = System.nanoTime();
        Duration silence = new Availability(history.operations()).longestSilence(start, end, end);
        System.out.printf(
                Locale.ROOT,
                "  %s, %s, is %s now; the longest pause was %d ms%n",
                node,
                leads ? "the leader" : "a follower",
                release.equals(old) ? "old" : "new",
                silence.toMillis());
        assertTrue(silence.compareTo(LONGEST_SILENCE) < 0, () -> "no client was answered for " + silence);
    }

    private static boolean haveTodaysLevel(List<NodeProcess> nodes) {
        return nodes.stream()
                .allMatch(node -> node.client().cluster().stream().anyMatch(view -> view.level() == TODAYS_LEVEL));
    }

    private void assertNoWayBack(NodeProcess node) {
        Restarts.terminate(List.of(node));
        node.install(old);
        node.start();
        assertTrue(
                node.awaitExit(Clusters.PATIENCE).isPresent(), () -> node + " runs; its log ends:\n" + node.logTail());
        String refusal = "this build reads up to " + (Level.FLOOR + 1) + ": upgrade this node";
        assertTrue(node.logTail().contains(refusal), node::logTail);
        node.install(ProjectRoot.find());
    }
}
