package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.junit.TrivetCluster;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.it.Clusters;
import io.trivet.torture.it.InProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet migrate} from a real etcd. */
@Tag("release:etcd")
class MigrateIT {
    @TempDir
    private Path folder;

    @AutoClose
    private Etcd etcd;

    private Process migrate;

    @BeforeEach
    void startEtcd() throws IOException {
        etcd = Etcd.start(folder);
    }

    @AfterEach
    void stop() {
        if (migrate != null) {
            kill9();
        }
    }

    private Tool finish(String nodes) {
        return Tool.of("bin/trivet", "migrate", "--from", etcd.address(), "--endpoint", nodes, "--finish")
                .checked();
    }

    private void follow(String nodes) throws IOException {
        String launcher = ProjectRoot.find().launcher().toString();
        migrate = new ProcessBuilder(launcher, "migrate", "--from=" + etcd.address(), "--endpoint=" + nodes)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("migrate.log").toFile()))
                .start();
    }

    private void kill9() {
        migrate.destroyForcibly().onExit().join();
    }

    private void awaitEqual(URI node) {
        String content = Etcd.content(etcd.address());
        Poll.until("the cluster equals etcd", () -> {
            assertTrue(migrate.isAlive(), this::log);
            return Etcd.content(node, "--consistency=s").equals(content);
        });
    }

    private String log() {
        return Unchecked.get(() -> Files.readString(folder.resolve("migrate.log")));
    }

    /** A hundred keys in each revision. */
    private void fill(String prefix, int hundreds, int valueBytes) throws Exception {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Base64.Encoder base64 = Base64.getEncoder();
        for (int revision = 0; revision < hundreds; revision++) {
            String start = prefix + revision + "/";
            String puts = IntStream.range(0, 100)
                    .mapToObj(i -> "{\"request_put\":{\"key\":\"%s\",\"value\":\"%s\"}}"
                            .formatted(
                                    base64.encodeToString((start + i).getBytes(StandardCharsets.UTF_8)),
                                    base64.encodeToString(new byte[valueBytes])))
                    .collect(Collectors.joining(",", "{\"success\":[", "]}"));
            HttpRequest request = HttpRequest.newBuilder(etcd.address().resolve("/v3/kv/txn"))
                    .POST(HttpRequest.BodyPublishers.ofString(puts))
                    .build();
            assertEquals(
                    200,
                    client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
        }
    }

    private String etcdctl(String... command) {
        return Etcd.etcdctl(etcd.address(), command);
    }

    private String revision() {
        return etcdctl("get", "x", "-w", "json").replaceAll("(?s).*\"revision\":([0-9]+).*", "$1");
    }

    @Test
    void when_allIsKilledInTurnAndEtcdDeletesAndCompacts_then_theClusterEndsUpEqual() throws Exception {
        fill("old/", 12, 3_000);
        String lease = etcdctl("lease", "grant", "3600").split(" ", -1)[1];
        etcdctl("put", "lock", "mine", "--lease=" + lease);
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("migrate", 3))) {
            String nodes = ClientAccess.to(cluster).endpoints();
            URI node = cluster.nodes().get(0).http();
            follow(nodes);
            fill("live/", 20, 10);
            etcdctl("del", "--prefix", "old/");
            awaitEqual(node);

            etcd.kill9();
            etcd = etcd.again();
            cluster.nodes().forEach(NodeProcess::kill9);
            fill("live/", 5, 20);
            Clusters.revive(cluster);
            awaitEqual(node);

            kill9();
            etcdctl("del", "--prefix", "live/1");
            fill("new/", 3, 10);
            etcdctl("compaction", revision());
            follow(nodes);
            awaitEqual(node);

            fill("many/", 1_010, 0); // more than one revision may delete here
            Etcd.repeat(etcd.address(), "del", "--prefix", "many/");
            Etcd.repeat(etcd.address(), "put", "last", "write");
            awaitEqual(node);
            assertTrue(
                    log().contains("etcd has compacted revision") && log().contains("one step: copying what differs"),
                    this::log);

            String before = Etcd.content(etcd.address());
            finish(nodes);
            assertTrue(migrate.waitFor(1, TimeUnit.MINUTES) && migrate.exitValue() == 0, this::log);
            assertEquals(before, Etcd.content(etcd.address()));
            cluster.nodes().forEach(NodeProcess::kill9);
            Clusters.revive(cluster);
            assertEquals(before, Etcd.content(node));
            assertTrue(Etcd.etcdctl(node, "lease", "keep-alive", "--once", lease)
                    .matches("(?s).*TTL\\((3600|359\\d)\\).*"));

            Etcd.etcdctl(node, "put", "last", "next");
            String watch = "timeout 5 "
                    + String.join(" ", Etcd.command(node.toString(), "watch", "last", "--rev=" + revision()))
                    + " | head -6";
            assertEquals(
                    List.of("PUT", "last", "write", "PUT", "last", "next"),
                    Tool.of("sh", "-c", watch).output().lines().toList());
        }
    }

    @Test
    void when_overlongKeysWereDeleted_then_theyStopNothing() throws Exception {
        fill("long/" + "x".repeat(13_000), 1, 0);
        etcdctl("del", "--prefix", "long/");
        etcdctl("put", "k", "v");
        try (TrivetCluster cluster = InProcess.cluster(1).start()) {
            String nodes = cluster.endpoints()[0];
            finish(nodes);
            assertEquals(Etcd.content(etcd.address()), Etcd.content(URI.create(nodes)));
        }
    }

    @Test
    void when_etcdHasKeysOfTheV2Api_then_theyAreLeftBehindOnlyOnRequest() throws Exception {
        etcd.kill9();
        etcd.launch().environment().put("ETCD_ENABLE_V2", "true");
        etcd = etcd.again();
        Tool written = Tool.of("curl", "-sf", "-XPUT", etcd.address() + "/v2/keys/service/leader", "-d", "value=db1");
        assumeTrue(written.exitCode() == 0, "etcd 3.6 has no v2 API");
        etcdctl("put", "k", "v");
        try (TrivetCluster cluster = InProcess.cluster(1).start()) {
            String nodes = cluster.endpoints()[0];
            Tool refused = Tool.of("bin/trivet", "migrate", "--from", etcd.address(), "--endpoint", nodes, "--finish");
            assertEquals(9, refused.exitCode(), refused::toString);
            assertTrue(refused.toString().contains("v2 API, such as /service"), refused::toString);

            Tool.of("bin/trivet", "migrate", "--from", etcd.address(), "--endpoint", nodes, "--finish", "--skip-v2")
                    .checked();
            assertEquals(Etcd.content(etcd.address()), Etcd.content(URI.create(nodes)));
        }
    }

    @Test
    void when_etcdWasReplacedBehindTheCopy_then_theComparisonFindsIt() throws Exception {
        etcdctl("put", "k", "first");
        try (TrivetCluster cluster = InProcess.cluster(1).start()) {
            String nodes = cluster.endpoints()[0];
            URI node = URI.create(nodes);
            follow(nodes);
            Poll.until("all is copied", () -> log().contains("all records are copied"));
            kill9();
            etcd.kill9();
            Files.move(folder.resolve("etcd"), folder.resolve("replaced"));
            etcd = etcd.again();
            etcdctl("put", "k", "other");

            Tool finish = finish(nodes);
            assertTrue(finish.output().contains("the key 'k' differs"), finish.output());
            assertEquals(Etcd.content(etcd.address()), Etcd.content(node));
        }
    }
}
