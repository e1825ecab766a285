package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.testing.SeaweedFs;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/archive.md, with real nodes and a real S3 server. */
@Tag("gate:backup")
class ArchiveIT {
    private static final String SECRET = "a planted secret";

    @TempDir
    Path directory;

    private final Map<String, String> variables = new HashMap<>();
    private Process archiver;

    @BeforeEach
    void createKey() {
        Page key = page("Archive continuously");
        variables.put("TMPDIR", directory.toString());
        variables.put("PUBLIC", run(new Page(List.of(key.blocks().get(0) + "echo \"$PUBLIC\"")), 0));
    }

    @AfterEach
    void kill() {
        if (archiver != null) {
            archiver.destroyForcibly().onExit().join();
        }
    }

    private Page page(String heading) {
        Page page = Page.section("docs/archive.md", heading);
        for (String file : List.of("key.txt", "before.trivet", "shop.ndjson")) {
            page = page.replace(file, directory.resolve(file).toString());
        }
        return page;
    }

    private String run(Page page, int block) {
        return page.run(block, variables);
    }

    private Tool archive(String command, String... arguments) {
        List<String> words = new ArrayList<>(List.of("bin/trivet", "archive", command, variables.get("URL")));
        words.addAll(List.of(arguments));
        return Tool.run(Clusters.PATIENCE, variables, words);
    }

