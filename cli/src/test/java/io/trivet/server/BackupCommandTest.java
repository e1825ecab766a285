package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.trivet.server.failure.ExitCode;
import io.trivet.statemachine.checkpoint.BackupFile;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet snapshot} and {@code trivet restore} as an operator runs them, against a node of its own. */
class BackupCommandTest {
    private static final String END = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";

    @TempDir
    private Path folder;

    @Test
    void when_backupIsSavedAndRestored_then_theNewClusterGoesOnAboveIt() throws Exception {
        Path file = folder.resolve("saved");
        try (TestNode node = new TestNode(folder.resolve("old"))) {
            node.awaitReady();
            put(node, "k", "one");
            put(node, "k", "two");
            put(node, "other", "three");
            Run save = save(node, file).succeeds("revision 4, 2 keys");
            assertTrue(save.err().contains("written ") && save.err().contains("/s, "), save.err());
            put(node, "k", "after the backup");
        }
        assertFalse(Files.exists(folder.resolve("saved.part")));
        TestNode restored = new TestNode(folder.resolve("new"));
        restored.close();
        assertOneSentence(ExitCode.DATA_DIRECTORY, restore(restored, file));
        restore(restored, file, "--move-aside", "--bump-revision", "5_00").succeeds();
        restored.start();
        restored.awaitReady();
        RawHttp.Answer got = get(restored, "/v1/kv/k");
        assertEquals("two", got.text());
        assertEquals("\"3\"", got.header("ETag"));
        assertEquals("504", got.header("Kv-Revision"));
        assertEquals(410, get(restored, "/v1/kv/k?revision=1").status());
        assertEquals("505", put(restored, "k", "three").header("Kv-Revision"));
        restored.close();
        assertEquals(
                1,
                names(folder.resolve("new"))
                        .filter(name -> name.startsWith("data.aside-"))
                        .count());
    }

    /** A client that knows a record by its revision would take another one for it. */
    @Test
    @Tag("gate")
    void when_aChosenBumpIsTooLow_then_itIsExactButWarns() throws Exception {
        Path file = folder.resolve("saved");
        TestNode node = new TestNode(folder.resolve("node"));
        node.awaitReady();
        put(node, "k", "old");
        save(node, file).succeeds();
        node.close();
        restore(node, file, "--move-aside", "--bump-revision", "1000000").succeeds();
        node.start();
        node.awaitReady();
        assertEquals("1000003", put(node, "k", "first").header("Kv-Revision"));
        node.close();

        Run chosen = restore(node, file, "--move-aside", "--bump-revision", "1000000");
        chosen.succeeds();
        assertTrue(chosen.err().contains("warning: the node that was here is at revision 1000003"), chosen.err());
        Run corrected = restore(node, file, "--move-aside", "--bump-revision", "3000000");
        corrected.succeeds();
        assertFalse(corrected.err().contains("warning"), corrected.err());
        node.start();
        node.awaitReady();
        assertEquals("3000003", put(node, "k", "second").header("Kv-Revision"));
        node.close();
    }

    /** Puts enough records for the next snapshot, and waits for it. It may be there before the last of them. */
    private static void putUntilSnapshot(TestNode node, int firstKey) throws Exception {
        Path snapshots = node.config().dataDir().resolve("raft").resolve("snapshot");
        List<String> before = snapshots(snapshots);
        for (int i = firstKey; i < firstKey + 45; i++) {
            put(node, "k" + i, "value");
        }
        Poll.until(
                () -> !snapshots(snapshots).isEmpty() && !snapshots(snapshots).equals(before));
    }

    private static List<String> snapshots(Path folder) throws IOException {
        return names(folder).filter(name -> name.startsWith("snapshot_")).toList();
    }

