package io.trivet.server;

import io.trivet.server.RawHttp.Answer;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.testing.FreePorts;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Three nodes in this process. Its leader changes only when a test has it changed: a busy machine is seldom silent for so long. */
final class TestCluster implements AutoCloseable {
    static final int MEMBERS = 3;

    private static final List<String> IDS = List.of("n0", "n1", "n2");

    private final EmbeddedCluster cluster =
            new EmbeddedCluster("test", id -> data(IDS.indexOf(id)), FreePorts::one, Host.DEFAULT);
    private final List<String> settings = new ArrayList<>(
            List.of("storage.row_cache=1MiB", "limits.default_timeout=30s", "raft.election_timeout=10s"));
    private final List<Node> begun = new CopyOnWriteArrayList<>();
    private final Path folder;

    /** Blocks until each node is ready, and everything works that needs all of them. */
    TestCluster(Path folder) throws Exception {
        this(folder, null);
    }

    /**
     * @param rootToken null where everybody may do everything
     * @param settings of all nodes
     */
    TestCluster(Path folder, String rootToken, String... settings) throws Exception {
        this.folder = folder;
        this.settings.add("auth.root_token=" + Objects.requireNonNullElse(rootToken, "none"));
        this.settings.addAll(List.of(settings));
        restartAll();
        cluster.awaitSettled();
    }

    Node node(int node) {
        return cluster.nodes().get(IDS.get(node));
    }

    void awaitReady(int node) {
        Poll.until(() -> node(node).readiness().ok());
    }

    /** The HTTP port of a node. */
    int port(int node) {
        return cluster.member(IDS.get(node)).http().port();
    }

    /**
     * @param body of ASCII
     * @param headers names and values
     */
    Answer ask(int node, String method, String target, String body, String... headers) throws Exception {
        return RawHttp.ask(port(node), method, target, body, headers);
    }

    void stop(int node) {
        cluster.stop(IDS.get(node));
    }

    Path data(int node) {
        return folder.resolve("data" + node);
    }

    /** Waits until a node has stopped by itself, and returns why. */
    String awaitExit(int node) {
        String why = Poll.untilPresent("it stops", Duration.ofMinutes(1), node(node)::failure)
                .getMessage();
        begun.remove(node(node));
        stop(node);
        return why;
    }

    /** Why nodes that had started have stopped by themselves, by their numbers. */
    Map<Integer, String> exits() {
        return begun.stream()
                .filter(node -> node.failure().isPresent() && !node.started().isCompletedExceptionally())
                .collect(Collectors.toMap(
                        node -> IDS.indexOf(node.config().nodeId()),
                        node -> node.failure().orElseThrow().getMessage()));
    }

    /** Starts a node that was stopped. The future completes when it takes part in Raft. */
    CompletableFuture<Void> begin(int node, String... more) throws Exception {
        List<String> all = TestTls.overrides(folder.resolve("tls" + node), settings, List.of(more));
        begun.add(cluster.start(cluster.configure(IDS.get(node), IDS, all)));
        return node(node).started();
    }

    /** Stops all nodes, starts them again, and blocks until each is ready. */
    void restartAll() throws Exception {
        close();
        for (int i = 0; i < MEMBERS; i++) {
            begin(i);
        }
        cluster.awaitReady();
    }

    /** Starts a node that was stopped, without waiting for the others. */
    void start(int node) throws Exception {
        begin(node).get();
    }

    /** Starts a node that was stopped, with more settings, and blocks until it is ready. */
    void restart(int node, List<String> more) throws Exception {
        begin(node, more.toArray(String[]::new)).get();
        awaitReady(node);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
