package io.trivet.server;

import static io.trivet.server.Move.call;
import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.server.http.etcd.EtcdApi;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet migrate} and the files of etcd, with another node in the place of etcd. MigrateIT has a real one. */
@Tag("release:etcd")
class MigrateCommandTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ALL = "{'key':'AA==','range_end':'AA=='}";
    private static final String ALL_STALE = ALL.replace("}", ",'serializable':true}");

    @TempDir
    private Path folder;

    private TestNode etcd;
    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        etcd = new TestNode(folder.resolve("etcd"), "cluster_id=old");
        node = new TestNode(folder.resolve("node"), "limits.max_value=64KiB");
        etcd.awaitLevel(Level.NEWEST);
        node.awaitLevel(Level.NEWEST);
        for (int i = 0; i < 40; i++) {
            etcd.send("PUT", "/v1/kv/" + i % 30, "value " + i);
        }
        call(etcd, "lease/grant", "{'ID':7,'TTL':600}");
        call(etcd, "kv/put", "{'key':'bG9jaw==','lease':7}");
    }

    @AfterEach
    void stop() {
        etcd.close();
        node.close();
    }

    private static String content(TestNode node) {
        JsonNode all = call(node, "kv/range", ALL_STALE);
        return all.at("/header/revision") + " " + all.path("kvs");
    }

    private Run migrate(String... options) {
        return trivet(Stream.concat(
                        Stream.of("migrate", "--from=127.0.0.1:" + etcd.port(), "--endpoint=127.0.0.1:" + node.port()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private Run finish(String... options) {
        return migrate(Stream.concat(Stream.of("--finish", "--quiet-for=1s"), Stream.of(options))
                .toArray(String[]::new));
    }

    private static void requireRefusal(String words, Run run) {
        run.fails(9);
        assertTrue(run.err().contains(words) && run.err().lines().count() == 1, run::toString);
    }

    private void awaitEqual() throws Exception {
        Poll.until(() -> content(etcd).equals(content(node)));
    }

    /** The copy may lack keys, or etcd's newest writes. */
    private void requireOnlyStaleReads() {
        for (HttpResponse<String> refused : List.of(
                node.send("GET", "/get?key=2", null),
                node.send("GET", "/v1/kv/2", null),
                node.send("GET", "/v1/kv/missing?wait=1s", null),
                node.send("GET", "/v1/kv?prefix=2", null),
                node.send("GET", "/v1/kv?count_only=true", null),
                node.send("GET", "/v1/kv", null, "Accept", "application/x-ndjson"),
                node.send("GET", "/v1/locks", null),
                node.send("GET", "/v1/leases", null),
                node.send("GET", "/v1/leases/ab", null),
                node.send("GET", "/v1/usage", null),
                node.send("GET", "/v1/watch?initial=true&until=now", null),
                node.send("POST", "/v1/txn", "{\"compare\":[{\"key\":\"2\",\"exists\":true}]}"),
                node.send("POST", "/v3/lease/timetolive", "{\"ID\":7}"),
                node.send("POST", "/v3/lease/leases", "{}"),
                node.send("POST", "/v3/kv/range", "{\"key\":\"Mg==\"}"),
                node.send("POST", "/v3/kv/range", ALL.replace('\'', '"')),
                node.send("POST", "/v3/kv/txn", "{\"success\":[{\"request_range\":{\"key\":\"Mg==\"}}]}"))) {
            assertTrue(
                    refused.statusCode() == 503 && refused.body().contains("migrate --finish"),
                    refused + " " + refused.body());
        }
        assertEquals(200, node.status("GET", "/v1/kv?consistency=stale", null));
        assertEquals(200, node.status("GET", "/v1/usage?consistency=stale", null));
        assertEquals(200, node.status("GET", "/readyz", null));
    }

    @Test
    void when_aMigrationIsFollowedAndFinished_then_theClusterGoesOnWhereEtcdWas() throws Exception {
        CompletableFuture<Run> following = CompletableFuture.supplyAsync(this::migrate, OwnThread::run);
        awaitEqual();
        etcd.send("DELETE", "/v1/kv?prefix=1", null);
        node.crashAndRestart();
        node.awaitReady();
        etcd.send("PUT", "/v1/kv/2", "later");
        awaitEqual();
        requireOnlyStaleReads();
        HttpResponse<String> refused = node.send("PUT", "/v1/kv/2", "x");
        assertTrue(refused.statusCode() == 503 && refused.body().contains("\"migrating\""), refused.body());

        finish().succeeds();
        assertEquals(0, following.get(1, TimeUnit.MINUTES).code());
        assertEquals(content(etcd), content(node));
        assertTrue(call(node, "lease/timetolive", "{'ID':7}").path("TTL").asLong() > 400);
        assertEquals(
                etcd.send("PUT", "/v1/kv/2", "x").headers().firstValue("Kv-Revision"),
                node.send("PUT", "/v1/kv/2", "x").headers().firstValue("Kv-Revision"));
        requireRefusal("the cluster lacks later writes to this etcd: the key '2'", finish());
    }

    @Test
    void when_theFirstWriteFollowsAMigration_then_theRevisionBeforeItIsStillRead_withItsLongKeys() throws Exception {
        etcd.send("PUT", "/v1/kv/" + "k".repeat(32 << 10), "long");
        finish().succeeds();
        requireReadableAfterAWrite();
    }

    /** Clients list anew after a migration or restore, and read their later pages at the revision of the first. */
    private void requireReadableAfterAWrite() {
        JsonNode first = call(node, "kv/range", ALL);
        node.send("PUT", "/v1/kv/3", "new");
        String atFirst =
                ALL.replace("}", ",'revision':" + first.at("/header/revision").asLong() + "}");
        assertEquals(
                call(etcd, "kv/range", ALL).path("kvs"),
                call(node, "kv/range", atFirst).path("kvs"));
    }

    /** Reads a lease during the migration, as the command does. */
    private JsonNode copiedLease(int id) {
        return call(node, "lease/timetolive", "{'ID':" + id + ",'keys':true}", EtcdApi.MIGRATOR, "true");
    }

    /** etcd may be lost at any moment, and a restore of the copy would then let the record expire at once. */
    @Test
    void when_aRecordIsFollowed_then_itsLeaseHasItsTtlAlready() throws Exception {
        CompletableFuture<Run> following = CompletableFuture.supplyAsync(this::migrate, OwnThread::run);
        awaitEqual();
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        for (int lease = 100; lease < 130; lease++) {
            call(etcd, "lease/grant", "{'ID':" + lease + ",'TTL':600}");
            call(etcd, "kv/put", "{'key':'bG9jaw==','lease':" + lease + "}");
            JsonNode copy;
            do { // without a pause, which would miss a TTL that is wrong for one step
                assertTrue(System.nanoTime() < end, "the copy does not follow");
                copy = copiedLease(lease);
            } while (copy.path("keys").isEmpty());
            assertEquals(600, copy.path("grantedTTL").asLong());
        }
        finish().succeeds();
        assertEquals(0, following.get(1, TimeUnit.MINUTES).code());
    }

    @Test
    void when_anotherCommandAborts_then_theFirstDoesNotTakeThatForAFinish() throws Exception {
        CompletableFuture<Run> following = CompletableFuture.supplyAsync(this::migrate, OwnThread::run);
        awaitEqual();
        migrate("--abort").succeeds();
        assertEquals(201, node.send("PUT", "/v1/kv/own", "x").statusCode());
        following.get(1, TimeUnit.MINUTES).fails(9, "aborted");
    }

    @Test
    void when_aWatchResumesAfterAnAbort_then_bothApisReportItAsCompacted() throws Exception {
        CompletableFuture<Run> following = CompletableFuture.supplyAsync(this::migrate, OwnThread::run);
        awaitEqual();
        long next = call(node, "kv/range", ALL_STALE).at("/header/revision").asLong() + 1;
        migrate("--abort").succeeds();
        etcd.send("PUT", "/v1/kv/2", "later");
        following.get(1, TimeUnit.MINUTES);
        node.send("PUT", "/v1/kv/2", "own");

        assertEquals(
                410,
                node.send("GET", "/v1/watch?prefix=&until=now&from=" + next, null)
                        .statusCode());
        HttpRequest watch = HttpRequest.newBuilder(node.uri("/v3/watch"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"create_request\":{\"key\":\"Mg==\",\"start_revision\":" + next + "}}"))
                .build();
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(watch, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            String afterCreation = lines.skip(1).findFirst().orElseThrow();
            assertEquals(
                    next + 1,
                    JSON.readTree(afterCreation).at("/result/compact_revision").asLong(),
                    afterCreation);
        }
    }

    @Test
    void when_aUserOfEtcdHasOnlyACertificate_then_itIsNotLockedOut() throws Exception {
        for (int i = 0; i < 3; i++) { // so the record with the lease is copied, and not followed
            etcd.send("PUT", "/v1/kv/2", "later");
        }
        call(etcd, "auth/user/add", "{'name':'root','password':'r'}");
        call(etcd, "auth/user/grant", "{'user':'root','role':'root'}");
        call(etcd, "auth/user/add", "{'name':'api','options':{'no_password':true}}");
        call(etcd, "auth/enable", "{}");
        requireRefusal("user api has only a certificate", finish("--from-user=root:r", "--allow-open"));
        assertEquals(600, copiedLease(7).path("grantedTTL").asLong());
        finish("--from-user=root:r", "--skip-users", "--allow-open").succeeds("users and roles do not come along");
    }

    @Test
    void when_programsStillWrite_then_itRefusesAndChangesNothing() throws Exception {
        CompletableFuture<Run> finishing =
                CompletableFuture.supplyAsync(() -> migrate("--finish", "--quiet-for=60s"), OwnThread::run);
        while (!finishing.isDone()) {
            etcd.send("PUT", "/v1/kv/busy", "x");
        }
        requireRefusal("programs still write to etcd: the key 'busy' has changed", finishing.get());
        assertEquals(201, node.send("PUT", "/v1/kv/own", "x").statusCode());
    }

    @Test
    void when_aValueIsAboveTheLimit_then_itsKeyIsNamedAndTheClusterStaysClosed() throws Exception {
        etcd.send("PUT", "/v1/kv/large", "x".repeat(70_000));
        for (int i = 0; i < 3; i++) { // so the copy meets it, and is not whole
            etcd.send("PUT", "/v1/kv/2", "later");
        }
        requireRefusal("the value of the key 'large' has 70000 bytes, and limits.max_value allows 65536", finish());
        assertEquals(503, node.send("PUT", "/v1/kv/own", "x").statusCode());

        requireOnlyStaleReads();
        assertEquals(503, node.send("GET", "/v1/snapshot", null).statusCode());
        Run saved = trivet("snapshot", "save", folder.resolve("part").toString(), "--data-dir=" + node.crashImage());
        assertTrue(saved.code() != 0 && saved.err().contains("only a part of etcd's keys"), saved::toString);

        migrate("--abort").succeeds();
        assertTrue(call(node, "kv/range", ALL).path("kvs").isEmpty());
        etcd.send("DELETE", "/v1/kv/large", null);
        finish().succeeds();
        assertEquals(content(etcd), content(node));
    }

    @Test
    void when_theCommandLineNamesTheWrongSide_then_oneSentenceSaysSo() throws Exception {
        String own = "127.0.0.1:" + node.port();
        requireRefusal("name the same cluster", trivet("migrate", "--from", own, "--endpoint", own));
        requireRefusal(
                "etcd is unavailable: http://127.0.0.1:",
                trivet("migrate", "--from", "127.0.0.1:" + FreePorts.some(1).get(0), "--endpoint", own));
        trivet("migrate", "--endpoint", own).fails(2);
        for (int i = 0; i < 30; i++) {
            node.send("PUT", "/v1/kv/own", "x");
            node.send("DELETE", "/v1/kv/own", null);
        }
        requireRefusal("revisions never go back", finish());
    }

    @Test
    void when_etcdRequiresPasswords_then_nothingIsCopiedUntilTheClusterRequiresTokens() throws Exception {
        call(etcd, "auth/user/add", "{'name':'root','password':'r'}");
        call(etcd, "auth/user/grant", "{'user':'root','role':'root'}");
        call(etcd, "auth/enable", "{}");
        String empty = content(node);

        requireRefusal("--allow-open", migrate("--from-user=root:r"));
        requireRefusal("lets every client in", finish("--from-user=root:r", "--skip-users"));
        assertEquals(empty, content(node));

        node.restartWith("auth.root_token=secret");
        node.awaitReady();
        finish("--from-user=root:r", "--token-file=" + Files.writeString(folder.resolve("token"), "secret"))
                .succeeds("finished");
    }

    @Test
    void when_theTokenFileIsRotatedLate_then_theCopyGoesOn() throws Exception {
        Path file = Files.writeString(folder.resolve("token"), "old");
        Path root = Files.writeString(folder.resolve("root"), "old");
        node.restartWith("auth.root_token_file=" + root);
        try (Running migrate = new Running(node, "migrate", "--from=" + etcd.uri(""), "--token-file=" + file)) {
            migrate.awaitPrinted("all records are copied");
            Files.writeString(root, "new");
            migrate.await(() -> {
                etcd.send("PUT", "/v1/kv/later", "1");
                return node.send("GET", "/metrics", null, "Authorization", "Bearer new")
                        .body()
                        .lines()
                        .anyMatch(line -> line.contains("grpc_code=\"Unauthenticated\""));
            });
            Files.writeString(file, "new");
            etcd.send("PUT", "/v1/kv/last", "1");
            migrate.await(() ->
                    node.status("GET", "/v1/kv/last?consistency=stale", null, "Authorization", "Bearer new") == 200);
        }
    }

    @Test
    void when_etcdHasUsers_then_theyComeWithTheirPasswords() throws Exception {
        call(etcd, "auth/user/add", "{'name':'root','password':'pässword'}");
        call(etcd, "auth/user/grant", "{'user':'root','role':'root'}");
        call(etcd, "auth/enable", "{}");
        requireRefusal("--from-user", finish());
        Path password = Files.writeString(folder.resolve("password"), "\uFEFFpässword\r\n");
        call(node, "auth/user/add", "{'name':'eve','password':'e'}");
        requireRefusal(
                "the cluster has users or roles of its own", finish("--from-user=root:pässword", "--allow-open"));
        call(node, "auth/user/delete", "{'name':'eve'}");
        finish("--from-user=root", "--from-password-file=" + password, "--allow-open")
                .succeeds();

        assertEquals(401, node.send("GET", "/v1/kv/2", null).statusCode());
        assertEquals(
                400,
                node.send("POST", "/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"wrong\"}")
                        .statusCode());
        String token = call(node, "auth/authenticate", "{'name':'root','password':'pässword'}")
                .path("token")
                .asText();
        node.crashAndRestart();
        node.awaitReady();
        assertEquals(
                31,
                call(node, "kv/range", ALL, "Authorization", token)
                        .path("count")
                        .asInt());
    }

    @Test
    void when_etcdWouldRestoreASnapshotWithAuthenticationOff_then_itIsRefusedUntilRootHasAPassword() throws Exception {
        Path backup = folder.resolve("backup");
        call(node, "auth/user/add", "{'name':'root','password':'r'}");
        call(node, "auth/user/grant", "{'user':'root','role':'root'}");
        call(node, "auth/enable", "{}");
        node.restartWith("auth.root_token=secret");
        node.awaitReady();
        String[] root = {"Authorization", "Bearer secret"};
        trivet(
                        "snapshot",
                        "save",
                        backup.toString(),
                        "--endpoint=127.0.0.1:" + node.port(),
                        "--token-file=" + Files.writeString(folder.resolve("token"), "secret"))
                .succeeds();
        node.close();
        trivet("restore", backup.toString(), "--config=" + node.configFile(), "--move-aside", "--tokens=drop")
                .succeeds();
        node.start();
        node.awaitReady();

        HttpResponse<String> refused = node.send("POST", "/v3/maintenance/snapshot", "{}", root);
        assertEquals(400, refused.statusCode());
        assertTrue(refused.body().contains("etcdctl user add root"), refused.body());
        call(node, "auth/user/add", "{'name':'root','password':'r'}", root);
        call(node, "auth/user/grant", "{'user':'root','role':'root'}", root);
        assertEquals(200, node.status("POST", "/v3/maintenance/snapshot", "{}", root));
    }

    @Test
    void when_aSnapshotOfEtcdIsRestored_then_itsRecordsAreThereAndAWatchBeginsAtOnce() throws Exception {
        call(etcd, "auth/user/add", "{'name':'ann','password':'a'}");
        etcd.send("PUT", "/v1/kv/" + "k".repeat(32 << 10), "long");
        Path file = folder.resolve("snapshot.db");
        try (OutputStream out = Files.newOutputStream(file)) {
            for (String line : etcd.send("POST", "/v3/maintenance/snapshot", "{}")
                    .body()
                    .lines()
                    .toList()) {
                out.write(JSON.readTree(line).at("/result/blob").binaryValue());
            }
        }
        assertEquals(
                32,
                JSON.readTree(trivet("snapshot", "inspect", "--json", file.toString())
                                .out())
                        .path("keys")
                        .asInt());
        trivet("snapshot", "verify", file.toString()).succeeds();
        node.close();
        trivet("restore", file.toString(), "--config", node.configFile().toString(), "--move-aside", "--tokens=keep")
                .succeeds("authentication is off in this file");
        node.start();
        node.awaitReady();

        JsonNode all = call(node, "kv/range", ALL);
        assertEquals(call(etcd, "kv/range", ALL).path("kvs"), all.path("kvs"));
        try (RawGrpc grpc = new RawGrpc(node.port())) {
            int watch = grpc.begin(RawGrpc.WATCH);
            grpc.send(
                    watch,
                    WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("2"))
                                    .setStartRevision(all.at("/header/revision").asLong()))
                            .build());
            assertTrue(WatchResponse.parseFrom(grpc.next(watch).message()).getCreated());
            requireReadableAfterAWrite();
            node.send("PUT", "/v1/kv/2", "new");
            WatchResponse next = WatchResponse.parseFrom(grpc.next(watch).message());
            assertEquals(1, next.getEventsCount(), next::toString);
        }
    }
}
