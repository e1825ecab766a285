package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.RawHttp.Answer;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that stops and starts again in this process; kill -9 is for the tests with processes of their own. */
class RestartTest {
    private static final String END = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";

    @TempDir
    private Path folder;

    /**
     * A leader without followers answers ReadIndex with the commit index it knows, which is 0 right after a start: the
     * first read came before the log was replayed and found an old value.
     */
    @Test
    @Tag("gate")
    void when_readComesRightAfterACrash_then_itSeesEveryAcknowledgedWrite() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            for (int round = 0; round < 3; round++) {
                String value = "round " + round;
                for (int i = 0; i < 10; i++) {
                    putHundred(node, "filler" + i, value);
                }
                assertTrue(put(node, "k", value).status() < 300);
                node.crashAndRestart();
                Answer answer = get(node, "/v1/kv/k?timeout=20s");
                while (answer.status() == 503) {
                    answer = get(node, "/v1/kv/k?timeout=20s");
                }
                assertEquals(value, answer.text());
            }
        }
    }

    @Test
    void when_aNewClusterHoldsItsLevel_then_itStaysAtTheFloor() throws Exception {
        try (TestNode node = TestNode.ready(folder, "raft.hold_level=true")) {
            assertEquals(201, put(node, "k", "one").status());
            String cluster = get(node, "/v1/cluster").text();
            assertTrue(cluster.contains("\"level\":" + Level.FLOOR + ",\"members\""), cluster);
        }
    }

    @Test
    void when_nodeRestarts_then_revisionsGoOn() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            assertEquals("2", put(node, "k", "one").header("Kv-Revision"));
            node.restart();
            node.awaitReady();
            assertEquals("2", get(node, "/v1/kv/k").header("Kv-Revision"));
            assertEquals("3", put(node, "k", "two").header("Kv-Revision"));
            node.restart();
            node.awaitReady();
            assertEquals("one", get(node, "/v1/kv/k?revision=2").text());
        }
    }

    /** As after a downgrade: a service manager must not start it over and over. */
    @Test
    void when_theStoreIsOfANewerRelease_then_theNodeEndsForGood() throws Exception {
        TestNode node = new TestNode(folder);
        node.close();
        Path store = node.config().dataDir().resolve("store");
        try (Database database = Database.open(store, new StoreOptions(1 << 20, 1 << 20, 1 << 20));
                Batch batch = database.batch()) {
            Meta.putLevel(batch, Level.NEWEST + 1);
            database.write(batch);
            database.flush();
        }
        Refusal refusal = assertThrows(Refusal.class, node::start);
        assertEquals(ExitCode.DATA_DIRECTORY, refusal.exitCode());
        assertEquals(
                "the store in " + store + " has format version " + (Meta.NEWEST_FORMAT + 1)
                        + ", this build reads up to " + Meta.NEWEST_FORMAT + ": upgrade this node",
                refusal.getMessage());
    }

    @Test
    @Tag("gate")
    void when_nodeHasTakenSnapshots_then_restartKeepsEverything() throws Exception {
        try (TestNode node = TestNode.ready(folder, "raft.snapshot_log_entries=100")) {
            int writes = 300;
            for (int i = 0; i < writes; i++) {
                put(node, "k" + i % 100, "value " + i);
            }
            Path snapshots = node.config().dataDir().resolve("raft/snapshot");
            awaitSnapshot(snapshots);
            node.restart();
            node.awaitReady();
            assertEquals(String.valueOf(1 + writes), get(node, "/v1/kv/k0").header("Kv-Revision"));
            for (int i = 0; i < 100; i++) {
                assertEquals(
                        "value " + (writes - 100 + i), get(node, "/v1/kv/k" + i).text());
            }
        }
    }

    @Test
    @Tag("gate")
    void when_onlyOneKeyIsOverwritten_then_thePastIsCompacted() throws Exception {
        try (TestNode node = TestNode.ready(
                folder, "retention.revisions=100", "retention.min_age=200ms", "retention.interval=50ms")) {
            for (int i = 0; i < 500; i++) {
                put(node, "k", "value " + i);
            }
            Poll.until(() -> get(node, "/v1/kv/k?revision=10").text().contains("\"code\":\"compacted\""));
            assertEquals("value 448", get(node, "/v1/kv/k?revision=450").text());
            assertEquals("value 499", get(node, "/v1/kv/k").text());
        }
    }

    @Test
    @Tag("gate")
    void when_nodeStops_then_requestsUnderWayAreAnsweredAndNewOnesRefused() throws Exception {
        TestNode node = TestNode.ready(folder);
        try (RawHttp waiting = new RawHttp(node.port());
                RawHttp asking = new RawHttp(node.port())) {
            awaitInFlight(asking, 1); // a request counts until a moment after its answer, on another I/O thread
            waiting.send("GET /v1/kv/k?consistency=stale&timeout=3s" + END + "Kv-Min-Revision: 5\r\n\r\n");
            awaitInFlight(asking, 2);
            Thread stop = new Thread(node::close);
            stop.start();
            assertEquals(504, waiting.read().status(), "answered, not cut off");
            stop.join();
        }
    }

    /** Blocks until there are so many, with the question. */
    private static void awaitInFlight(RawHttp asking, int requests) throws Exception {
        String awaited = "\ntrivet_http_requests_in_flight " + requests + ".0\n";
        Poll.until(() -> {
            asking.send("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n");
            return asking.read().text().contains(awaited);
        });
    }

    @Test
    void when_folderIsInUse_then_secondNodeIsRefused() throws Exception {
        try (TestNode node = new TestNode(folder)) {
            Refusal refused = assertThrows(
                    Refusal.class, () -> Node.start(node.config(), Host.DEFAULT).awaitStart());
            assertEquals(ExitCode.DATA_DIRECTORY, refused.exitCode());
            assertTrue(refused.getMessage().contains("in use"), refused.getMessage());
        }
    }

    @Test
    void when_folderIsAnothersOrNewerOrLostItsLog_then_nodeIsRefused() throws Exception {
        TestNode node = stoppedWithRecord();
        Path identity = node.config().dataDir().resolve("node.json");
        String checked = Files.readString(identity);
        String own = checked.replaceAll(",\\s*\"crc32c\" : \"\\w+\"", ""); // as releases up to 0.5.0 write it

        Files.delete(identity.resolveSibling("node.json.copy"));
        assertRefused(node, identity, checked.replace("solo", "sole"), "its checksum differs");
        assertRefused(node, identity, own.replace("solo", "node7"), "belongs to node node7");
        assertRefused(node, identity, own.replace("\"test\"", "\"other\""), "belongs to cluster other");
        assertRefused(node, identity, own.replaceAll("\"format\" : [0-9]+", "\"format\" : 99"), "newer version");
        Files.deleteIfExists(identity.resolveSibling("node.json.copy"));
        Files.writeString(identity, own.substring(0, own.length() / 2));
        assertRefused(node, ExitCode.DATA_DIRECTORY, "is damaged");
        Files.writeString(identity, own);

        Path raft = node.config().dataDir().resolve("raft");
        Path vote = raft.resolve("meta/raft_meta");
        byte[] content = Files.readAllBytes(vote);
        Files.delete(vote);
        assertRefused(node, ExitCode.STORAGE, "forgotten its vote");
        Files.createDirectories(vote.getParent());
        Files.write(vote, content);
        TestNode.deleteTree(raft.resolve("log"));
        assertRefused(node, ExitCode.DATA_DIRECTORY, "lost its raft log");
        Files.createDirectories(raft.resolve("log"));
        assertRefused(node, ExitCode.DATA_DIRECTORY, "lost its raft log");
        Files.delete(vote);
        assertRefused(node, ExitCode.DATA_DIRECTORY, "lost entries");
        TestNode.deleteTree(raft);
        assertRefused(node, ExitCode.DATA_DIRECTORY, "lost its raft log");
    }

    @Test
    void when_theLogIsOlderThanTheStore_then_nodeIsRefused() throws Exception {
        TestNode node = new TestNode(folder);
        node.close();
        Path log = node.config().dataDir().resolve("raft/log");
        Path older = folder.resolve("older");
        TestNode.copyAsCrashed(log, older);
        node.start();
        for (int i = 0; i < 10; i++) {
            put(node, "k", "value");
        }
        node.close();
        TestNode.deleteTree(log);
        Files.move(older, log);
        assertRefused(node, ExitCode.DATA_DIRECTORY, "lost entries");
    }

    @Test
    void when_voteIsDamaged_then_nodeIsRefused() throws Exception {
        TestNode node = stoppedWithRecord();
        Files.write(node.config().dataDir().resolve("raft/meta/raft_meta"), new byte[] {1, 2, 3});
        assertRefused(node, ExitCode.STORAGE, "the node cannot start from");
    }

    /** A full disk must not keep a node from starting only because it says once more whose folder this is. */
    @Test
    void when_nodeRestarts_then_itsIdentityIsNotWrittenAgain() throws Exception {
        TestNode node = TestNode.ready(folder);
        node.close();
        Path identity = node.config().dataDir().resolve("node.json");
        Object file = Files.readAttributes(identity, BasicFileAttributes.class).fileKey();
        node.start();
        node.close();
        assertEquals(
                file, Files.readAttributes(identity, BasicFileAttributes.class).fileKey());
    }

    @Test
    void when_logIsDamaged_then_nodeIsRefusedAndSaysWhere() throws Exception {
        TestNode node = stoppedWithRecord();
        Path file = node.config().dataDir().resolve("raft/log/0000000001.segment");
        byte[] log = Files.readAllBytes(file);
        log[40] ^= 1;
        Files.write(file, log);
        assertRefused(node, ExitCode.STORAGE, "0000000001.segment is damaged at byte 0");
    }

    /** A node whose store cannot be read ends itself; it neither guesses nor goes on with errors. */
    @Test
    @Tag("gate")
    void when_storeIsDamaged_then_nodeEndsAndNeverServesOtherBytes() throws Exception {
        TestNode node = TestNode.ready(folder);
        for (int i = 0; i < 500; i++) {
            put(node, "k" + i, ("value " + i + " ").repeat(20));
        }
        node.close();
        try (Stream<Path> files = Files.list(node.config().dataDir().resolve("store"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".sst")).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                for (int i = bytes.length / 5; i < bytes.length / 5 + 16; i++) {
                    bytes[i] ^= 0x5A;
                }
                Files.write(file, bytes);
            }
        }
        try {
            node.restartWith("storage.repair=false");
        } catch (Refusal e) {
            assertEquals(ExitCode.STORAGE, e.exitCode());
            return;
        }
        for (int read = 0; node.fatal() == null; read++) {
            assertTrue(read < 5_000, "the damage was not noticed");
            int i = read % 500;
            Answer answer = get(node, "/v1/kv/k" + i);
            assertTrue(answer.status() == 200 || answer.status() == 503, answer.toString());
            assertTrue(
                    answer.status() != 200 || answer.text().equals(("value " + i + " ").repeat(20)), answer.toString());
        }
        assertTrue(node.fatal().contains("cannot be read"), node.fatal());
        node.abandon();
    }

    private static void assertRefused(TestNode node, ExitCode code, String why) {
        Refusal refused = assertThrows(Refusal.class, node::start);
        assertEquals(code, refused.exitCode(), refused.getMessage());
        assertTrue(refused.getMessage().contains(why), refused.getMessage());
    }

    @Test
    void when_portIsTaken_then_nodeSaysWhich() throws Exception {
        try (TestNode node = new TestNode(folder.resolve("a"))) {
            int port = node.config().self().raft().port();
            TestNode second = new TestNode(folder.resolve("b"));
            second.close();
            Refusal http = assertThrows(
                    Refusal.class, () -> new TestNode(folder.resolve("c"), "members[0].http=127.0.0.1:" + node.port()));
            assertEquals(ExitCode.ADDRESS, http.exitCode());
            assertTrue(http.getMessage().contains("http address 127.0.0.1:" + node.port()), http.getMessage());
            Refusal raft = assertThrows(
                    Refusal.class, () -> new TestNode(folder.resolve("d"), "members[0].raft=127.0.0.1:" + port));
            assertEquals(ExitCode.ADDRESS, raft.exitCode());
            assertTrue(raft.getMessage().contains("raft address 127.0.0.1:" + port), raft.getMessage());
        }
    }

    private static void assertRefused(TestNode node, Path identity, String content, String why) throws Exception {
        Files.writeString(identity, content);
        assertRefused(node, ExitCode.DATA_DIRECTORY, why);
    }

    private static void awaitSnapshot(Path folder) throws Exception {
        Poll.until(() -> {
            try (Stream<Path> files = Files.list(folder)) {
                return files.anyMatch(file -> file.getFileName().toString().startsWith("snapshot_"));
            }
        });
    }

    private static Answer put(TestNode node, String key, String value) throws Exception {
        return RawHttp.exchange(
                node.port(),
                "PUT /v1/kv/" + key + "?timeout=20s" + END + "Content-Length: " + value.length() + "\r\n\r\n" + value);
    }

    /** A hundred times one after the other, on one connection. */
    private static void putHundred(TestNode node, String key, String value) throws Exception {
        String put = "PUT /v1/kv/%s?timeout=20s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(key, value.length(), value);
        try (RawHttp http = new RawHttp(node.port())) {
            http.send(put.repeat(100));
            for (int i = 0; i < 100; i++) {
                assertTrue(http.read().status() < 300);
            }
        }
    }

    private static Answer get(TestNode node, String path) throws Exception {
        return RawHttp.exchange(node.port(), "GET " + path + END + "\r\n");
    }

    private TestNode stoppedWithRecord() throws Exception {
        TestNode node = TestNode.ready(folder);
        put(node, "k", "v");
        node.close();
        return node;
    }

    @Test
    @Tag("gate")
    void when_theOnlyNodeCannotOpenItsStore_then_itMakesItAnewFromItsLog() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            put(node, "k", "kept");
            node.abandon();
            Files.writeString(node.config().dataDir().resolve("store/CURRENT"), "MANIFEST-999999\n");

            node.start();

            node.awaitReady();
            assertEquals("kept", get(node, "/v1/kv/k").text());
            assertTrue(get(node, "/v1/cluster").text().contains("from its own sound files"));
        }
    }

    @Test
    void when_theOnlyNodeCannotTellWhatWasDamaged_then_itStaysDown() throws Exception {
        TestNode node = stoppedWithRecord();
        Files.writeString(node.config().dataDir().resolve("raft/damaged"), "[{");
        assertRefused(node, ExitCode.DATA_DIRECTORY, "cannot repair itself without another member");
    }
}
