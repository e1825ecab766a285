package io.trivet.torture.it;

import static io.trivet.torture.it.Steps.assertExits;
import static io.trivet.torture.it.Steps.get;
import static io.trivet.torture.it.Steps.hasLogged;
import static io.trivet.torture.it.Steps.lead;
import static io.trivet.torture.it.Steps.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.Reply;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Disk;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.disk.DataFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs that lack something: another member, space, or the right to the data. */
@Tag("gate:repair")
class RepairIT {
    private static final int UNUSABLE = 4;
    private static final int STORAGE_FAILED = 6;
    private static final int MIN_FREE_MIB = 20;
    private static final String WAITS_FOR_SPACE = "repairs itself, and waits for space";
    private static final String VALUE = "a value";

    /** A log that ends with zeros passes for intact. One whose file is cut short is corrupt. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_theOnlyNodeHasLostWrites_then_itStaysDown_andTheManualSavesTheRest(boolean zeroes, @TempDir Path folder)
            throws IOException {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("repair-alone", 1))) {
            NodeProcess node = cluster.nodes().get(0);
            for (int i = 0; i < 10; i++) {
                put(node, "k" + i, "kept");
            }
            byte[] earlier = Files.readAllBytes(firstSegment(node));
            for (int i = 10; i < 20; i++) {
                put(node, "k" + i, "lost");
            }
            long used = Restarts.revision(cluster);
            node.kill9();
            byte[] log = Files.readAllBytes(firstSegment(node));
            int cut = new String(log, StandardCharsets.ISO_8859_1).indexOf("lost");
            Files.write(firstSegment(node), zeroes ? earlier : Arrays.copyOf(log, cut));

            for (boolean repairs : List.of(true, false, true)) {
                node.start(List.of("--set", "storage.repair=" + repairs));
                Poll.until(
                        node + " has decided",
                        () -> !node.alive() || node.client().ready());
                assertFalse(node.alive(), node::logTail);
                assertExits(node, zeroes ? UNUSABLE : STORAGE_FAILED, "--config CONFIG --move-aside (");
            }
            Page.section("docs/repair.md", "A single node has lost writes")
                    .run(
                            0,
                            Map.of(
                                    "DATA", node.dataDir(),
                                    "CONFIG", node.config(),
                                    "BACKUP", folder.resolve("left.trivet")));
            node.start();

            assertEquals("kept", get(node, "k9"));
            assertEquals(404, ((Reply.Response) node.client().get("k10")).status());
            assertTrue(Restarts.revision(cluster) > used + 999_000_000);
        }
    }

    @Test
    void when_theThirdNodeWaitsForSpace_then_aDamagedNodeRunsOn() {
        try (LocalCluster cluster = startWithThirdWaitingForSpace("repair-needed")) {
            NodeProcess damaged = cluster.nodes().get(1);
            DataFiles.flip(damaged.dataDir().resolve("node.json"), 100, 0);
            Poll.until(
                    damaged + " has decided",
                    () -> !damaged.alive() || hasLogged(damaged, "runs on with damaged data"));
            assertTrue(damaged.alive(), damaged::logTail);
            put(damaged, "k", "the quorum needs it");

            disk(cluster.nodes().get(2)).free();
            assertExits(damaged, STORAGE_FAILED, "this node's data is damaged");
        }
    }

    @Test
    void when_theThirdNodeWaitsForSpace_then_noOtherVoterIsRemoved() {
        try (LocalCluster cluster = startWithThirdWaitingForSpace("repair-removal")) {
            Reply reply = cluster.nodes()
                    .get(0)
                    .client()
                    .remove(cluster.nodes().get(1).id());
            assertTrue(
                    reply instanceof Reply.Response answer && "quorum_at_risk".equals(answer.code()), reply::toString);
        }
    }

    @Test
    void when_theThirdNodeWaitsForSpace_then_aRepairDeletesNothing() throws IOException {
        try (LocalCluster cluster = startWithThirdWaitingForSpace("repair-keeps")) {
            NodeProcess damaged = cluster.nodes().get(1);
            damaged.kill9();
            corruptSnapshotAndLog(damaged);
            disk(damaged).leave(MIN_FREE_MIB / 2);
            damaged.start();
            awaitLogged(damaged, WAITS_FOR_SPACE);
            assertTrue(Files.exists(damaged.dataDir().resolve("store")), damaged::logTail);

            disk(cluster.nodes().get(2)).free();
            awaitLogged(damaged, "store, as the disk has no space");
            disk(damaged).free();
            assertEquals(VALUE, get(damaged, "k"));
        }
    }

    /** The first node leads. The third needs its snapshot, and responds meanwhile. */
    private static LocalCluster startWithThirdWaitingForSpace(String name) {
        LocalCluster cluster = Clusters.start(onSmallDisks(name).with("raft.snapshot_log_entries", "10"));
        try {
            NodeProcess leader = cluster.nodes().get(0);
            NodeProcess third = cluster.nodes().get(2);
            lead(leader);
            third.kill9();
            SnapshotFiles.awaitMore(cluster.others(third), 3, () -> put(leader, "k", VALUE));
            disk(third).leave(MIN_FREE_MIB / 2);
            third.start();
            awaitLogged(third, "this node waits for space");
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void when_aRepairWouldUseUpTheReserve_then_itWaitsForSpace_whileTheOthersWrite(boolean thirdIsFull)
            throws IOException {
        try (LocalCluster cluster = Clusters.start(onSmallDisks("repair-reserve"))) {
            NodeProcess leader = cluster.nodes().get(0);
            NodeProcess damaged = cluster.nodes().get(1);
            lead(leader);
            String value = new Random(1)
                    .ints(1 << 20, '!', '~')
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            for (int i = 0; i < 12; i++) {
                put(damaged, "k" + i, value);
            }
            damaged.kill9();
            DataFiles.flip(firstSegment(damaged), 1 << 19, 0);
            Files.write(damaged.dataDir().resolveSibling("ballast"), new byte[(3 * MIN_FREE_MIB) << 20]);
            disk(damaged).leave(MIN_FREE_MIB + 8); // the reserve is at most a quarter of the disk
            damaged.start();
            String shortage = "no space for more data";
            Poll.until(
                    damaged + " lacks space", () -> hasLogged(damaged, WAITS_FOR_SPACE) || hasLogged(leader, shortage));
            assertFalse(hasLogged(leader, shortage), leader::logTail);
            put(leader, "k", "written meanwhile");

            if (thirdIsFull) {
                NodeProcess third = cluster.nodes().get(2);
                Files.write(third.dataDir().resolveSibling("ballast"), new byte[(3 * MIN_FREE_MIB) << 20]);
                disk(third).leave(MIN_FREE_MIB / 2); // now the cluster refuses new data anyway
            } else {
                cluster.nodes().get(2).kill9(); // now the quorum needs it
            }
            assertEquals("written meanwhile", get(damaged, "k"));
        }
    }

    private static ClusterSpec onSmallDisks(String name) {
        assumeTrue(Own.DISK.missing().isEmpty(), () -> Own.DISK.missing().orElseThrow());
        return ClusterSpec.of(name, 3)
                .with("raft.election_timeout", "5s")
                .with("limits.min_free_disk", MIN_FREE_MIB + "MiB")
                .withOwn(Own.DISK);
    }

    private static Disk disk(NodeProcess node) {
        return node.disk().orElseThrow();
    }

    private static Path firstSegment(NodeProcess node) {
        return node.dataDir().resolve("raft/log/0000000001.segment");
    }

    /** Only another member's snapshot helps then, if the others have compacted their logs. */
    private static void corruptSnapshotAndLog(NodeProcess node) throws IOException {
        Files.delete(SnapshotFiles.newestStore(node).resolve("CURRENT"));
        String log = Files.readString(firstSegment(node), StandardCharsets.ISO_8859_1);
        DataFiles.flip(firstSegment(node), log.indexOf(VALUE), 0);
    }

    private static void awaitLogged(NodeProcess node, String text) {
        Poll.until(node + " logs: " + text, () -> hasLogged(node.requireAlive(), text));
    }
}
