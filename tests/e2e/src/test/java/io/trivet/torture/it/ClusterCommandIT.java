package io.trivet.torture.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.torture.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/cluster}: once with real nodes, else with played ones. */
class ClusterCommandIT {
    @TempDir
    Path root;

    @AutoClose("end")
    private Checkout checkout;

    @Test
    @Tag("gate:tools")
    void when_twoStartAtOnce_then_oneStartsAndTheOtherFindsThatAllRun() throws IOException {
        checkout = Checkout.withServer(root);
        CompletableFuture<Tool> other = CompletableFuture.supplyAsync(() -> cluster("start"), Threads::run);
        Tool start = cluster("start");
        for (Tool each : List.of(start, other.join())) {
            assertEquals(0, each.exitCode(), each::toString);
        }
        String said = start.output() + other.join().output();
        for (String node : Checkout.NODES) {
            assertTrue(said.contains("started " + node), said);
            assertTrue(said.contains(node + " is already running"), said);
        }
        assertSays(0, "node2 has stopped", cluster("stop", "node2"));
        Tool wipe = cluster("wipe");
        assertSays(1, "node1 is running", wipe);
        assertTrue(Files.exists(root.resolve("data/node2/store")), "all nodes stop before any data goes");
        Tool stop = cluster("stop").checked();
        assertEquals("cluster: node1 has stopped\ncluster: node3 has stopped\n", stop.output());
        cluster("wipe").checked();
        assertFalse(Files.exists(root.resolve("data/node2/store")));
    }

    @Test
    @Tag("release:tools")
    void when_theClusterHasBeenUsed_then_aStartWritesNothing() throws IOException {
        checkout = Checkout.withServer(root);
        assertSays(0, "{\"message\":\"world\"}", cluster("start"));
        String hello = "http://127.0.0.1:" + checkout.ports().get(5) + "/v1/kv/hello";
        Tool.of("curl", "-sf", "-X", "DELETE", hello).checked();
        cluster("stop", "node1").checked();

        assertSays(0, "all nodes are ready", cluster("start"));

        assertSays(0, "key_not_found", Tool.of("curl", "-s", hello));
    }

    @Test
    @Tag("release:tools")
    void when_aNodeThatWasLeftOutIsReplaced_then_itsDataIsKept() throws IOException {
        checkout = Checkout.withServer(root);
        cluster("start").checked();
        cluster("stop", "node1", "node2").checked();
        String node3 = "127.0.0.1:" + checkout.ports().get(5);
        checkout.run("bin/trivet", "takeover", "--yes", "--lost", "node1,node2", "--endpoint", node3)
                .checked();

        assertSays(0, "moved the data of node1 to data/node1/aside-", cluster("replace", "node1"));

        try (Stream<Path> files = Files.find(
                root.resolve("data/node1"),
                2,
                (file, attributes) -> file.toString().matches(".*/aside-.*/(node.json|raft|store)"))) {
            assertEquals(3, files.count());
        }
    }

    /** {@code DataRemovalTest} has the other identities. */
    @ParameterizedTest
    @Tag("release:tools")
    @CsvSource({"member, 1 2 3, false", "diverged, 1 2 3, true", "member, 2 3, true"})
    void when_aNodeIsReplaced_then_onlyTheDataOfAPlainMemberIsDeleted(String state, String members, boolean isKept)
            throws IOException {
        checkout = Checkout.withPlayers(root);
        Path data = root.resolve("data/node1");
        Files.createDirectories(data.resolve("raft"));
        Files.createDirectories(data.resolve("store.incoming"));
        Files.writeString(data.resolve("node.json"), """
                {"format": 3, "node_id": "node1", "cluster_id": "trivet-local", "instance": "1", "origin": "empty", "state": "%s"}
                """.formatted(state));

        Tool replace = checkout.run(Map.of("MEMBERS", members), "bin/cluster", "replace", "node1");

        assertSays(0, isKept ? "moved the data of node1 to data/node1/aside-" : "removed the data of node1", replace);
        assertFalse(Files.exists(data.resolve("store.incoming")));
        List<String> asides =
                names(data).stream().filter(name -> name.startsWith("aside-")).toList();
        assertEquals(isKept ? 1 : 0, asides.size());
        if (isKept) {
            assertEquals(List.of("node.json", "raft", "store.incoming"), names(data.resolve(asides.get(0))));
        }
    }

