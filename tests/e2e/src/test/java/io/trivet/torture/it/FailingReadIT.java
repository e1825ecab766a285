package io.trivet.torture.it;

import static io.trivet.torture.cluster.Operator.trivet;
import static io.trivet.torture.it.Steps.assertExits;
import static io.trivet.torture.it.Steps.assertSound;
import static io.trivet.torture.it.Steps.get;
import static io.trivet.torture.it.Steps.hasLogged;
import static io.trivet.torture.it.Steps.lead;
import static io.trivet.torture.it.Steps.put;
import static io.trivet.torture.it.Steps.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NativeLibrary;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Preload;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operating system fails reads. Only an error that proves corruption leads to a repair, and no error passes for success. */
@Tag("gate:repair")
class FailingReadIT {
    private static final NativeLibrary LIBRARY = new NativeLibrary("failingreads");

    private static final int EIO = 5;
    private static final int ENOMEM = 12;
    private static final int EBADMSG = 74;
    private static final int ESTALE = 116;

    private static final int STORAGE_FAILED = 6;
    private static final String LOG = ".segment";
    private static final String TABLES = ".sst";

    private record FailingReads(Map<String, String> variables) implements Preload {
        @Override
        public Path library() {
            return LIBRARY.file();
        }

        @Override
        public Map<String, String> environment(Path dataDir) {
            Map<String, String> all = new HashMap<>(variables);
            all.put("TRIVET_FAILINGREADS", order(dataDir).toString());
            return all;
        }
    }

    private static Path order(Path dataDir) {
        return dataDir.resolveSibling(dataDir.getFileName() + ".failingreads");
    }

    private static LocalCluster start(String name, int nodes, Map<String, String> variables) {
        assumeTrue(LIBRARY.missing().isEmpty(), () -> LIBRARY.missing().orElseThrow());
        return Clusters.start(ClusterSpec.of(name, nodes).steady().withPreload(new FailingReads(variables)));
    }

    private static void failReads(NodeProcess node, int errno, String files) throws IOException {
        Files.writeString(order(node.dataDir()), errno + " " + files);
    }

    private static void awaitFailedRead(NodeProcess node) {
        long before = order(node.dataDir()).toFile().length();
        Poll.until("a read fails", () -> order(node.dataDir()).toFile().length() > before);
    }

    private static void mend(NodeProcess node) throws IOException {
        Files.delete(order(node.dataDir()));
    }

    /** The leader has dropped from its memory what the follower lacks. */
    private static void letFollowerCatchUp(NodeProcess leader, NodeProcess follower, int errno) throws IOException {
        lead(leader);
        follower.kill9();
        for (int i = 0; i < 20; i++) {
            put(leader, "k", "v" + i);
        }
        failReads(leader, errno, LOG);
        follower.start();
    }

    @Test
    void when_theLeaderLacksMemoryToReadItsLog_then_itSaysSo_andGoesOnAfterwards() throws IOException {
        try (LocalCluster cluster = start("read-shortage", 3, Map.of())) {
            NodeProcess leader = cluster.nodes().get(0);
            NodeProcess follower = cluster.nodes().get(1);

            letFollowerCatchUp(leader, follower, ENOMEM);

            Poll.until(
                    "the leader says what it waits for",
                    () -> hasLogged(leader, "has not been able to read its raft log"));
            mend(leader);
            put(leader, "k", "last");
            assertEquals("last", get(follower, "k"));
            assertSound(cluster.nodes());
        }
    }

    @Test
    void when_theLeaderCannotReadItsLogForAnotherReason_then_itExits_andRepairsNothing() throws IOException {
        try (LocalCluster cluster = start("read-stale", 3, Map.of())) {
            NodeProcess leader = cluster.nodes().get(0);
            NodeProcess follower = cluster.nodes().get(1);

            letFollowerCatchUp(leader, follower, ESTALE);

            assertExits(leader, STORAGE_FAILED, "the raft log cannot be written or read");
            assertEquals("v19", get(follower, "k"));
            mend(leader);
            leader.start();
            assertSound(cluster.nodes());
        }
    }

    @Test
    void when_theScrubCannotReadAFile_then_theNodeIsNeitherSoundNorDamaged() throws IOException {
        try (LocalCluster cluster = start("read-scrub", 1, Map.of())) {
            NodeProcess node = withTableFiles(cluster);
            for (String files : List.of(TABLES + " direct", LOG + " direct", "node.json")) {
                failReads(node, ENOMEM, files);

                Tool check = trivet(node, "check");

                assertTrue(check.output().contains("not checked: "), () -> files + ": " + check);
            }
            mend(node);
            assertSound(cluster.nodes());
        }
    }

    /** Only the inspection sees that the log has less than the node has applied. */
    @Test
    void when_memoryIsShortAtTheStart_then_theNodeWaitsForItsInspection() throws IOException {
        try (LocalCluster cluster = start("read-start", 1, Map.of())) {
            NodeProcess node = cluster.nodes().get(0);
            put(node, "k", "v");
            node.kill9();
            failReads(node, ENOMEM, LOG);

            node.start();

            for (int i = 0; i < 5; i++) {
                awaitFailedRead(node);
            }
            mend(node);
            assertEquals("v", get(node, "k"));
            assertSound(cluster.nodes());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {EIO, EBADMSG})
    void when_theLocaleIsGerman_then_aBadSectorIsDamage(int errno, @TempDir Path locales) throws IOException {
        Map<String, String> german = Map.of("LOCPATH", locales.toString(), "LC_ALL", "de_DE.UTF-8", "LANGUAGE", "de");
        String make = "localedef -i de_DE -f UTF-8 \"$LOCPATH/$LC_ALL\" && cat /dev/null/file";
        Tool made = Tool.run(Clusters.PATIENCE, german, List.of("sh", "-c", make));
        assumeTrue(made.messages().contains("Verzeichnis"), "the C library has no German messages here");
        try (LocalCluster cluster = start("read-german-" + errno, 1, german)) {
            NodeProcess node = withTableFiles(cluster);
            failReads(node, errno, TABLES + " direct");

            Tool check = trivet(node, "check");

            assertTrue(check.output().contains("damaged: "), check::toString);
        }
    }

    /** ZFS reports its record size, and Java requires direct reads to be aligned to that. */
    @ParameterizedTest
    @ValueSource(ints = {128 << 10, 1 << 20})
    void when_blocksAreLarge_then_theScrubStillReadsTheDisk(int blockBytes) throws IOException {
        Map<String, String> zfs = Map.of("TRIVET_BLOCK_BYTES", String.valueOf(blockBytes));
        try (LocalCluster cluster = start("read-blocks-" + blockBytes, 1, zfs)) {
            NodeProcess node = cluster.nodes().get(0);
            put(node, "k", "v".repeat(100_000));
            assertSound(cluster.nodes());
            assertFalse(hasLogged(node, "not scrubbed"), node::logTail);
            failReads(node, EIO, LOG + " direct");

            Tool check = trivet(node, "check");

            assertTrue(check.output().contains("damaged: "), check::toString);
        }
    }

    private static NodeProcess withTableFiles(LocalCluster cluster) {
        NodeProcess node = cluster.nodes().get(0);
        put(node, "k", "v");
        restart(node);
        return node;
    }
}
