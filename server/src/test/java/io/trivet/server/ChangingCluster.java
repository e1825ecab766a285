package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.RawHttp.Answer;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests whose nodes run in this process, and come and go by their names. */
abstract class ChangingCluster {
    static final ObjectMapper JSON = new ObjectMapper();
    static final String END = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";

    @TempDir
    Path folder;

    final Map<String, Address> addresses = new TreeMap<>();
    private final Deque<Integer> ports = new ArrayDeque<>(FreePorts.some(20));
    final Map<String, Started> nodes = new TreeMap<>();
    String clusterId = "test";
    int snapshotLogEntries = 1_000_000;

    /** Of the nodes that start from now on, as for {@code --set}. */
    final List<String> settings = new ArrayList<>();

    record Address(String host, int raftPort, int http) {
        String raft() {
            return host + ":" + raftPort;
        }
    }

    /** A node that is starting or runs, and why it would have ended its process. */
    record Started(CompletableFuture<Node> node, CompletableFuture<String> removed, Thread thread) {}

    @AfterEach
    void stopAll() throws Exception {
        for (String id : List.copyOf(nodes.keySet())) {
            stop(id);
        }
    }

    // ------------------------------------------------------------------ nodes

    Address address(String id) {
        return addresses.computeIfAbsent(id, any -> new Address("127.0.0.1", ports.remove(), ports.remove()));
    }

    /** Gives a member other addresses, of which its cluster knows nothing. */
    void move(String id, String host) {
        addresses.put(id, new Address(host, ports.remove(), ports.remove()));
    }

    NodeConfig config(String id, String... members) throws Exception {
        List<String> lines = new ArrayList<>();
        for (String member : members) {
            Address address = address(member);
            lines.add("  - {id: %s, raft: \"%s\", http: \"127.0.0.1:%d\"}"
                    .formatted(member, address.raft(), address.http()));
        }
        Path file = folder.resolve(id + ".yaml");
        Files.writeString(
                file, """
                node_id: %s
                cluster_id: %s
                data_dir: %s
                members:
                %s
                raft:
                  election_timeout: 3s
                  freshness_probe_interval: 100ms
                  transfer_timeout: 300ms
                  snapshot_log_entries: %d
                storage: {row_cache: 1MiB}
                """.formatted(id, clusterId, folder.resolve(id), String.join("\n", lines), snapshotLogEntries));
        List<String> overrides =
                new ArrayList<>(TestTls.overrides(Files.createDirectories(folder.resolve("tls-" + id))));
        overrides.addAll(settings);
        return ConfigLoader.load(file, overrides);
    }

    void startAll(String... members) throws Exception {
        for (String id : members) {
            start(id, members);
        }
        awaitReady(members);
        await(() -> add(members[0], members[0]).text().contains("member_exists"));
    }

    void start(String id, String... members) throws Exception {
        NodeConfig config = config(id, members);
        CompletableFuture<Node> node = new CompletableFuture<>();
        CompletableFuture<String> removed = new CompletableFuture<>();
        FatalErrorHandler end = new FatalErrorHandler() {
            @Override
            public void halt(String message, @Nullable Throwable cause) {
                removed.completeExceptionally(new AssertionError(message, cause));
            }

            @Override
            public void removed(String message) {
                removed.complete(message);
            }
        };
        Thread thread = new Thread(() -> {
            try {
                node.complete(Node.start(config, end));
            } catch (InterruptedException | RuntimeException e) {
                node.completeExceptionally(e);
            }
        });
        nodes.put(id, new Started(node, removed, thread));
        thread.start();
    }

    void stop(String id) throws Exception {
        Started started = nodes.remove(id);
        started.thread().interrupt();
        started.thread().join();
        if (!started.node().isCompletedExceptionally()) {
            started.node().get().close();
        }
    }

    /** Stops a node, and leaves its folder as a kill -9 would. */
    void crash(String id) throws Exception {
        Path crashed = folder.resolve("crashed");
        TestNode.copyAsCrashed(folder.resolve(id), crashed);
        stop(id);
        TestNode.deleteTree(folder.resolve(id));
        Files.move(crashed, folder.resolve(id));
    }

    /** Flips a bit in the first record of a stopped node's log, which only another member can replace. */
    void corruptLog(String id) throws IOException {
        Path file = folder.resolve(id).resolve("raft/log/0000000001.segment");
        byte[] log = Files.readAllBytes(file);
        log[40] ^= 1;
        Files.write(file, log);
    }

    /** Adds an observer, starts it, and waits until it serves. */
    void startObserver(String id, String... voters) throws Exception {
        await(() ->
                addObserver(voters[0], id).status() == 201 || roles(voters[0]).containsKey(id));
        start(id, Stream.concat(Stream.of(voters), Stream.of(id)).toArray(String[]::new));
        awaitReady(id);
    }

    /** Writes until a node has taken two snapshots: the log is cut behind the last but one. */
    void cutLog(String node) throws Exception {
        String index = "trivet_snapshot_index";
        for (int i = 0; i < 2; i++) {
            String before = sample(node, index);
            await(() ->
                    put(node, "k", "v").status() < 300 && !sample(node, index).equals(before));
        }
    }

