package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    private String[] arguments(LocalCluster cluster, String... more) {
        String nodes =
                cluster.nodes().stream().map(node -> node.http().toString()).collect(Collectors.joining(","));
        return Stream.concat(Stream.of("migrate", "--from=" + etcd.address(), "--endpoint=" + nodes), Stream.of(more))
                .toArray(String[]::new);
    }

    private void follow(LocalCluster cluster) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(ProjectRoot.find().folder().resolve("bin/trivet").toString()));
        command.addAll(List.of(arguments(cluster)));
        migrate = new ProcessBuilder(command)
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
            return Etcd.content(node).equals(content);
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
            URI node = cluster.nodes().get(0).http();
            follow(cluster);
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
            follow(cluster);
            awaitEqual(node);

            fill("many/", 1_010, 0); // more than one revision may delete here
            Etcd.repeat(etcd.address(), "del", "--prefix", "many/");
            Etcd.repeat(etcd.address(), "put", "last", "write");
            awaitEqual(node);
            assertTrue(
                    log().contains("etcd has compacted revision") && log().contains("one step: copying what differs"),
                    this::log);

            String before = Etcd.content(etcd.address());
            Tool.project(Clusters.PATIENCE, "bin/trivet", arguments(cluster, "--finish"))
                    .checked();
            assertTrue(migrate.waitFor(1, TimeUnit.MINUTES) && migrate.exitValue() == 0, this::log);
            assertEquals(before, Etcd.content(etcd.address()));
            cluster.nodes().forEach(NodeProcess::kill9);
            Clusters.revive(cluster);
            assertEquals(before, Etcd.content(node));
            assertTrue(
                    Etcd.etcdctl(node, "lease", "keep-alive", "--once", lease).contains("TTL(3600)"));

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
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("migrate-overlong", 1))) {
            Tool.project(Clusters.PATIENCE, "bin/trivet", arguments(cluster, "--finish"))
                    .checked();
            assertEquals(
                    Etcd.content(etcd.address()),
                    Etcd.content(cluster.nodes().get(0).http()));
        }
    }

    @Test
    void when_etcdWasReplacedBehindTheCopy_then_theComparisonFindsIt() throws Exception {
        etcdctl("put", "k", "first");
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("migrate-differs", 1))) {
            URI node = cluster.nodes().get(0).http();
            follow(cluster);
            Poll.until("all is copied", () -> log().contains("all records are copied"));
            kill9();
            etcd.kill9();
            Files.move(folder.resolve("etcd"), folder.resolve("replaced"));
            etcd = etcd.again();
            etcdctl("put", "k", "other");

            Tool finish = Tool.project(Clusters.PATIENCE, "bin/trivet", arguments(cluster, "--finish"))
                    .checked();
            assertTrue(finish.output().contains("the key 'k' differs"), finish.output());
            assertEquals(Etcd.content(etcd.address()), Etcd.content(node));
        }
    }
}