    @Test
    void when_fileExists_then_onlyForceReplacesIt() throws Exception {
        Path file = Files.writeString(folder.resolve("saved"), "precious");
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            node.awaitReady();
            assertOneSentence(ExitCode.CONFIGURATION, save(node, file));
            assertEquals("precious", Files.readString(file));
            save(node, file, "--force").succeeds();
            BackupFile.verify(file, bytes -> {});
        }
    }

    @Test
    void when_rootRestoresForAnotherUser_then_theFolderStaysThatUsers() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can give files away");
        Path file = folder.resolve("saved");
        Path data = folder.resolve("node/data");
        TestNode node = new TestNode(folder.resolve("node"));
        node.awaitReady();
        save(node, file).succeeds();
        node.close();
        new NodeUser("nobody").ownAll(data);
        restore(node, file, "--move-aside").succeeds();
        try (Stream<Path> restored = Files.walk(data)) {
            for (Path each : restored.toList()) {
                assertEquals("nobody", Files.getOwner(each).getName(), each::toString);
            }
        }
    }

    @Test
    @Tag("gate")
    void when_backupsAreKeptInAFolder_then_theNewestAreLeftAndCanBeRestored() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            node.awaitReady();
            awaitMembersAreWritten(node);
            for (int i = 1; i <= 4; i++) {
                put(node, "k", "value " + i);
                Run saved = save(node, backups, "--keep", "2").succeeds();
                assertEquals(Math.min(i, 2), names(backups).count());
                assertEquals(
                        i <= 2 ? 0 : 1,
                        saved.out()
                                .lines()
                                .filter(line -> line.startsWith("deleted "))
                                .count(),
                        saved.out());
            }
        }
        List<String> left = names(backups).sorted().toList();
        assertTrue(left.get(0).matches("test-[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z-4\\.trivet"), left.toString());
        assertTrue(left.get(1).endsWith("Z-5.trivet"), left.toString());
        TestNode restored = new TestNode(folder.resolve("new"));
        restored.close();
        restore(restored, backups.resolve(left.get(0)), "--move-aside").succeeds();
        restored.start();
        restored.awaitReady();
        assertEquals("value 3", get(restored, "/v1/kv/k").text());
        restored.close();
    }

    @Test
    @Tag("gate:backup")
    void when_aNodeStartsWithoutItsDisk_then_theLastBackupOfItsDataStays() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (TestNode node = TestNode.settled(folder.resolve("mounted"))) {
            awaitMembersAreWritten(node);
            put(node, "k", "precious");
            save(node, backups, "--keep", "1").succeeds();
        }
        Path good = backups.resolve(names(backups).findFirst().orElseThrow());
        try (TestNode node = TestNode.settled(folder.resolve("unmounted"))) {
            awaitMembersAreWritten(node);
            for (String reason : List.of("its revision 2 is higher", "another incarnation", "another incarnation")) {
                Run saved = save(node, backups, "--keep", "1").succeeds();
                assertTrue(Files.exists(good), saved.out());
                assertTrue(saved.err().contains("trivet: kept " + good + ": "), saved.err());
                assertTrue(saved.err().contains(reason), saved.err());
                assertEquals(2, names(backups).count());
                put(node, "k", "new");
            }
        }
    }

    @Test
    void when_noBackupCanBeTaken_then_oldOnesStay() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            node.awaitReady();
            save(node, backups, "--keep", "1").succeeds();
        }
        List<String> before = names(backups).toList();
        String nobody = "http://127.0.0.1:" + FreePorts.one();
        assertOneSentence(ExitCode.CLUSTER, snapshot("save", backups, "--keep", "1", "--endpoint=" + nobody));
        assertEquals(before, names(backups).toList());
    }

    @Test
    void when_noNodeAnswers_then_eachIsNamedAndNothingIsLeft() throws Exception {
        Path file = Files.writeString(folder.resolve("saved"), "precious");
        String nobody = "http://127.0.0.1:" + FreePorts.one();
        Run failed = snapshot("save", file, "--force", "--endpoint=" + nobody, "--endpoint=" + nobody);
        assertEquals(ExitCode.CLUSTER.code(), failed.code());
        assertEquals(
                2, failed.err().lines().filter(line -> line.contains(nobody)).count(), failed.err());
        assertEquals("precious", Files.readString(file));
        assertEquals(1, names(folder).count());
    }

    /** One that ends early, one that says nothing, one that sends something else: the next one is asked. */
    @Test
    @Tag("gate")
    void when_nodesFailOnTheWay_then_theNextIsAsked() throws Exception {
        Path file = folder.resolve("saved");
        String head = "HTTP/1.1 200 OK\r\nContent-Length: ";
        try (TestNode node = new TestNode(folder.resolve("node"));
                Answering early = new Answering(head + "1000\r\n\r\ntrivet-backup 1\n");
                Answering silent = new Answering("");
                Answering other = new Answering(head + "5\r\n\r\nhello")) {
            node.awaitReady();
            Run saved = snapshot(
                    "save",
                    file,
                    "--patience",
                    "3 s",
                    "--endpoint=" + early.url(),
                    "--endpoint=" + silent.url(),
                    "--endpoint=" + other.url(),
                    "--endpoint=" + node.uri(""));
            saved.succeeds();
            assertEquals(
                    3,
                    saved.err()
                            .lines()
                            .filter(line -> line.contains("asking the next node"))
                            .count(),
                    saved.err());
            BackupFile.verify(file, bytes -> {});
        }
    }

    /** A node makes one backup at a time. */
    @Test
    void when_allNodesMakeOtherBackups_then_saveWaitsUntilOneIsFree() throws Exception {
        Path first = folder.resolve("first");
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            node.awaitReady();
            save(node, first).succeeds();
        }
        AtomicInteger requests = new AtomicInteger();
        HttpServer busy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        busy.createContext("/", exchange -> {
            boolean isFree = requests.incrementAndGet() > 1;
            byte[] body = isFree ? Files.readAllBytes(first) : "{\"code\":\"backup_running\"}".getBytes(UTF_8);
            exchange.getResponseHeaders().set("Kv-Revision", "1");
            exchange.getResponseHeaders()
                    .set("Content-Type", isFree ? "application/octet-stream" : "application/problem+json");
            exchange.sendResponseHeaders(isFree ? 200 : 429, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        busy.start();
        try {
            Path second = folder.resolve("second");
            String url = "http://127.0.0.1:" + busy.getAddress().getPort();
            snapshot("save", second, "--endpoint=" + url).succeeds();
            assertEquals(-1, Files.mismatch(first, second));
        } finally {
            busy.stop(0);
        }
    }

    @Test
    void when_targetCannotBeWritten_then_itIsOneSentence() throws Exception {
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            assertOneSentence(
                    ExitCode.STORAGE, save(node, folder.resolve("no such folder/saved")), "no such file or directory");
        }
    }

    /**
     * A node's store lags its log by all that was not flushed yet; what was acknowledged may be in the log alone. The log is
     * cut behind the snapshot before the last.
     */
    @Test
    void when_nodeWasKilled_then_aBackupOfItsFolderHoldsEveryAcknowledgedWrite() throws Exception {
        Path file = folder.resolve("saved");
        Path image;
        try (TestNode node = new TestNode(folder.resolve("node"), "raft.snapshot_log_entries=40")) {
            node.awaitReady();
            putUntilSnapshot(node, 0);
            putUntilSnapshot(node, 45);
            for (int i = 90; i < 100; i++) {
                put(node, "k" + i, "value");
            }
            assertOneSentence(
                    ExitCode.DATA_DIRECTORY,
                    snapshot("save", file, "--data-dir=" + node.config().dataDir()));
            image = node.crashImage();
        }
        Files.delete(image.resolve("LOCK")); // a folder that is only read has nothing made in it
        Map<String, String> before = content(image);
        snapshot("save", file, "--data-dir=" + image).succeeds();
        assertEquals(before, content(image));
        assertEquals(2, names(folder).count());
        BackupFile backup = BackupFile.verify(file, bytes -> {});
        assertEquals(101, backup.manifest().revision());
        assertEquals(100, backup.manifest().keys());
        snapshot("verify", file).succeeds();
    }

    @Test
    void when_onlyTheCopyOfTheIdentityIsLeft_then_theDirectoryCanBeSaved() throws Exception {
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            node.awaitReady();
            put(node, "k", "value");
        }
        Path data = folder.resolve("node/data");
        Files.delete(data.resolve("node.json"));
        snapshot("save", folder.resolve("saved"), "--data-dir=" + data).succeeds(", 1 keys");
    }

    @Test
    void when_logIsGone_then_noBackupIsMadeOfTheFolder() throws Exception {
        Path file = folder.resolve("saved");
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            node.awaitReady();
            put(node, "k", "value");
            Path image = node.crashImage();
            TestNode.deleteTree(image.resolve("raft/log"));
            assertOneSentence(ExitCode.DATA_DIRECTORY, snapshot("save", file, "--data-dir=" + image));
            assertEquals(1, names(folder).count());
        }
    }

    @Test
    void when_folderIsNoNodes_then_itIsRefused() throws Exception {
        assertOneSentence(ExitCode.DATA_DIRECTORY, snapshot("save", folder.resolve("saved"), "--data-dir=" + folder));
        assertEquals(0, names(folder).count());
    }

    @Test
    void when_backupIsInspectedOrVerified_then_bothTellTheSame() throws Exception {
        Path file = folder.resolve("saved");
        try (TestNode node = new TestNode(folder.resolve("node"))) {
            node.awaitReady();
            put(node, "k", "one");
            put(node, "k", "two");
            awaitMembersAreWritten(node);
            node.awaitLevel(Level.NEWEST); // it is written too, and would be in the second backup alone
            save(node, file).succeeds();
        }
        JsonNode inspected = report("inspect", file);
        JsonNode verified = report("verify", file);
        Path offline = folder.resolve("offline");
        snapshot("save", offline, "--data-dir=" + folder.resolve("node/data")).succeeds();
        JsonNode other = report("verify", offline);
        assertFalse(inspected.get("verified").booleanValue());
        assertTrue(verified.get("verified").booleanValue());
        assertEquals(64, verified.get("content_sha256").textValue().length());
        assertEquals(verified.get("content_sha256"), other.get("content_sha256"));
        assertEquals(1, verified.get("superseded").intValue());
        assertEquals(2, verified.get("changes").intValue());
        for (JsonNode one : new JsonNode[] {inspected, verified}) {
            assertEquals("test", one.get("cluster_id").textValue());
            assertEquals(3, one.get("revision").longValue());
            assertEquals(1, one.get("keys").longValue());
            assertEquals(Files.size(file), one.get("bytes").longValue());
            assertEquals(64, one.get("sha256").textValue().length());
            assertTrue(one.get("parts").size() > 0);
        }
        Path named = Files.copy(file, folder.resolve("gesichert-\u00e4"));
        String json = snapshot("inspect", named, "--json").out();
        assertTrue(json.chars().allMatch(character -> character < 0x80) && json.endsWith("}\n"), json);
        assertEquals(
                named.toString(), new ObjectMapper().readTree(json).get("file").textValue());
        Files.delete(named);
        String text = snapshot("inspect", file).out();
        assertTrue(text.contains("revision             3"), text);
        assertEquals(3, names(folder).count(), "verify leaves nothing behind");
    }

    @Test
    void when_fileIsDamaged_then_itIsNeitherVerifiedNorRestored() throws Exception {
        Path file = folder.resolve("saved");
        TestNode node = new TestNode(folder.resolve("node"));
        node.awaitReady();
        put(node, "k", "value");
        save(node, file).succeeds();
        node.close();
        byte[] whole = Files.readAllBytes(file);
        Map<String, String> before = content(node.config().dataDir());
        byte[] flipped = whole.clone();
        flipped[whole.length - 1000] ^= 4;
        for (byte[] damaged :
                new byte[][] {flipped, Arrays.copyOf(whole, whole.length - 1), "hello".getBytes(StandardCharsets.UTF_8)
                }) {
            Files.write(file, damaged);
            assertOneSentence(ExitCode.BACKUP, snapshot("verify", file));
            assertOneSentence(ExitCode.BACKUP, restore(node, file, "--move-aside"));
        }
        snapshot("inspect", folder.resolve("nothing")).fails(ExitCode.BACKUP.code());
        assertEquals(before, content(node.config().dataDir()));
    }

    @Test
    void when_commandLineIsWrong_then_itIsExitCode2() throws Exception {
        trivet("snapshot").fails(2);
        trivet("snapshot", "save").fails(2);
        trivet("snapshot", "save", "x", "--endpoint", "127.0.0.1").fails(2);
        trivet("snapshot", "save", "x", "--endpoint", "http://a", "--data-dir", "b")
                .fails(2);
        trivet("restore", "x").fails(2);
        trivet("restore", "x", "--config", folder.resolve("nothing").toString()).fails(2);
        TestNode node = new TestNode(folder.resolve("node"));
        node.close();
        for (String wrong : new String[] {"-1", "1.5", "1k"}) {
            restore(node, folder, "--bump-revision", wrong).fails(2);
        }
        trivet("snapshot", "save", "x", "--patience", "soon")
                .fails(2, "'--patience': must be a duration from 1s to 24h, but is \"soon\"");
        for (String wrong : new String[] {"0", "-1", "x", ""}) {
            Run keep = snapshot("save", folder, "--keep", wrong);
            keep.fails(2, "'--keep': must be an integer from 1 to ");
        }
        for (String[] other : new String[][] {{"--force"}, {"--data-dir", "b"}}) {
            Run keep = trivet(with(other, "snapshot", "save", folder.toString(), "--keep", "2"));
            keep.fails(2);
            assertTrue(keep.err().startsWith("--keep goes neither with --force nor with --data-dir\n"), keep.err());
        }
        assertOneSentence(ExitCode.CONFIGURATION, snapshot("save", node.configFile(), "--keep", "2"));
        for (String command : List.of("snapshot", "snapshot save", "snapshot inspect", "snapshot verify", "restore")) {
            trivet((command + " --help").split(" ", -1)).succeeds();
        }
    }

    private static Run snapshot(String command, Path file, String... more) {
        return trivet(with(more, "snapshot", command, file.toString()));
    }

    private static JsonNode report(String command, Path file) throws IOException {
        return new ObjectMapper().readTree(snapshot(command, file, "--json").out());
    }

    private static Run save(TestNode node, Path file, String... more) {
        return snapshot("save", file, with(more, "--endpoint=" + node.uri("")));
    }

    private static Run restore(TestNode node, Path file, String... more) {
        return trivet(with(
                more, "restore", file.toString(), "--config", node.configFile().toString()));
    }

    private static String[] with(String[] more, String... first) {
        return Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    @Tag("gate")
    void when_aNodeHasNoQuorum_then_itGivesABackupOnRequestAndSaysItsAge() throws Exception {
        Path file = folder.resolve("saved");
        try (TestCluster cluster = new TestCluster(folder)) {
            assertEquals(201, cluster.ask(0, "PUT", "/v1/kv/k", "v").status());
            assertEquals(200, cluster.ask(0, "GET", "/v1/kv/k", "").status());
            cluster.stop(1);
            cluster.stop(2);
            String node = "--endpoint=127.0.0.1:" + cluster.port(0);
            Run saved = snapshot("save", file, node, "--stale").succeeds();
            assertTrue(
                    saved.out().contains("1 keys") && saved.err().contains("may lack the writes of the last "),
                    saved.out() + saved.err());
        }
    }

    @Test
    @Tag("gate:backup")
    void when_aNodeHasNoQuorum_then_itGivesNoSnapshotForEtcd() throws Exception {
        String snapshot = "/v3/maintenance/snapshot";
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.stop(1);
            cluster.stop(2);
            Poll.until(() -> cluster.ask(0, "GET", "/readyz", "").text().contains("no leader is known"));
            var refused = cluster.ask(0, "POST", snapshot, "{}");
            assertEquals(503, refused.status());
            assertTrue(refused.text().contains("trivet snapshot save --stale"), refused.text());

            cluster.stop(0);
            cluster.start(0);
            assertEquals(503, cluster.ask(0, "POST", snapshot, "{}").status());
        }
    }

    private static void assertOneSentence(ExitCode code, Run failed, String... texts) {
        failed.fails(code.code(), texts);
        assertEquals(
                1,
                failed.err().lines().filter(line -> line.startsWith("trivet: ")).count(),
                failed.err());
        assertFalse(failed.err().contains("Exception") || failed.err().contains("\tat "), failed.err());
    }

    private static Stream<String> names(Path of) throws IOException {
        try (Stream<Path> entries = Files.list(of)) {
            return entries.map(path -> path.getFileName().toString()).toList().stream();
        }
    }

    /** Every file below a folder, with its bytes. */
    private static Map<String, String> content(Path root) throws IOException {
        Map<String, String> content = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.filter(Files::isRegularFile).toList()) {
                content.put(
                        root.relativize(path).toString(),
                        new String(Files.readAllBytes(path), StandardCharsets.ISO_8859_1));
            }
        }
        return content;
    }

    private static RawHttp.Answer put(TestNode node, String key, String value) throws IOException {
        RawHttp.Answer answer = RawHttp.exchange(
                node.port(), "PUT /v1/kv/" + key + END + "Content-Length: " + value.length() + "\r\n\r\n" + value);
        assertTrue(answer.status() == 201 || answer.status() == 204, answer.text());
        return answer;
    }

    /** A new cluster writes its members into its log a moment after it has begun to serve. */
    private static void awaitMembersAreWritten(TestNode node) throws Exception {
        String body = "{\"id\":\"solo\",\"raft\":\"127.0.0.1:1\",\"http\":\"127.0.0.1:2\"}";
        String add = "POST /v1/cluster/members" + END + "Content-Length: " + body.length() + "\r\n\r\n" + body;
        Poll.until(() -> RawHttp.exchange(node.port(), add).text().contains("member_exists"));
    }

    private static RawHttp.Answer get(TestNode node, String path) throws IOException {
        return RawHttp.exchange(node.port(), "GET " + path + END + "\r\n");
    }

    /** A server that answers one request with these bytes and, if there were any, closes the connection. */
    private static final class Answering implements AutoCloseable {
        private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        private final String answer;

        Answering(String answer) throws IOException {
            this.answer = answer;
            CompletableFuture.runAsync(this::serve, OwnThread::run);
        }

        String url() {
            return "http://127.0.0.1:" + server.getLocalPort();
        }

        private void serve() {
            try (Socket client = server.accept()) {
                client.getInputStream().read(new byte[1024]);
                client.getOutputStream().write(answer.getBytes(StandardCharsets.ISO_8859_1));
                if (answer.isEmpty()) {
                    client.getInputStream().read(); // until the client goes away
                }
            } catch (IOException e) {
                return; // the test is over
            }
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }
}