    @Test
    @Tag("release:tools")
    void when_theDataDirectoryIsNoNodes_then_itIsNotWiped() throws IOException {
        checkout = Checkout.withPlayers(root);
        Path file = root.resolve("conf/node1.yaml");
        Files.writeString(file, Files.readString(file).replace("data/node1", "."));
        Path sources = Files.createDirectories(root.resolve("raft/src"));

        assertSays(1, "has files that no node writes", cluster("wipe"));

        assertTrue(Files.exists(sources));
    }

    @ParameterizedTest
    @Tag("release:tools")
    @CsvSource({"conf/node1.yaml, there is no conf/node1.yaml", "cli/target/lib/trivet.jar, nothing is built"})
    void when_theConfigurationOrTheBuildIsGone_then_nodesCanStillBeStopped(String file, String cause)
            throws IOException {
        checkout = Checkout.withPlayers(root);
        Process byHand = startByHand(checkout);
        cluster("start").checked();
        for (String node :
                List.of("node2", "node3")) { // the played curl does not wait until the launcher has found its JAR
            String pid =
                    Files.readString(root.resolve("data/run/" + node + ".pid")).strip();
            awaitPlayer(checkout, node, ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
        }
        Files.delete(root.resolve(file));

        assertSays(1, cause, cluster("wipe"));
        assertSays(0, "killed node3", cluster("kill", "node3"));
        assertEquals(
                "cluster: node1 has stopped\ncluster: node2 has stopped\n",
                cluster("stop").checked().output());
        assertFalse(byHand.isAlive());
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** {@code ps} is no help: it may be missing, or cut its lines. */
    @Test
    @Tag("release:tools")
    void when_nodesRun_then_allCommandsKnow() throws IOException {
        checkout = Checkout.withPlayers(root);
        cluster("start").checked();
        assertSays(0, "node3 runs as process", cluster("status"));
        assertSays(0, "node3 is already running", cluster("start"));
        assertSays(1, "node1 is running", cluster("wipe"));
        assertSays(1, "node1 is running", cluster("restore", "file"));
        assertTrue(Files.exists(root.resolve("data/node1/store")));

        assertEquals("cluster: node2 has stopped\n", cluster("stop", "node2").output());
        assertSays(0, "node2 is not running", cluster("stop", "node2"));
        assertSays(2, "there is no node 'node4'", cluster("stop", "node1", "node4"));
        assertSays(2, "there is no command 'restart'", cluster("restart"));
        assertSays(2, "start is for all nodes, so it takes no 'node2'", cluster("start", "node2"));
        assertSays(0, "killed node3", cluster("kill", "node3"));
        assertEquals("cluster: node1 has stopped\n", cluster("stop").output());
        assertEquals("cluster: no node is running\n", cluster("stop").output());
    }

    /** As {@code timeout} does to a script when its time is over. */
    @Test
    @Tag("release:tools")
    void when_theGroupOfTheStartIsEnded_then_theNodesRunOn() throws IOException {
        checkout = Checkout.withPlayers(root);
        String script = "set -m; bin/cluster start & wait $!; kill -TERM -- -$!; true";
        Tool.run(
                        Checkout.LIMIT,
                        checkout.environment(),
                        List.of("bash", "-c", "cd '" + root + "' && { " + script + "; }"))
                .checked();
        for (String node : Checkout.NODES) {
            assertSays(0, node + " runs as process", cluster("status"));
        }
    }

    @Test
    @Tag("release:tools")
    void when_aNodeWasStartedByHand_then_itsDataStays() throws IOException {
        checkout = Checkout.withPlayers(root);
        Process node = startByHand(checkout);
        assertSays(1, "node1 is running (process " + node.pid() + ")", cluster("wipe"));
        assertTrue(Files.exists(root.resolve("data/node1/store")));
        assertSays(0, "node1 runs as process " + node.pid(), cluster("status"));
        assertSays(0, "node1 was started by hand", cluster("logs", "node1"));
        assertSays(0, "node1 has stopped", cluster("stop"));
        assertFalse(node.isAlive());
    }

    /** As after a reboot, when the id that was noted is somebody else's. */
    @Test
    @Tag("release:tools")
    void when_anotherProcessHasTheIdOfANode_then_itIsLeftAlone(@TempDir Path elsewhere) throws IOException {
        checkout = Checkout.withPlayers(root);
        Checkout others = Checkout.withPlayers(elsewhere);
        try {
            Process node = startByHand(others);
            Files.createDirectories(root.resolve("data/run"));
            Files.writeString(root.resolve("data/run/node1.pid"), node.pid() + "\n");
            assertEquals("cluster: no node is running\n", cluster("stop").output());
            assertSays(1, "node1 is not running", cluster("kill", "node1"));
            assertTrue(node.isAlive());
        } finally {
            others.end();
        }
    }

    @Test
    @Tag("release:tools")
    void when_configurationsAreWrittenInOtherWays_then_theyMeanTheSame() throws IOException {
        checkout = Checkout.withPlayers(root);
        int raft = checkout.ports().get(0);
        int http = checkout.ports().get(3);
        List<String> directories = List.of("data/of '1'", "data/of2", "data/\"of\"\n3\n");
        configure("node1", """
                \uFEFFdata_dir: "data/of '1'"  # a volume
                node_id: node1
                members: [{id: node1, raft: "[::1]:%d", http: '[::1]:%d'}]
                """.formatted(raft, http));
        configure("node2", """
                node_id: node2
                trust_network: true
                http:
                  listen: 0.0.0.0:%d
                members:
                # - {id: node2, raft: other:1, http: other:2}
                - http: "[::1]:%d" # for clients
                  id: 'node2'
                  raft: "[::1]:%d"
                data_dir: data/of2
                """.formatted(http, http, raft).replace("\n", "\r\n"));
        configure("node3", """
                {"node_id": "node3", "data_dir": "data/\\"of\\"\\n3\\n", "members": [
                  {"id": "node1", "raft": "other:1", "http": "other:2"},
                  {"id":"node3","raft":"[::1]:%d","http":"[::1]:%d"}]}
                """.formatted(raft, http));
        String started = cluster("start").checked().output();
        for (String node : Checkout.NODES) {
            assertTrue(
                    started.matches("(?s).*started " + node + " \\(process \\d+, http://\\[::1]:" + http + ",.*"),
                    started);
        }
        cluster("stop").checked();

        for (String folder : directories) {
            Files.createDirectories(root.resolve(folder).resolve("raft/log"));
            Files.createDirectories(root.resolve(folder).resolve("lost+found"));
        }
        cluster("wipe").checked();
        for (String folder : directories) {
            assertEquals(List.of("LOCK", "lost+found"), names(root.resolve(folder)));
        }

        configure("node2", "members: *all\n");
        assertSays(1, "it is not YAML", cluster("start"));
        Files.copy(
                root.resolve("conf/node1.yaml"), root.resolve("conf/node2.yaml"), StandardCopyOption.REPLACE_EXISTING);
        assertSays(1, "conf/node2.yaml is for the node node1", cluster("replace", "node2"));
    }

    @Test
    @Tag("release:tools")
    void when_environmentsDiffer_then_nodesAreAskedDirectlyAndLogsArePrivate() throws IOException {
        checkout = Checkout.withPlayers(root);
        Map<String, String> environment = Map.of(
                "SHELLOPTS", "noclobber", "POSIXLY_CORRECT", "1", "CDPATH", "/", "http_proxy", "http://127.0.0.1:9");
        for (int i = 0; i < 2; i++) {
            checkout.run(environment, "bin/cluster", "start").checked();
            checkout.run(environment, "bin/cluster", "stop").checked();
        }
        for (String call : Files.readAllLines(root.resolve("curl.log"))) {
            assertTrue(call.startsWith("-q --noproxy * "), call);
        }
        assertEquals("rwx------", permissions("data/run"));
        assertEquals("rw-------", permissions("data/run/node1.log"));
    }

    private String permissions(String file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(file)));
    }

    private void configure(String node, String text) throws IOException {
        Files.writeString(root.resolve("conf/" + node + ".yaml"), text);
    }

    private static Process startByHand(Checkout checkout) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bin/trivet", "server", "--config", "conf/node1.yaml")
                .directory(checkout.root().toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(checkout.environment());
        Process node = builder.start();
        awaitPlayer(checkout, "node1", node.toHandle());
        return node;
    }

    /** The player prints nothing, and makes this file last. */
    private static void awaitPlayer(Checkout checkout, String node, ProcessHandle process) {
        while (!Files.exists(checkout.root().resolve("data/" + node + "/end"))) {
            assertTrue(process.isAlive(), "the node has ended");
            Thread.onSpinWait();
        }
    }

    private Tool cluster(String... arguments) {
        return checkout.run("bin/cluster", arguments);
    }

    private static void assertSays(int exitCode, String part, Tool tool) {
        assertEquals(exitCode, tool.exitCode(), tool::toString);
        assertTrue((tool.output() + tool.messages()).contains(part), tool::toString);
    }
}
