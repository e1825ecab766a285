package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.directory.DataFiles;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.StoreOptions;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes whose files are damaged, and no operator. A node that would exit is started again, as systemd does it. */
class RepairTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LONG = "v".repeat(3_000);

    @TempDir
    private Path folder;

    private TestCluster cluster;

    private void start(String... settings) throws Exception {
        List<String> all = new ArrayList<>(List.of("raft.election_timeout=1s"));
        all.addAll(List.of(settings));
        cluster = new TestCluster(folder, null, all.toArray(String[]::new));
        put(0, "long", LONG);
    }

    @AfterEach
    void stop() {
        Map<Integer, String> exits = cluster.exits();
        cluster.close();
        assertEquals(Map.of(), exits);
    }

    private void put(int node, String key, String value) throws Exception {
        Poll.until(() -> cluster.ask(node, "PUT", "/v1/kv/" + key, value).status() / 100 == 2);
    }

    private void assertValue(int node, String key, String value) throws Exception {
        Poll.until(() -> cluster.ask(node, "GET", "/v1/kv/" + key, "").status() != 503);
        assertEquals(value, cluster.ask(node, "GET", "/v1/kv/" + key, "").text());
    }

    private JsonNode status(int node) throws Exception {
        return JSON.readTree(cluster.ask(node, "GET", "/v1/cluster", "").text());
    }

    private JsonNode member(int asked, int node) throws Exception {
        return status(asked).path("members").path(node);
    }

    private void beginCheck(int node) throws Exception {
        Poll.until(() -> cluster.ask(node, "POST", "/v1/cluster/check", "").status() == 202);
    }

    /** All have compared their replicas since their starts, and found them equal. */
    private void awaitEqual() throws Exception {
        Poll.until(() -> {
            List<JsonNode> checks = status(0).path("members").findValues("check");
            return checks.size() == TestCluster.MEMBERS
                    && checks.stream().distinct().count() == 1
                    && checks.get(0).path("verdict").asText().equals("equal")
                    && !checks.get(0).path("running").asBoolean();
        });
    }

    /** Starts a node, and returns what it says of its repair. */
    private JsonNode repair(int node, String damage) throws Exception {
        cluster.restart(node, List.of());
        return assertRepaired(node, damage);
    }

    private JsonNode assertRepaired(int node, String damage) throws Exception {
        assertValue(node, "long", LONG);
        JsonNode repair = member(node, node).path("repair");
        assertEquals(damage, repair.path("damage").asText(), repair::toString);
        return repair;
    }

    private Path find(int node, String directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.data(node).resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void flip(Path file, long position) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(position);
            int old = open.read();
            open.seek(position);
            open.write(old ^ 1);
        }
    }

    private void flipInLog(int node, String text) throws IOException {
        Path log = find(node, "raft/log", ".segment");
        flip(log, Files.readString(log, StandardCharsets.ISO_8859_1).indexOf(text));
    }

    /** Has each node's log begin after a snapshot that has the long value. */
    private void awaitCompactedLogs() throws Exception {
        for (int snapshot = 0; snapshot < 3; snapshot++) {
            List<Path> before = snapshots();
            Poll.until(() -> {
                put(0, "filler", "");
                return snapshots().stream().noneMatch(before::contains);
            });
        }
    }

    private List<Path> snapshots() throws IOException {
        List<Path> newest = new ArrayList<>();
        for (int node = 0; node < TestCluster.MEMBERS; node++) {
            newest.add(cluster.data(node)
                    .resolve("" + DataFiles.newestSnapshot(cluster.data(node).resolve("raft/snapshot"))));
        }
        return newest;
    }

    /** With the right checksums, as a bug or bad memory would. */
    private void editValue(int node) {
        try (Database database = Database.open(
                        cluster.data(node).resolve("store"), new StoreOptions(1 << 20, 1 << 20, 1 << 20));
                Database.Batch batch = database.batch()) {
            byte[] key = "edited".getBytes(StandardCharsets.US_ASCII);
            byte[] row = database.get(Family.LATEST, key);
            row[row.length - 1]++;
            batch.put(Family.LATEST, key, row);
            database.write(batch);
            database.flush();
        }
    }

    private void awaitReadiness(int node, String text) throws Exception {
        Poll.until(() -> {
            try {
                return cluster.ask(node, "GET", "/readyz", "").text().contains(text);
            } catch (IOException e) {
                return false; // it does not listen yet
            }
        });
    }

    private String hash(int node) throws Exception {
        return JSON.readTree(cluster.ask(node, "POST", "/v3/maintenance/hashkv", "{}")
                        .text())
                .get("hash")
                .asText();
    }

    @Test
    void when_aBitOfTheLogIsFlipped_then_theNodeRepairsItselfAndTheOperatorLearnsOfIt() throws Exception {
        start();
        put(0, "later", "1");
        assertValue(2, "later", "1");

        flipInLog(2, LONG);
        beginCheck(0);

        assertTrue(cluster.awaitExit(2).contains("segment is damaged"));
        JsonNode repair = repair(2, "log");
        assertTrue(Files.exists(
                cluster.data(2).resolve(repair.path("aside").asText()).resolve("raft/log")));
        assertTrue(status(0)
                .path("alerts")
                .findValuesAsText("summary")
                .contains("n2 found damage (log), and repaired it 0s ago"));
        assertTrue(cluster.ask(2, "GET", "/metrics", "")
                .text()
                .contains("trivet_repair_last_timestamp_seconds{damage=\"log\"} 1"));
    }

    @Test
    @Tag("gate:repair")
    void when_aFileOfTheSnapshotIsDamaged_then_theNodeFindsItAndCopiesAnother() throws Exception {
        start("raft.snapshot_log_entries=5");
        for (int i = 0; i < 9; i++) {
            put(0, "large", "f".repeat(1 << 20));
        }
        Poll.until(() -> {
            put(0, "filler", "");
            return Stream.of(0, 1, 2)
                    .allMatch(node -> Files.notExists(cluster.data(node).resolve("raft/log/0000000001.segment")));
        });
        cluster.stop(1);
        flip(find(1, "raft/snapshot", ".blob"), 70);

        cluster.start(1);

        String exit = cluster.awaitExit(1);
        assertTrue(exit.contains("blob"), exit);
        put(0, "meanwhile", "1");
        cluster.restart(1, List.of());
        assertValue(1, "long", LONG);
        String action = member(1, 1).at("/repair/action").asText();
        assertTrue(action.startsWith("copied the data of n"), action);
        assertValue(1, "meanwhile", "1");
        awaitEqual();
    }

    @Test
    @Tag("gate")
    void when_oneReplicaDiffers_then_itIsOutvotedAndRepaired() throws Exception {
        start();
        put(0, "edited", "1");
        assertValue(2, "edited", "1");
        assertEquals(hash(0), hash(2));
        cluster.stop(2);
        editValue(2);

        cluster.start(2);
        assertTrue(cluster.awaitExit(2).contains("differs from those of n0 and n1"));

        repair(2, "outvoted");
        assertValue(2, "edited", "1");
        assertEquals(hash(0), hash(2));
        awaitEqual();
    }

    @Test
    @Tag("gate:repair")
    void when_aWrongReplicaWasCopied_then_theTwoDoNotOutvoteTheRightOne() throws Exception {
        start("raft.snapshot_log_entries=5");
        put(0, "edited", "1");
        awaitCompactedLogs();
        awaitEqual();
        cluster.stop(0);
        cluster.stop(1);
        cluster.stop(2);
        editValue(1);
        cluster.start(1);
        cluster.start(2);
        Poll.until(() -> status(1).path("alerts").findValuesAsText("name").contains("TrivetReplicasDiffer"));
        assertNotEquals(hash(1), hash(2));
        assertTrue(cluster.ask(1, "POST", "/v3/maintenance/alarm", "{}").text().contains("CORRUPT"));
        Poll.until(() ->
                cluster.ask(1, "POST", "/v1/cluster/leader", "{\"to\":\"n1\"}").status() == 200);
        for (int snapshot = 0; snapshot < 3; snapshot++) {
            Path before = snapshots().get(1);
            Poll.until(() -> {
                put(1, "filler", "");
                return !snapshots().get(1).equals(before);
            });
        }

        cluster.restart(0, List.of());

        assertValue(0, "edited", "2");
        Poll.until(() -> member(0, 0).at("/check/verdict").asText().equals("equal"));
        long index = member(0, 0).at("/check/index").asLong();
        Poll.until(() -> member(2, 2).at("/check/index").asLong() >= index
                && !member(2, 2).at("/check/running").asBoolean());
        assertEquals("different", member(2, 2).at("/check/verdict").asText());
        assertValue(2, "edited", "1");
    }

    @Test
    @Tag("gate")
    void when_twoLogsAreDamagedAndTheThirdLacksTheirEntries_then_allIsRepaired() throws Exception {
        start();
        cluster.stop(2);
        for (String value : List.of("first", "second", "third", "fourth", "last")) {
            put(0, "k", value + " value");
        }
        cluster.stop(0);
        cluster.stop(1);
        flipInLog(0, "first value");
        flipInLog(1, "fourth value");
        cluster.start(2);

        CompletableFuture<Void> first = cluster.begin(0);
        awaitReadiness(0, "waits for a member that has the entries");
        assertTrue(member(2, 0).path("damaged").asBoolean());
        cluster.begin(1).join();
        first.join();

        for (int node = 0; node < TestCluster.MEMBERS; node++) {
            assertValue(node, "k", "last value");
        }
        assertRepaired(0, "log");
        assertRepaired(1, "log");
        awaitEqual();
    }

    @Test
    @Tag("gate")
    void when_anOlderCopyIsPutBack_then_theNodeVotesOnlyAfterAllVotersHaveResponded() throws Exception {
        start();
        cluster.stop(2);
        cluster.stop(1);
        TestNode.copyAsCrashed(cluster.data(1), folder.resolve("copy"));
        cluster.start(1);
        put(0, "k", "acknowledged");
        cluster.stop(1);
        cluster.stop(0);
        TestNode.deleteTree(cluster.data(1));
        Files.move(folder.resolve("copy"), cluster.data(1));
        cluster.start(0);

        CompletableFuture<Void> forgetful = cluster.begin(1);
        awaitReadiness(1, "waits for the voters");
        cluster.stop(0);
        cluster.start(2);
        assertEquals(503, cluster.ask(2, "GET", "/v1/kv/k?timeout=2s", "").status());
        assertFalse(forgetful.isDone());
        cluster.start(0);
        forgetful.join();

        assertRepaired(1, "forgotten");
        assertValue(1, "k", "acknowledged");
    }

    @Test
    @Tag("gate:repair")
    void when_theMemberThatKnowsBetterStartsLater_then_theForgetfulNodeStops() throws Exception {
        start();
        cluster.stop(2);
        cluster.stop(1);
        TestNode.copyAsCrashed(cluster.data(1), folder.resolve("copy"));
        cluster.start(1);
        put(0, "k", "acknowledged");
        cluster.stop(1);
        cluster.stop(0);
        TestNode.deleteTree(cluster.data(1));
        Files.move(folder.resolve("copy"), cluster.data(1));
        cluster.start(1);

        cluster.start(0);

        assertTrue(cluster.awaitExit(1).contains("has forgotten"));
        cluster.start(2);
        repair(1, "forgotten");
        assertValue(1, "k", "acknowledged");
    }

    @Test
    @Tag("gate:repair")
    void when_theDiskHasLostTheLastWriteOrTheWholeVote_then_theNodeRepairsItself() throws Exception {
        start();
        put(0, "k", "the last value");
        assertValue(1, "k", "the last value");
        cluster.stop(1);
        Path log = find(1, "raft/log", ".segment");
        byte[] bytes = Files.readAllBytes(log);
        Arrays.fill(
                bytes, new String(bytes, StandardCharsets.ISO_8859_1).indexOf(LONG) + 2_000, bytes.length, (byte) 0);
        Files.write(log, bytes);
        repair(1, "forgotten");
        assertValue(1, "k", "the last value");

        cluster.stop(1);
        Files.delete(cluster.data(1).resolve("raft/meta/raft_meta"));
        repair(1, "vote");
        awaitEqual();
    }

    @Test
    @Tag("gate")
    void when_aThirdRepairIsNeededInADay_then_theNodeStaysDown() throws Exception {
        start();
        Path vote = cluster.data(2).resolve("raft/meta/raft_meta");
        cluster.stop(2);
        flip(vote, 27);
        repair(2, "vote");
        cluster.stop(2);
        flip(cluster.data(2).resolve("node.json"), 100);
        repair(2, "identity");
        cluster.stop(2);
        flip(vote, 27);

        assertRefused(2, "its disk is bad");
    }

    @Test
    @Tag("gate:repair")
    void when_repairIsOff_then_anOutvotedNodeStaysDown() throws Exception {
        start("storage.repair=false");
        put(0, "edited", "1");
        assertValue(2, "edited", "1");
        cluster.stop(2);
        editValue(2);
        cluster.start(2);
        cluster.awaitExit(2);

        assertRefused(2, "storage.repair is off");
    }

    private void assertRefused(int node, String why) {
        Refusal refused = (Refusal) assertThrows(ExecutionException.class, () -> cluster.start(node))
                .getCause();
        assertEquals(ExitCode.DATA_DIRECTORY, refused.exitCode());
        assertTrue(refused.getMessage().contains(why), refused::getMessage);
    }

    /** The file then looks as if a crash had torn a write that was never acknowledged. */
    @Test
    @Tag("gate:repair")
    void when_theScrubHasMissedTheLastEntry_then_theNodeDoesNotGoOnWithoutIt() throws Exception {
        start();
        awaitEqual();
        cluster.stop(2);
        put(0, "k", "the last value");
        cluster.stop(0);
        awaitReadiness(1, "no leader is known"); // as the leader it would read the entry before the scrub does
        Path log = find(1, "raft/log", ".segment");
        byte[] bytes = Files.readAllBytes(log);
        Arrays.fill(
                bytes, new String(bytes, StandardCharsets.ISO_8859_1).indexOf("the last value"), bytes.length, (byte)
                        0);
        Files.write(log, bytes);
        Poll.until(() -> Files.exists(cluster.data(1).resolve("raft/damaged")));
        cluster.stop(1);
        Files.delete(cluster.data(1).resolve("raft/meta/applied")); // it is not synced

        cluster.start(2);
        CompletableFuture<Void> damaged = cluster.begin(1);
        awaitReadiness(1, "waits for the voters");
        cluster.start(0);
        damaged.join();
        assertValue(1, "k", "the last value");
    }

    @Test
    @Tag("gate:repair")
    void when_twoRunningNodesAreDamaged_then_theyRepairThemselvesInTurn() throws Exception {
        start();
        put(0, "later", "1");
        cluster.stop(0);
        put(1, "later", "2");
        for (int node : List.of(1, 2)) {
            flipInLog(node, LONG);
        }
        beginCheck(1);
        Poll.until(() -> status(1).findValues("damaged").size() == 2);
        put(1, "later", "3"); // the quorum needs both
        assertEquals(Map.of(), cluster.exits());

        cluster.start(0);
        cluster.awaitExit(1);
        put(2, "later", "4");
        assertEquals(Map.of(), cluster.exits());
        repair(1, "log");
        cluster.awaitExit(2);
        repair(2, "log");
    }
}
