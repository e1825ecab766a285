package io.trivet.server;

import static io.trivet.server.Fixture.NODES;
import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.backup.Progress;
import io.trivet.server.backup.Restore;
import io.trivet.server.backup.TokenChoice;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.raft.OfflineLog;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.server.upgrade.Formats;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.disk.Disk;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.testing.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The data directories, backups and archives of every release open whole. See {@link Fixture}. */
@Execution(ExecutionMode.CONCURRENT) // most of the time is spent waiting for elections
@SuppressWarnings("try") // the claim of the ports is only held
class FixtureTest {
    /** Without repairs, a replica that differs fails the test. */
    private static final List<String> SETTINGS = List.of(
            "auth.root_token=" + Fixture.ROOT_TOKEN,
            "storage.repair=false",
            "storage.row_cache=1MiB",
            "limits.default_timeout=30s",
            "raft.election_timeout=1s");

    @TempDir
    private Path directory;

    static Stream<String> releases() {
        return FormatsTest.released().stream().map(Formats::release);
    }

    static Stream<String> releasesWithArchive() {
        return FormatsTest.released().stream().filter(row -> row.archive() > 0).map(Formats::release);
    }

    static Stream<Arguments> lateNodes() {
        return NODES.stream().flatMap(late -> releases().map(release -> arguments(release, late)));
    }

    /** Also shows that the fixture is what the other tests need. */
    @ParameterizedTest
    @MethodSource("releases")
    void when_theLogsAreReplayed_then_eachNodeHasAnotherTail(String release) throws Exception {
        Fixture fixture = Fixture.unpack(release, directory);
        assertEquals(
                List.of("snapshot/text", "log/text", "quorum/text", Fixture.UNCOMMITTED), replay(fixture, "node1"));
        assertEquals(List.of("snapshot/text", "log/text", "quorum/text"), replay(fixture, "node2"));
        try (Store store = fixture.openStore("node3")) {
            assertEquals(List.of("snapshot/text"), keys(store), "the rest is only in the log");
        }
        assertEquals(List.of("snapshot/text", "log/text"), replay(fixture, "node3"));
    }

    private static List<String> replay(Fixture fixture, String node) throws IOException {
        Path raft = fixture.resolve(node).resolve("raft");
        assertTrue(DataFiles.newestSnapshot(DataFiles.snapshots(raft)) > 0);
        try (Store store = fixture.openStore(node)) {
            OfflineLog.replay(raft, store);
            store.view(StoreView::audit);
            return keys(store);
        }
    }

    private static List<String> keys(Store store) {
        return Stream.of("snapshot/text", "log/text", "quorum/text", Fixture.UNCOMMITTED)
                .filter(key -> store.read(key.getBytes(StandardCharsets.UTF_8)).record() != null)
                .toList();
    }

    /** The store of {@code node1} was flushed after the last compaction, and {@code node2} applies that entry again. */
    @Test
    void when_aStoreHasLostTheTimeOfACompaction_then_aStartRestoresIt() throws Exception {
        Fixture fixture = Fixture.unpack("0.6.0", directory);
        ClusterTime right;
        try (Store store = fixture.openStore("node2")) {
            OfflineLog.replay(fixture.resolve("node2/raft"), store);
            right = store.time();
        }
        try (Store store = fixture.openStore("node1")) {
            assertNotEquals(right, store.time());
        }
        try (Closeable ports = claimPorts(fixture);
                EmbeddedCluster cluster = cluster(fixture)) {
            start(cluster, "node1").awaitStart();
        }
        try (Store store = fixture.openStore("node1")) {
            assertEquals(right, store.time());
        }
    }

