package io.trivet.torture.it;

import static io.trivet.torture.cluster.Operator.trivet;
import static io.trivet.torture.it.Steps.get;
import static io.trivet.torture.it.Steps.hasLogged;
import static io.trivet.torture.it.Steps.lead;
import static io.trivet.torture.it.Steps.put;
import static io.trivet.torture.it.Steps.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader's disk hangs or is slow, while its followers hear it. The seconds that are printed are no part of the tests. */
@Tag("gate:raft")
class SickLeaderIT {

    private static final WriteOptions BRIEF = WriteOptions.PLAIN.within(Duration.ofMillis(300));

    private static LocalCluster start(String name) {
        assumeTrue(Own.SYNCS.missing().isEmpty(), () -> Own.SYNCS.missing().orElseThrow());
        return Clusters.start(ClusterSpec.of(name, 3).withOwn(Own.SYNCS));
    }

    private static void awaitOtherLeader(NodeProcess sick, NodeProcess other, String key) {
        long begun = System.nanoTime();
        Poll.until(
                "another node leads and acknowledges a write",
                () -> other.client().put(key, "new", BRIEF).ok()
                        && other.client().cluster().stream()
                                .anyMatch(view ->
                                        view.leader() != null && !view.leader().equals(sick.id())));
        System.out.println("  the others serve after " + (System.nanoTime() - begun) / 1_000_000 + " ms");
    }

    @Test
    void when_aReadOfTheLeadersStoreHangs_then_anotherLeads() {
        try (LocalCluster cluster = start("sick-reads")) {
            NodeProcess sick = cluster.nodes().get(0);
            put(sick, "cold", "old");
            assertEquals("old", get(sick, "cold"));
            restart(sick);
            lead(sick);
            assertEquals(0, trivet(sick, "check").exitCode()); // follows each start, and must leave the record cold

            sick.hangingDisk().orElseThrow().on("reads");

            awaitOtherLeader(sick, cluster.nodes().get(1), "cold");
            sick.hangingDisk().orElseThrow().off();
            assertEquals("new", get(sick, "cold"));
        }
    }

    @Test
    void when_standardErrorHangsWithTheDisk_then_anotherLeads_andTheNodeSaysWhy() {
        try (LocalCluster cluster = start("sick-errors")) {
            NodeProcess sick = cluster.nodes().get(0);
            NodeProcess other = cluster.nodes().get(1);
            lead(sick);

            sick.hangingDisk().orElseThrow().on("errors");

            awaitOtherLeader(sick, other, "k");
            Poll.until(
                    sick + " says why it is not ready",
                    () -> sick.client().call("GET", "/readyz") instanceof Reply.Response answer
                            && answer.text().contains("its disk hangs"));
            Poll.until(
                    "the status has it", () -> trivet(other, "status").output().contains(sick + ": its disk hangs"));

            sick.hangingDisk().orElseThrow().off();
            assertEquals("new", get(sick, "k"));
            Poll.until("the log has it", () -> hasLogged(sick, "this node cannot serve: its disk hangs"));
        }
    }

    /** Nothing is written, and no other node can lead. A restart would not help. */
    @Test
    void when_theDiskOfAnIdleSingleNodeHangs_then_itIsAliveButNotReady() {
        assumeTrue(Own.SYNCS.missing().isEmpty(), () -> Own.SYNCS.missing().orElseThrow());
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("sick-single", 1).withOwn(Own.SYNCS))) {
            NodeProcess sick = cluster.nodes().get(0);
            put(sick, "k", "v");

            sick.hangingDisk().orElseThrow().on();

            Poll.until(sick + " is not ready", () -> says(sick, "/readyz", "its disk hangs"));
            assertTrue(says(sick, "/livez", "alive"));
            assertTrue(says(sick, "/health?serializable=true", "true"));

            sick.hangingDisk().orElseThrow().off();
            Poll.until(sick + " is ready", () -> says(sick, "/readyz?verbose", "linearizable_read ok"));
        }
    }

    private static boolean says(NodeProcess node, String probe, String text) {
        return node.client().call("GET", probe) instanceof Reply.Response answer
                && answer.text().contains(text);
    }

    /** The followers' disks are in memory, so that they are ten times as fast on any machine. */
    @Test
    void when_allDisksAreSlow_then_theLeaderStays_untilOnlyItsOwnIs() {
        assumeTrue(Own.SYNCS.missing().isEmpty(), () -> Own.SYNCS.missing().orElseThrow());
        ClusterSpec spec =
                ClusterSpec.of("sick-slow", 3).steady().withOwn(Own.SYNCS).withOwn(Own.DISK);
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess sick = cluster.awaitLeader(Clusters.PATIENCE);
            NodeProcess other = cluster.others(sick).get(0);
            cluster.nodes().forEach(node -> node.hangingDisk().orElseThrow().on("slow"));

            IntStream.range(0, 20).forEach(i -> put(other, "k", "v" + i));
            assertEquals(sick, cluster.awaitLeader(Clusters.PATIENCE));

            cluster.others(sick)
                    .forEach(node -> node.hangingDisk().orElseThrow().off());
            awaitOtherLeader(sick, other, "k");
        }
    }
}
