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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens what a node of an older release has left: {@code level-1.zip} has its data folder after a stop, the same after a kill
 * -9, and a backup. All three hold the same records at revision 188. {@code level-4.zip} has the data folder of a node of the second
 * release, which has booked an order once. {@code level-6.zip} has that of a node of 0.4.0, which has answered each of
 * {@code repeated-requests.txt}. {@code level-5.zip} and {@code level-7.zip} have those of 0.3.0 and 0.5.0 after a kill -9, with a
 * snapshot, a booked order and a lease. {@code level-8.zip} has that of 0.6.0 after a kill -9, with a booked order, a lease, a lock and a
 * long value in its snapshot. Its last entries, in the log alone, delete a key and replace the long value. {@code data-0.7.0.zip},
 * {@code data-0.8.0.zip} and {@code data-0.9.0.zip} have the same of those releases.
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

    /** A request that needs a higher level has the leader ask whether it may raise it. */
    @Test
    void when_theLevelIsHeld_then_theOlderReleaseCanGoOnWithTheFolder() throws Exception {
        List<String> settings = new ArrayList<>(List.of(identity("stopped", "first-release")));
        settings.add("raft.hold_level=true");
        try (TestNode node = new TestNode(folder.resolve("config"), settings.toArray(String[]::new))) {
            node.awaitReady();
            HttpResponse<String> refused = node.send("PUT", "/v1/kv/later", "x", "Kv-Ttl", "1m");
            assertEquals(501, refused.statusCode());
            assertTrue(refused.body().contains("upgrade node1"), refused::body);
        }
        try (Store store = Store.open(folder.resolve("stopped/store"), "first-release", SMALL)) {
            assertEquals(1, store.level());
            assertWhole(store);
        }
    }

    @Test
    void when_theLevelIsHeldAt8_then_noTokenGetsTheBackupPermission() throws Exception {
        TestNode.deleteTree(folder.resolve("killed"));
        unpack("/data-0.7.0.zip");
        String root = "r".repeat(40);
        List<String> settings = new ArrayList<>(List.of(identity("killed", "seventh-release")));
        settings.addAll(List.of("raft.hold_level=true", "auth.root_token=" + root));
        try (TestNode node = new TestNode(folder.resolve("config"), settings.toArray(String[]::new))) {
            node.awaitReady();
            String[] asRoot = {"Authorization", "Bearer " + root};
            String allow = "{\"allow\":[{\"access\":\"backup\"}]}";
            String token = node.send("POST", "/v1/auth/tokens", allow.replace("backup", "operate"), asRoot)
                    .headers()
                    .firstValue("Location")
                    .orElseThrow();
            assertEquals(
                    501, node.send("POST", "/v1/auth/tokens", allow, asRoot).statusCode());
            assertEquals(501, node.send("PUT", token, allow, asRoot).statusCode());
        }
    }

    @Test
    void when_theLevelIsHeld_then_aLargeDeletionIsRefusedWhole() throws Exception {
        TestNode.deleteTree(folder.resolve("killed"));
        unpack("/data-0.7.0.zip");
        List<String> settings = new ArrayList<>(List.of(identity("killed", "seventh-release")));
        String root = "r".repeat(40);
        settings.addAll(List.of("raft.hold_level=true", "auth.root_token=" + root));
        try (TestNode node = new TestNode(folder.resolve("config"), settings.toArray(String[]::new))) {
            node.awaitReady();
            String[] asRoot = {"Authorization", "Bearer " + root};
            for (int i = 0; i < 65; i++) {
                assertEquals(
                        201,
                        node.send("PUT", "/v1/kv/~" + i, "x".repeat(1 << 20), asRoot)
                                .statusCode());
            }

            String refusal = node.send(
                            "POST", "/v3/kv/deleterange", "{\"key\":\"fg==\",\"range_end\":\"fw==\"}", asRoot)
                    .body();

            assertTrue(refusal.contains("upgrade node1; or delete a part at a time"), refusal);
            assertEquals(200, node.send("HEAD", "/v1/kv/~0", "", asRoot).statusCode());
        }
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

    @ParameterizedTest
    @CsvSource({"/level-5.zip, third-release", "/level-7.zip, fifth-release"})
    void when_aKilledNodeOfALaterReleaseIsUpgraded_then_nothingIsMissing(String archive, String clusterId)
            throws Exception {
        TestNode.deleteTree(folder.resolve("killed"));
        unpack(archive);
        try (TestNode node = TestNode.settled(folder.resolve("config"), identity("killed", clusterId))) {
            assertEquals("value 30", node.send("GET", "/v1/kv/key0", null).body());
            assertEquals(404, node.send("GET", "/v1/kv/key1", null).statusCode());
            assertEquals(
                    "value 8", node.send("GET", "/v1/kv/key2?revision=10", null).body());
            assertIsBookedOnce(node);
            assertLeaseLasts(node);
        }
        try (Store store = Store.open(folder.resolve("killed/store"), clusterId, SMALL)) {
            assertEquals(34, store.revision());
            assertEquals(4, store.keys());
            store.view(StoreView::audit);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/level-8.zip, sixth-release, 2, 4, 37",
        "/data-0.7.0.zip, seventh-release, 3, 5, 38",
        "/data-0.8.0.zip, eighth-release, 3, 5, 38",
        "/data-0.9.0.zip, ninth-release, 3, 5, 38"
    })
    void when_aKilledNodeWithLongValuesAndALockIsUpgraded_then_nothingIsMissing(
            String archive, String clusterId, long oldRevision, long token, long revision) throws Exception {
        TestNode.deleteTree(folder.resolve("killed"));
        unpack(archive);
        try (TestNode node = TestNode.settled(folder.resolve("config"), identity("killed", clusterId))) {
            assertEquals(
                    "new".repeat(2_000), node.send("GET", "/v1/kv/long", null).body());
            assertEquals(
                    "old".repeat(2_000),
                    node.send("GET", "/v1/kv/long?revision=" + oldRevision, null)
                            .body());
            assertEquals("value 30", node.send("GET", "/v1/kv/key0", null).body());
            assertEquals(404, node.send("GET", "/v1/kv/key1", null).statusCode());
            assertIsBookedOnce(node);
            assertLeaseLasts(node);
            assertEquals(
                    409, node.send("POST", "/v1/locks/job", "{\"ttl\": \"1m\"}").statusCode());
            assertEquals(
                    200, node.send("PUT", "/v1/locks/job?token=" + token, null).statusCode());
        }
        try (Store store = Store.open(folder.resolve("killed/store"), clusterId, SMALL)) {
            assertEquals(revision, store.revision());
            assertEquals(6, store.keys());
            store.view(StoreView::audit);
        }
    }

    private static void assertLeaseLasts(TestNode node) {
        String lease = node.send("GET", "/v1/kv/worker", null)
                .headers()
                .firstValue("Kv-Lease")
                .orElseThrow();
        assertEquals(
                200,
                node.send("POST", "/v1/leases/" + lease + "/keepalive", null).statusCode());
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
