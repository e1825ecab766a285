package io.trivet.torture.it;

import static io.trivet.torture.cluster.Operator.trivet;
import static io.trivet.torture.it.Steps.assertExits;
import static io.trivet.torture.it.Steps.get;
import static io.trivet.torture.it.Steps.lead;
import static io.trivet.torture.it.Steps.put;
import static io.trivet.torture.it.Steps.replace;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.fault.disk.DataFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk flips a bit. The damage stays on its node, and that is the node that exits. */
@Tag("gate:repair")
class DamagedFileIT {

    private static final int UNUSABLE = 4;
    private static final int STORAGE_FAILED = 6;
    private static final int NO_NODE = 9;
    private static final String IS_DAMAGED = "this node's data is damaged";
    private static final String KEY = "large";

    /** Does not compress, and takes most of its blob file. */
    private static final String VALUE = new Random(1)
            .ints(200_000, '!', '~')
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    /** A store that runs may compact the file meanwhile. */
    private static void flipInValue(Path store) {
        Poll.until("a bit is flipped", () -> {
            Path table = DataFiles.largestTable(store).orElseThrow();
            try {
                DataFiles.flip(table, table.toFile().length() / 2, 0);
                return DataFiles.largestTable(store).equals(Optional.of(table));
            } catch (UncheckedIOException e) {
                return false;
            }
        });
    }

    @Test
    void when_aNodesStoreIsDamaged_then_theBackupComesFromAnother(@TempDir Path folder) throws IOException {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("damaged-backup", 3))) {
            NodeProcess damaged = cluster.nodes().get(0);
            NodeProcess sound = cluster.nodes().get(1);
            put(damaged, KEY, VALUE);
            String[] save = {"snapshot", "save", folder.toString(), "--keep", "1"};
            trivet(damaged, save).checked();
            List<Path> good = list(folder);
            lead(sound);
            flipInValue(damaged.dataDir().resolve("store"));

            Tool refused = trivet(damaged, save);

            assertEquals(NO_NODE, refused.exitCode(), refused::toString);
            assertEquals(good, list(folder));

            Tool saved =
                    trivet(sound, "snapshot", "save", folder.toString(), "--keep=1", "--endpoint=" + damaged.http());

            assertTrue(saved.checked().messages().contains("asking the next node"), saved::toString);
            Tool.of("bin/snapshot", "verify", list(folder).get(0)).checked();
            put(sound, "later", "a node whose compaction has found the damage exits at this write");
            assertExits(damaged, STORAGE_FAILED, IS_DAMAGED);

            damaged.start(); // as a service manager does
            assertEquals(VALUE, get(damaged, KEY));
            String status = trivet(sound, "status").checked().output();
            assertTrue(
                    status.matches("(?s).*node1 found damage at .*([.]blob|Blob CRC).*TrivetNodeRepaired.*"), status);
            assertEquals(
                    3,
                    Page.section("docs/repair.md", "Check now")
                            .run(0, Map.of("ENDPOINT", sound.http()))
                            .lines()
                            .filter(line -> line.contains(" sound ("))
                            .count());
        }
    }

    @Test
    void when_aCheckFindsDamage_then_itNamesTheMember() {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("damaged-check", 3))) {
            NodeProcess damaged = cluster.nodes().get(0);
            put(damaged, KEY, VALUE);
            assertEquals(VALUE, get(damaged, KEY));
            Path log = damaged.dataDir().resolve("raft/log/0000000001.segment");
            DataFiles.flip(log, VALUE.length() / 2, 0);

            Tool check = trivet(cluster.nodes().get(1), "check");

            assertEquals(NO_NODE, check.exitCode(), check::toString);
            assertTrue(
                    check.output().matches("(?s)node1 +(damaged|not checked): .*node2 +sound.*node3 +sound.*"),
                    check::toString);
            assertExits(damaged, STORAGE_FAILED, "segment is damaged");
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    @Test
    void when_aNodeStartsWithDamageAndMayNotRepairIt_then_itExitsUnasked() {
        ClusterSpec spec = ClusterSpec.of("damaged-restarted", 3)
                .with("raft.snapshot_log_entries", "20")
                .with("storage.repair", "false");
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess damaged = cluster.nodes().get(0);
            NodeProcess other = cluster.nodes().get(1);
            put(damaged, KEY, VALUE);
            // Entries that write no record: a compaction would find the damage first.
            Runnable entry = () -> other.client().delete("absent", WriteOptions.PLAIN);
            SnapshotFiles.awaitMore(List.of(damaged), 3, entry);
            Restarts.terminate(List.of(damaged));
            flipInValue(damaged.dataDir().resolve("store"));

            damaged.start();

            assertExits(damaged, STORAGE_FAILED, "storage.repair is off");
            replace(damaged, other);
            assertEquals(VALUE, get(damaged, KEY));
            put(other, KEY, "new");
        }
    }

    /** The new member has no vote yet, so the others need that of the damaged leader. */
    @Test
    void when_theLeadersSnapshotIsDamaged_then_aNewMemberGetsAnother(@TempDir Path folder) throws IOException {
        ClusterSpec spec = ClusterSpec.of("damaged-snapshot", 3)
                .with("raft.snapshot_log_entries", "20")
                .with("storage.repair", "false");
        try (LocalCluster cluster = Clusters.start(spec)) {
            NodeProcess damaged = cluster.nodes().get(0);
            NodeProcess other = cluster.nodes().get(1);
            NodeProcess replaced = cluster.nodes().get(2);
            lead(damaged);
            put(damaged, KEY, VALUE);
            SnapshotFiles.awaitMore(List.of(damaged), 2, () -> put(damaged, "a", "v"));
            Path snapshot = SnapshotFiles.newestStore(damaged);
            unlinkFromStore(DataFiles.largestTable(snapshot).orElseThrow(), folder);
            flipInValue(snapshot);

            replaced.kill9();
            replace(replaced, other);

            assertExits(damaged, STORAGE_FAILED, IS_DAMAGED);
            assertEquals(VALUE, get(replaced, KEY));
            put(replaced, KEY, "new");
            assertEquals("new", get(other, KEY));
        }
    }

    /** As when the store has compacted the file since. Otherwise the store may be the first to find the damage. */
    private static void unlinkFromStore(Path table, Path temporary) throws IOException {
        Files.move(Files.copy(table, temporary.resolve("table")), table, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void when_bothCopiesOfVoteOrIdentityAreDamagedOrUnreadable_then_theOnlyNodeDoesNotStart() throws IOException {
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("damaged-vote", 1))) {
            NodeProcess node = cluster.nodes().get(0);
            Path vote = node.dataDir().resolve("raft/meta/raft_meta");
            Path identity = node.dataDir().resolve("node.json");
            node.kill9();

            int term = Files.readString(vote, StandardCharsets.ISO_8859_1).indexOf('\b') + 1;
            DataFiles.flip(vote, term, 2);
            DataFiles.flip(vote, 4096 + term, 2);
            node.start();
            assertExits(node, STORAGE_FAILED, "raft_meta is damaged");

            Files.delete(node.dataDir().resolve("node.json.copy"));
            DataFiles.flip(identity, Files.readString(identity).indexOf("\"instance\" : \"") + 20, 0);
            node.start();
            assertExits(node, UNUSABLE, "node.json is damaged");

            Files.delete(identity);
            Files.createSymbolicLink(identity, Path.of("/proc/self/mem"));
            node.start();
            assertExits(node, STORAGE_FAILED, "Input/output error");
        }
    }
}