    @Test
    void when_aNodeOfTheFirstReleaseStarts_then_itsLogIsRenamed_andItsVoteGetsAChecksum() throws Exception {
        Fixture fixture = Fixture.unpack("0.1.0", directory);
        Path raft = fixture.resolve("node1/raft");
        Path segment = DataFiles.log(raft).resolve("0000000001.segment");
        Files.move(segment, segment.resolveSibling("\u0660".repeat(9) + "\u0661.segment"));
        assertTrue(RaftMeta.isShort(raft));
        try (Closeable ports = claimPorts(fixture);
                EmbeddedCluster cluster = cluster(fixture)) {
            start(cluster, "node1").awaitStart();
        }
        assertEquals(List.of(segment), Disk.list(DataFiles.log(raft)));
        assertFalse(RaftMeta.isShort(raft));
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("gate:upgrades")
    void when_allNodesStart_then_nothingIsMissing(String release) throws Exception {
        Fixture fixture = Fixture.unpack(release, directory);
        try (Closeable ports = claimPorts(fixture);
                EmbeddedCluster cluster = cluster(fixture)) {
            for (String node : NODES) {
                start(cluster, node);
            }
            assertAllServe(fixture, cluster);
            fixture.assertPassword(fixture.member("node3").http().port());
        }
    }

    @ParameterizedTest
    @MethodSource("lateNodes")
    @Tag("gate:upgrades")
    void when_twoNodesStart_then_theyServeAtTheFloor_andTheThirdJoinsLate(String release, String late)
            throws Exception {
        Fixture fixture = Fixture.unpack(release, directory);
        try (Closeable ports = claimPorts(fixture);
                EmbeddedCluster cluster = cluster(fixture)) {
            List<String> two = NODES.stream().filter(node -> !node.equals(late)).toList();
            for (String node : two) {
                start(cluster, node);
            }
            cluster.awaitReady();
            int port = fixture.member(two.get(1)).http().port();
            assertEquals(201, Fixture.ask(port, "PUT", "/v1/kv/early", "value").status());
            assertEquals(Level.FLOOR, level(port));
            fixture.assertWhole(port);
            fixture.assertHistory(port);
            int uncommitted = status(port, Fixture.UNCOMMITTED);

            start(cluster, late);
            assertAllServe(fixture, cluster);
            int latePort = fixture.member(late).http().port();
            assertEquals(200, status(latePort, "early"));
            assertEquals(uncommitted, status(latePort, Fixture.UNCOMMITTED));
        }
    }

    private void assertAllServe(Fixture fixture, EmbeddedCluster cluster) throws Exception {
        cluster.awaitSettled();
        int port = fixture.member("node3").http().port();
        assertEquals(Level.NEWEST, level(port));
        fixture.assertWhole(port);
        fixture.assertHistory(port);
        assertEquals(201, Fixture.ask(port, "PUT", "/v1/kv/new", "value").status());
        Path token = Files.writeString(directory.resolve("token"), Fixture.ROOT_TOKEN);
        trivet("check", "--endpoint", "http://127.0.0.1:" + port, "--token-file", token.toString())
                .succeeds();
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("gate:upgrades")
    void when_theBackupIsRestored_then_nothingIsMissing(String release) throws Exception {
        Fixture fixture = Fixture.unpack(release, directory);
        assertRestores(fixture, fixture.resolve("backup.trivet"));
    }

    @ParameterizedTest
    @MethodSource("releasesWithArchive")
    @Tag("gate:upgrades")
    void when_theArchiveIsRestored_then_nothingIsMissing(String release) throws Exception {
        Fixture fixture = Fixture.unpack(release, directory);
        String archive = fixture.resolve("archive").toString();
        String key = fixture.resolve("key.txt").toString();
        Path extracted = directory.resolve("extracted.trivet");
        trivet("archive", "verify", archive, "--identity", key, "--tmp", directory.toString())
                .succeeds();
        trivet("archive", "extract", archive, extracted.toString(), "--latest", "--identity", key)
                .succeeds();
        assertRestores(fixture, extracted);
    }

    private void assertRestores(Fixture fixture, Path backup) throws Exception {
        trivet("snapshot", "verify", backup.toString()).succeeds();
        try (EmbeddedCluster cluster =
                new EmbeddedCluster("restored", directory::resolve, FreePorts::one, Host.DEFAULT)) {
            NodeConfig config = cluster.configure("restored", List.of("restored"), settings("restored"));
            new Restore(config, null, false, TokenChoice.KEEP, "test").run(backup, Progress.NONE);
            cluster.start(config);
            cluster.awaitSettled();
            int port = cluster.member("restored").http().port();
            assertEquals(Level.NEWEST, level(port));
            fixture.assertWhole(port);
            fixture.assertPassword(port);
            assertEquals(404, status(port, Fixture.UNCOMMITTED));
            String revision = Fixture.ask(port, "PUT", "/v1/kv/new", "value").header("Kv-Revision");
            assertTrue(Long.parseLong(revision) > fixture.revision() + 1_000_000, revision);
        }
    }

    private static Closeable claimPorts(Fixture fixture) {
        return FreePorts.claim(fixture.member("node1").raft().port());
    }

    private static EmbeddedCluster cluster(Fixture fixture) {
        EmbeddedCluster cluster =
                new EmbeddedCluster(Fixture.CLUSTER_ID, fixture::resolve, FreePorts::one, Host.DEFAULT);
        NODES.forEach(node -> cluster.move(fixture.member(node)));
        return cluster;
    }

    private Node start(EmbeddedCluster cluster, String node) throws Exception {
        return cluster.start(cluster.configure(node, NODES, settings(node)));
    }

    private List<String> settings(String node) throws Exception {
        return TestTls.overrides(directory.resolve("tls-" + node), SETTINGS, List.of());
    }

    private static int status(int port, String key) throws IOException {
        return Fixture.ask(port, "GET", "/v1/kv/" + key, "").status();
    }

    private static int level(int port) throws IOException {
        return new ObjectMapper()
                .readTree(Fixture.ask(port, "GET", "/v1/cluster", "").body())
                .get("level")
                .asInt();
    }
}