    private void startArchiver(LocalCluster cluster) throws IOException {
        variables.put(
                "ENDPOINT",
                cluster.nodes().stream().map(node -> node.http().toString()).collect(Collectors.joining(",")));
        String command = page("Archive continuously").blocks().get(1).strip();
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "exec bin/" + command + " --interval 200ms")
                .directory(ProjectRoot.find().directory().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("archiver.log").toFile()));
        builder.environment().put("TRIVET_BUILD", "never");
        builder.environment().putAll(variables);
        archiver = builder.start();
    }

    /** Waits until the cluster says that all writes so far are archived. */
    private void awaitComplete(LocalCluster cluster) throws IOException {
        double now = System.currentTimeMillis() / 1e3 + 1; // a report takes time on its way
        try {
            Poll.until("the archive is complete", () -> {
                assertTrue(archiver.isAlive());
                return cluster.nodes().stream()
                        .anyMatch(node -> node.alive()
                                && node.client()
                                                .metric("trivet_archive_complete_timestamp_seconds")
                                                .orElse(0)
                                        > now);
            });
        } finally {
            System.out.println(Files.readString(directory.resolve("archiver.log")));
        }
    }

    private static void put(LocalCluster cluster, String key, String value) {
        cluster.operator().call("put " + key, client -> client.put(key, value, WriteOptions.PLAIN));
    }

    private static String found(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertTrue(matcher.find(), text);
        return matcher.group(1);
    }

    @Test
    void when_aPrefixWasDeleted_then_theManualBringsItBackFromS3() throws Exception {
        try (SeaweedFs server = SeaweedFs.start(directory.resolve("s3"));
                LocalCluster cluster = Clusters.start(ClusterSpec.of("archive-s3", 3))) {
            variables.putAll(server.environment());
            variables.put("URL", "s3://" + SeaweedFs.BUCKET + "/trivet");
            put(cluster, "shop/in-the-base", "old");
            startArchiver(cluster);
            awaitComplete(cluster);

            NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
            leader.kill9();
            put(cluster, "shop/after-an-election", "new");
            kill();
            put(cluster, "shop/without-an-archiver", "newest");
            startArchiver(cluster);
            String from = Instant.now().toString();
            Tool.run(
                            Clusters.PATIENCE,
                            variables,
                            List.of("bash", "-c", "bin/trivet delete --prefix shop/ --endpoint $ENDPOINT"))
                    .checked();
            put(cluster, "other", "stays");
            awaitComplete(cluster);

            Page recovery = page("Recover deleted records").replace("2026-12-31 14:00 UTC", from);
            variables.put(
                    "BEFORE", String.valueOf(Long.parseLong(found("\t(\\d+)\tdelete\tshop/", run(recovery, 0))) - 1));
            run(recovery, 1);
            assertEquals("old", text(cluster, "shop/in-the-base"));
            assertEquals("new", text(cluster, "shop/after-an-election"));
            assertEquals("newest", text(cluster, "shop/without-an-archiver"));
            assertEquals("stays", text(cluster, "other"));
            assertFalse(run(page("Verify the archive"), 0).contains("gap:"));

            variables.put("AWS_SECRET_ACCESS_KEY", "wrong");
            Tool refused = archive("run", "--unencrypted", "--endpoint", variables.get("ENDPOINT"));
            assertEquals(2, refused.exitCode());
            assertTrue(refused.messages().contains("secret access key"), refused.messages());
        }
    }

    private static String text(LocalCluster cluster, String key) {
        return cluster.operator().call("get " + key, client -> client.get(key)).text();
    }

    @Test
    void when_allServersAreLost_then_theArchiveRestoresThem_andAnEmptyClusterHidesNothing() throws Exception {
        Path objects = directory.resolve("archive");
        Path backup = directory.resolve("latest.trivet");
        String[] latest = {
            backup.toString(),
            "--latest",
            "--identity",
            directory.resolve("key.txt").toString()
        };
        variables.put("URL", objects.toString());
        try (LocalCluster cluster = Clusters.start(ClusterSpec.of("archive-loss", 1))) {
            NodeProcess node = cluster.nodes().get(0);
            put(cluster, "in-the-base", SECRET);
            startArchiver(cluster);
            awaitComplete(cluster);
            put(cluster, "in-the-log", SECRET);
            awaitComplete(cluster);
            assertOnlyAgeOpens(objects);
            String timeline =
                    found("timeline (\\S+):", archive("list").checked().output());

            node.kill9();
            node.destroyData();
            Clusters.revive(cluster);
            awaitComplete(cluster);
            Tool ambiguous = archive("extract", latest);
            assertTrue(ambiguous.exitCode() != 0 && ambiguous.messages().contains(timeline), ambiguous.messages());

            String[] chosen = Stream.concat(Stream.of(latest), Stream.of("--timeline", timeline))
                    .toArray(String[]::new);
            archive("extract", chosen).checked();
            Restarts.terminate(cluster.nodes());
            Backups.restore(backup, node.config(), "--move-aside").checked();
            Clusters.revive(cluster);
            assertEquals(SECRET, text(cluster, "in-the-base"));
            assertEquals(SECRET, text(cluster, "in-the-log"));

            awaitComplete(cluster);
            archiver.destroy();
            assertEquals(143, archiver.waitFor());
            assertEquals(
                    3,
                    archive("list")
                            .checked()
                            .output()
                            .lines()
                            .filter(line -> line.startsWith("timeline"))
                            .count());
            run(page("Verify the archive"), 0);
        }
    }

    private void assertOnlyAgeOpens(Path objects) throws IOException {
        Path plain = directory.resolve("plain");
        int secrets = 0;
        try (Stream<Path> tree = Files.walk(objects)) {
            for (Path object :
                    tree.filter(file -> file.toString().endsWith(".age")).toList()) {
                assertFalse(
                        Files.readString(object, StandardCharsets.ISO_8859_1).contains(SECRET));
                Tool.system(
                        "age",
                        "-d",
                        "-i",
                        directory.resolve("key.txt").toString(),
                        "-o",
                        plain.toString(),
                        object.toString());
                if (object.toString().endsWith(".trivet.age")) {
                    Backups.verify(plain);
                } else {
                    try (GZIPInputStream in = new GZIPInputStream(Files.newInputStream(plain))) {
                        secrets += new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains(SECRET) ? 1 : 0;
                    }
                }
            }
        }
        assertEquals(1, secrets);
    }
}
