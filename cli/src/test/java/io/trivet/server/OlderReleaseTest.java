package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.backup.Progress;
import io.trivet.server.backup.Restore;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.statemachine.PastRead;
import io.trivet.statemachine.Read;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.FreePorts;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens what a single node without tokens has left; {@link FixtureTest} has the clusters. {@code level-1.zip} has the data directory of 0.1.0
 * after a stop, the same after a kill -9, and a backup. All three hold the same records at revision 188. {@code level-4.zip} has that of
 * 0.2.0, which has booked an order once. {@code level-6.zip} has that of 0.4.0, which has answered each of {@code repeated-requests.txt}.
 */
class OlderReleaseTest {
    private static final long REVISION = 188;
    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 1 << 20, 1 << 20);

    @TempDir
    private Path folder;

    @BeforeEach
    void unpackFirstRelease() throws Exception {
        unpack("/level-1.zip");
    }

    private void unpack(String archive) throws Exception {
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream(archive));
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = folder.resolve(entry.getName());
                Files.createDirectories(target.getParent());
                Files.copy(zip, target);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void when_itsNodeIsUpgraded_then_itGoesOnWhereItWas(String how) throws Exception {
        TestNode.settled(folder.resolve("config"), identity(how, "first-release"))
                .close();
        try (Store store = Store.open(folder.resolve(how).resolve("store"), "first-release", SMALL)) {
            assertEquals(REVISION, store.revision());
            assertEquals(Level.NEWEST, store.level());
            assertEquals("value 30", text(((PastRead.At) store.readAt(key("key2"), 185)).read()));
            assertWhole(store);
        }
    }

    @Test
    void when_theLevelIsHeld_then_itRisesOnlyToTheFloor() throws Exception {
        try (TestNode node = held()) {
            assertEquals(201, node.status("PUT", "/v1/kv/later", "x", "Kv-Ttl", "1m"));
            assertEquals(204, node.status("DELETE", "/v1/kv/later", null));
        }
        try (Store store = Store.open(folder.resolve("stopped/store"), "first-release", SMALL)) {
            assertEquals(Level.FLOOR, store.level());
            assertWhole(store);
        }
    }

    private TestNode held() throws Exception {
        List<String> settings = new ArrayList<>(List.of(identity("stopped", "first-release")));
        settings.add("raft.hold_level=true");
        return TestNode.ready(folder.resolve("config"), settings.toArray(String[]::new));
    }

    private String[] identity(String data, String clusterId) throws Exception {
        return new String[] {
            "data_dir=" + folder.resolve(data),
            "node_id=node1",
            "cluster_id=" + clusterId,
            "members[0].id=node1",
            "members[0].raft=127.0.0.9:7001",
            "raft.listen=127.0.0.1:" + FreePorts.one()
        };
    }

    @Test
    void when_anOrderIsRepeatedAfterTheUpgrade_then_itIsBookedOnce() throws Exception {
        TestNode.deleteTree(folder.resolve("stopped"));
        unpack("/level-4.zip");
        try (TestNode node = TestNode.settled(folder.resolve("config"), identity("stopped", "second-release"))) {
            assertIsBookedOnce(node);
        }
    }

    private static void assertIsBookedOnce(TestNode node) {
        HttpResponse<String> answer = node.send(
                "POST",
                "/v1/txn",
                "{\"then\": [{\"op\": \"add\", \"key\": \"booked\", \"by\": 1}]}",
                "Idempotency-Key",
                "order-17");
        assertEquals("true", answer.headers().firstValue("Idempotency-Replayed").orElse(""));
        assertEquals("1", node.send("GET", "/v1/kv/booked", null).body());
    }

    /** The digest of a request is over the bytes of its command, so a request must stay the same command, with the same bytes. */
    @Test
    void when_anyRequestIsRepeatedAfterTheUpgrade_then_itIsKnownAsTheSame() throws Exception {
        TestNode.deleteTree(folder.resolve("stopped"));
        unpack("/level-6.zip");
        List<String> lines = Files.readAllLines(Path.of("src/test/resources/repeated-requests.txt"));
        try (TestNode node = TestNode.settled(folder.resolve("config"), identity("stopped", "fourth-release"))) {
            for (int i = 1; i < lines.size(); i++) {
                String[] request = lines.get(i).split(" ?\\| ?", -1);
                List<String> headers = new ArrayList<>(List.of("Idempotency-Key", "request-" + i));
                headers.addAll(request[2].isEmpty() ? List.of() : List.of(request[2].split(": ")));
                HttpResponse<String> answer = node.send(
                        request[0],
                        request[1],
                        request[3].isEmpty() ? null : request[3],
                        headers.toArray(String[]::new));
                assertTrue(
                        answer.headers().firstValue("Idempotency-Replayed").isPresent(),
                        lines.get(i) + ": " + answer.body());
            }
        }
    }

    @Test
    void when_itsBackupIsRestored_then_nothingIsMissing() throws Exception {
        NodeConfig config = ConfigLoader.load(null, List.of("data_dir=" + folder.resolve("restored")));
        new Restore(config, 1_000L, false, null, "test").run(folder.resolve("backup.trivet"), Progress.NONE);
        try (Store store = Store.open(config.dataDir().resolve("store"), config.clusterId(), SMALL)) {
            assertEquals(REVISION + 1_000, store.revision());
            assertEquals(1, store.level());
            assertWhole(store);
        }
    }

    @Test
    @Tag("gate")
    void when_itsBackupIsRestoredByDefault_then_theClusterStartsAboveItsAge() throws Exception {
        TestNode node = new TestNode(folder.resolve("restored"));
        node.close();
        new Restore(node.config(), null, true, null, "test").run(folder.resolve("backup.trivet"), Progress.NONE);
        try (node) {
            node.start();
            node.awaitReady();
            HttpResponse<String> read = node.send("GET", "/v1/kv/key0", "");
            assertEquals("value 28", read.body());
            assertTrue(read.headers().firstValueAsLong("Kv-Revision").orElseThrow() > REVISION + 1_000_000_000);
        }
    }

    private static void assertWhole(Store store) {
        Map<String, String> expected = Map.of(
                "key0", "value 28",
                "key1", "value 29",
                "key2", "value 30",
                "key3", "\u00ff",
                "key5", "value 26",
                "key6", "value 27",
                "json", "gr\u00c3\u00bc\u00c3\u009fe");
        assertEquals(expected.size(), store.keys());
        expected.forEach((key, value) -> assertEquals(value, text(store.read(key(key)))));
        store.view(StoreView::audit);
    }

    private static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(Read read) {
        return new String(Objects.requireNonNull(read.record()).value(), StandardCharsets.ISO_8859_1);
    }
}
