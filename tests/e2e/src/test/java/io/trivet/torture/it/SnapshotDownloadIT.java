package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Disk;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.workload.DataSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower that was away past the log downloads what it lacks of the leader's snapshot, if that fits on its disk. */
@Tag("gate:raft")
class SnapshotDownloadIT {

    private static final int IN_FLIGHT = 4;
    private static final int MIN_FREE_MIB = 20;
    private static final int REMOVED = 7;
    private static final DataSet DATA = new DataSet("data", 50, 512 << 10);
    private static final String NO_SPACE = "the leader's snapshot needs";

    @Test
    void when_theSnapshotDoesNotFit_then_theFollowerWaitsForSpace_andTheOthersWrite() throws IOException {
        assumeTrue(Own.DISK.missing().isEmpty(), () -> Own.DISK.missing().orElseThrow());
        try (LocalCluster cluster =
                Clusters.start(spec("download-without-space").withOwn(Own.DISK))) {
            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            NodeProcess follower = cluster.others(leader).get(0);
            Disk disk = follower.disk().orElseThrow();
            follower.kill9();
            DATA.put(List.of(leader), 0, IN_FLIGHT);
            cutLogs(cluster.others(follower));

            disk.leave(MIN_FREE_MIB);
            follower.start();
            awaitNoSpace(follower);
            assertTrue(follower.dataDir().toFile().getUsableSpace() > (MIN_FREE_MIB - 2) << 20, "nothing has arrived");
            assertEquals(1, follower.logged(NO_SPACE), follower::logTail);
            String readiness = ((Reply.Response) follower.client().call("GET", "/readyz")).text();
            assertTrue(readiness.startsWith("not ready: loading its data, 0 of 2"), readiness);

            follower.kill9();
            Path download = Files.createDirectories(SnapshotFiles.received(follower));
            disk.fillWith(download.resolve("000001.sst.part"));
            follower.start();
            awaitNoSpace(follower);
            SnapshotFiles.awaitMore(List.of(leader), 1, () -> {
                assertTrue(leader.client().put("k", "v", WriteOptions.PLAIN).ok());
            });
            assertEquals(2, follower.logged(NO_SPACE), follower::logTail);

            disk.free();
            assertHasData(cluster, follower);
            assertEquals("", shortage(follower));
        }
    }

    /** The leader changes no other voter while it waits for this one. */
    @Test
    void when_aNewVoterWaitsForSpace_then_itCanBeRemoved() {
        assumeTrue(Own.DISK.missing().isEmpty(), () -> Own.DISK.missing().orElseThrow());
        ClusterSpec spec = ClusterSpec.of("download-removed", 2)
                .with("raft.snapshot_log_entries", "10")
                .withOwn(Own.DISK);
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess leader = cluster.nodes().get(0);
            NodeProcess joining = cluster.nodes().get(1);
            cluster.demoteLast(1, Clusters.PATIENCE);
            joining.kill9();
            cutLogs(List.of(leader));
            joining.disk().orElseThrow().leave(10);
            joining.start();
            awaitNoSpace(joining);

            CompletableFuture<Reply> promotion =
                    CompletableFuture.supplyAsync(() -> leader.client().promote(joining.id()));
            Poll.until(joining + " is to vote", () -> leader.logTail().contains("done: preparing the observer"));
            Poll.until(joining + " ends", () -> {
                leader.client().remove(joining.id());
                return !joining.alive();
            });
            assertEquals(OptionalInt.of(REMOVED), joining.exitStatus());
            assertFalse(promotion.join().ok());
        }
    }

    @Test
    void when_theLogIsCutBehindALoadedSnapshot_then_theFollowerKeepsTheFilesThatTheNextOneHas() throws IOException {
        try (LocalCluster cluster = Clusters.start(spec("download-again"))) {
            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            NodeProcess follower = cluster.others(leader).get(0);
            follower.kill9();
            DATA.put(List.of(leader), 0, IN_FLIGHT);
            cutLogs(cluster.others(follower));
            follower.start();
            assertHasData(cluster, follower);

            follower.kill9();
            Map<Object, Long> before = tableFiles(follower);
            long loaded = SnapshotFiles.newest(follower);
            cutLogs(cluster.others(follower));
            follower.start();
            assertHasData(cluster, follower);
            follower.kill9(); // or its next snapshot could replace this one meanwhile
            assertTrue(SnapshotFiles.newest(follower) > loaded);
            Map<Object, Long> kept = tableFiles(follower);
            kept.keySet().retainAll(before.keySet());
            long bytes = kept.values().stream().mapToLong(Long::longValue).sum();
            assertTrue(bytes > DATA.bytes() / 2, () -> "it has kept " + bytes + " bytes of " + DATA.bytes());
        }
    }

    /** The data is flushed once or twice, which is too seldom for a compaction to replace its files. */
    private static ClusterSpec spec(String name) {
        return ClusterSpec.of(name, 3)
                .with("raft.election_timeout", "5s")
                .with("raft.snapshot_log_entries", Integer.toString(DATA.keys()))
                .with("raft.snapshot_interval", "1h")
                .with("storage.write_buffer", "64MiB")
                .with("limits.min_free_disk", MIN_FREE_MIB + "MiB");
    }

    /** Appends entries that change no record, until the nodes have cut off all that their logs have now. */
    private static void cutLogs(List<NodeProcess> nodes) {
        SnapshotFiles.awaitMore(nodes, 3, () -> {
            for (int i = 0; i < 10; i++) {
                nodes.get(0).client().delete("absent", WriteOptions.PLAIN);
            }
        });
    }

    private static void awaitNoSpace(NodeProcess node) {
        Poll.until(node + " says that the snapshot does not fit", () -> {
            assertTrue(node.alive(), node::logTail);
            return shortage(node).contains(NO_SPACE);
        });
    }

    private static String shortage(NodeProcess node) {
        return node.client().cluster().stream()
                .flatMap(view -> view.members().stream())
                .filter(member -> member.id().equals(node.id()) && member.shortage() != null)
                .map(ClusterView.Member::shortage)
                .findAny()
                .orElse("");
    }

    private static void assertHasData(LocalCluster cluster, NodeProcess node) {
        cluster.awaitReady(Clusters.PATIENCE);
        Verdict.assertNone("it has the data", DATA.differences(node, 0, Restarts.revision(cluster), IN_FLIGHT));
    }

    /** The size of each table file and blob file of the newest snapshot, by its inode. */
    private static Map<Object, Long> tableFiles(NodeProcess node) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        try (Stream<Path> files = Files.list(SnapshotFiles.newestStore(node))) {
            for (Path file : files.filter(path -> path.toString().matches(".*\\.(sst|blob)"))
                    .toList()) {
                sizes.put(Files.getAttribute(file, "unix:ino"), Files.size(file));
            }
        }
        assertFalse(sizes.isEmpty());
        return sizes;
    }
}
