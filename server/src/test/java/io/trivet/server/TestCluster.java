package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.trivet.server.RawHttp.Answer;
import io.trivet.server.config.ConfigLoader;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Three nodes in this process. Its leader changes only when a test has it changed: a busy machine is seldom silent for so long. */
final class TestCluster implements AutoCloseable {
    static final int MEMBERS = 3;

    private final List<Integer> ports = FreePorts.some(2 * MEMBERS);
    private final List<Node> nodes = new ArrayList<>();
    private final Map<Integer, String> exits = new ConcurrentHashMap<>();
    private final Path folder;
    private final List<String> settings;

    /** Blocks until each node is ready, and everything works that needs all of them. */
    TestCluster(Path folder) throws Exception {
        this(folder, null);
    }

    /**
     * @param rootToken null where everybody may do everything
     * @param settings of all nodes
     */
    TestCluster(Path folder, String rootToken, String... settings) throws Exception {
        String auth = rootToken == null ? "" : "auth: {root_token: " + rootToken + "}\n";
        this.folder = folder;
        this.settings = List.of(settings);
        StringBuilder members = new StringBuilder();
        for (int i = 0; i < MEMBERS; i++) {
            members.append("  - {id: n%s, raft: \"127.0.0.1:%s\", http: \"127.0.0.1:%s\"}\n"
                    .formatted(i, ports.get(i), port(i)));
        }
        for (int i = 0; i < MEMBERS; i++) {
            Files.writeString(
                    configuration(i),
                    "node_id: n%s\ncluster_id: test\ndata_dir: %s\n%sstorage: {row_cache: 1MiB}\nlimits: {default_timeout: 30s}\nraft: {election_timeout: 10s}\nmembers:\n%s"
                            .formatted(i, folder.resolve("data" + i), auth, members));
        }
        startAll();
        Poll.until(() -> ask(0, "GET", "/v1/cluster", "", "Authorization", "Bearer " + rootToken)
                .text()
                .contains("\"level\":" + Level.NEWEST + ",\"members\""));
    }

    /** Starts all nodes at once, and blocks until each is ready. */
    private void startAll() throws Exception {
        List<CompletableFuture<Node>> starting = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            int node = i;
            starting.add(CompletableFuture.supplyAsync(() -> started(node, List.of()), OwnThread::run));
        }
        nodes.clear();
        for (CompletableFuture<Node> node : starting) {
            nodes.add(node.join());
        }
        for (int i = 0; i < MEMBERS; i++) {
            awaitReady(i);
        }
    }

    private Path configuration(int node) {
        return folder.resolve("n" + node + ".yaml");
    }

    void awaitReady(int node) throws Exception {
        Poll.until(() -> ask(node, "GET", "/readyz", "").status() == 200);
    }

    private Node started(int node, List<String> more) {
        try {
            Path certificates = Files.createDirectories(folder.resolve("tls" + node));
            List<String> all = new ArrayList<>(TestTls.overrides(certificates));
            all.addAll(settings);
            all.addAll(more);
            return Node.start(
                    ConfigLoader.load(configuration(node), all), (message, cause) -> exits.put(node, message));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** The HTTP port of a node. */
    int port(int node) {
        return ports.get(MEMBERS + node);
    }

    /**
     * @param body of ASCII
     * @param headers names and values
     */
    Answer ask(int node, String method, String target, String body, String... headers) throws Exception {
        StringBuilder request =
                new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n");
        for (int i = 0; i < headers.length; i += 2) {
            request.append(headers[i]).append(": ").append(headers[i + 1]).append("\r\n");
        }
        return RawHttp.exchange(port(node), request + "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    /** Stops a node in order. A stop that hangs ignores the interrupt of the test's own time limit. */
    void stop(int node) {
        closeInTime(nodes.get(node));
    }

    private static void closeInTime(Node node) {
        assertTimeoutPreemptively(Duration.ofMinutes(2), node::close);
    }

    Path data(int node) {
        return folder.resolve("data" + node);
    }

    /** Waits until a node would have ended its process, stops it, and returns why. */
    String awaitExit(int node) throws Exception {
        Poll.until(() -> exits.containsKey(node));
        stop(node);
        return exits.remove(node);
    }

    /** Why nodes would have ended their processes, by their numbers. */
    Map<Integer, String> exits() {
        return Map.copyOf(exits);
    }

    /** Starts a node that was stopped. The future completes when it takes part in Raft. */
    CompletableFuture<Void> begin(int node, String... more) {
        return CompletableFuture.supplyAsync(() -> started(node, List.of(more)), OwnThread::run)
                .thenAccept(started -> nodes.set(node, started));
    }

    /** Stops all nodes and starts them again. */
    void restartAll() throws Exception {
        close();
        startAll();
    }

    /** Starts a node that was stopped, without waiting for the others. */
    void start(int node) {
        nodes.set(node, started(node, List.of()));
    }

    /** Starts a node that was stopped, with more settings, and blocks until it is ready. */
    void restart(int node, List<String> more) throws Exception {
        nodes.set(node, started(node, more));
        awaitReady(node);
    }

    @Override
    public void close() {
        nodes.parallelStream().forEach(TestCluster::closeInTime);
    }
}