    String refusal(String id, String... members) throws Exception {
        start(id, members);
        CompletableFuture<Node> node = nodes.get(id).node();
        ExecutionException refused = assertThrows(ExecutionException.class, () -> node.get(30, TimeUnit.SECONDS));
        stop(id);
        return String.valueOf(refused.getCause().getMessage());
    }

    /** What the node says, whether it runs when it learns it or is just starting. */
    String removed(String id) throws Exception {
        CompletableFuture<String> atStart = new CompletableFuture<>();
        nodes.get(id).node().whenComplete((node, failure) -> {
            if (failure instanceof Refusal e) {
                assertEquals(ExitCode.REMOVED, e.exitCode());
                atStart.complete(e.getMessage());
            }
        });
        return (String)
                CompletableFuture.anyOf(nodes.get(id).removed(), atStart).get(30, TimeUnit.SECONDS);
    }

    // ------------------------------------------------------------------ requests

    Answer get(String node, String path) throws Exception {
        return RawHttp.exchange(address(node).http(), "GET " + path + END + "\r\n");
    }

    String sample(String node, String name) throws Exception {
        return get(node, "/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(name))
                .findFirst()
                .orElseThrow();
    }

    Answer readyz(String node) throws Exception {
        return get(node, "/readyz");
    }

    Answer put(String node, String key, String value) throws Exception {
        return send("PUT", node, "/v1/kv/" + key, value);
    }

    Answer add(String node, String id) throws Exception {
        Address added = address(id);
        return decided(() -> post(node, id, added.raft(), "127.0.0.1:" + added.http()));
    }

    Answer addObserver(String node, String id) throws Exception {
        Address added = address(id);
        String body = "{\"id\":\"%s\",\"raft\":\"%s\",\"http\":\"127.0.0.1:%d\",\"observer\":true}";
        return decided(() -> post(node, "/v1/cluster/members", body.formatted(id, added.raft(), added.http())));
    }

    Answer observe(String node, String id, boolean observes) throws Exception {
        return decided(() -> send("PUT", node, "/v1/cluster/members/" + id, "{\"observer\":" + observes + "}"));
    }

    Answer post(String node, String id, String raft, String http) throws Exception {
        return post(
                node,
                "/v1/cluster/members",
                "{\"id\":\"%s\",\"raft\":\"%s\",\"http\":\"%s\"}".formatted(id, raft, http));
    }

    Answer post(String node, String path, String body) throws Exception {
        return send("POST", node, path, body);
    }

    Answer send(String method, String node, String path, String body) throws Exception {
        return RawHttp.exchange(
                address(node).http(),
                method + " " + path + END + "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    /** Too few members may answer a busy one at first, and the answer that it is done may be lost. */
    void assertAdded(String node, String id) throws Exception {
        await(
                () -> add(node, id),
                answer -> answer.status() == 201 || answer.text().contains("member_exists"));
    }

    /** As {@link #assertAdded}. */
    void assertRemoved(String node, String id) throws Exception {
        await(
                () -> remove(node, id),
                answer -> answer.status() == 204 || answer.text().contains("unknown_member"));
    }

    Answer remove(String node, String id) throws Exception {
        return decided(() -> RawHttp.exchange(address(node).http(), "DELETE /v1/cluster/members/" + id + END + "\r\n"));
    }

    /** Whether a member votes, as another one sees it. On a busy machine it may lead by then. */
    boolean hasVote(String asked, String id) throws Exception {
        return Set.of("follower", "leader").contains(String.valueOf(roles(asked).get(id)));
    }

    Map<String, String> roles(String node) throws Exception {
        Map<String, String> roles = new TreeMap<>();
        for (JsonNode member : JSON.readTree(get(node, "/v1/cluster").body()).path("members")) {
            roles.put(member.path("id").asText(), member.path("role").asText());
        }
        return roles;
    }

    String leader(String node) throws Exception {
        return await(
                () -> JSON.readTree(get(node, "/v1/cluster").body())
                        .path("leader")
                        .asText(""),
                leader -> !leader.isEmpty());
    }

    static String told(Answer answer) throws Exception {
        return answer.status() + " " + JSON.readTree(answer.body()).path("code").asText();
    }

    /** Asks until the cluster says yes or no: a busy machine may have no leader just now. */
    static Answer decided(Callable<Answer> change) throws Exception {
        return await(change, ChangingCluster::isDecided);
    }

    static boolean isDecided(Answer answer) {
        return answer.status() < 500;
    }

    void awaitReady(String... ids) throws Exception {
        for (String id : ids) {
            await(() -> {
                CompletableFuture<Node> node = nodes.get(id).node();
                if (node.isCompletedExceptionally()) {
                    node.join(); // says why it has not started
                }
                return readyz(id).status() == 200;
            });
        }
    }

    static void await(Callable<Boolean> holds) throws Exception {
        await(holds, Boolean::booleanValue);
    }

    static <T> T await(Callable<T> look, java.util.function.Predicate<T> enough) throws Exception {
        long end = System.nanoTime() + 30_000_000_000L;
        while (true) {
            T found = null;
            try {
                found = look.call();
            } catch (IOException e) {
                // the node does not listen yet
            }
            if (found != null && enough.test(found)) {
                return found;
            }
            if (System.nanoTime() > end) {
                throw new AssertionError("still after 30 s: " + (found instanceof Answer a ? told(a) : found));
            }
            Thread.sleep(20);
        }
    }
}
