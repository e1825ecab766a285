package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.RawHttp.Answer;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.embed.EmbeddedCluster;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests whose nodes run in this process, and come and go by their names. */
abstract class ChangingCluster {
    static final ObjectMapper JSON = new ObjectMapper();
    static final String END = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";

    @TempDir
    Path folder;

    String clusterId = "test";
    final EmbeddedCluster cluster =
            new EmbeddedCluster(clusterId, id -> folder.resolve(id), FreePorts::one, Host.DEFAULT);
    int snapshotLogEntries = 1_000_000;

    /** Of the nodes that start from now on, as for {@code --set}. */
    final List<String> settings = new ArrayList<>();

    record Address(String raft, int raftPort, int http) {}

    @AfterEach
    void stopAll() {
        cluster.close();
    }

    // ------------------------------------------------------------------ nodes

    Address address(String id) {
        NodeConfig.Member member = cluster.member(id);
        return new Address(
                member.raft().toString(), member.raft().port(), member.http().port());
    }

    /** Gives a member other addresses, of which its cluster knows nothing. */
    void move(String id, String host) {
        move(id, host + ":" + FreePorts.one(), FreePorts.one());
    }

    void move(String id, String raft, int http) {
        cluster.move(
                new NodeConfig.Member(id, NodeConfig.Address.parse(raft), new NodeConfig.Address("127.0.0.1", http)));
    }

    NodeConfig config(String id, String... members) throws Exception {
        List<String> usual = List.of(
                "cluster_id=" + clusterId,
                "raft.election_timeout=3s",
                "raft.freshness_probe_interval=100ms",
                "raft.transfer_timeout=300ms",
                "raft.snapshot_log_entries=" + snapshotLogEntries,
                "storage.row_cache=1MiB");
        return cluster.configure(id, List.of(members), TestTls.overrides(folder.resolve("tls-" + id), usual, settings));
    }

    void startAll(String... members) throws Exception {
        for (String id : members) {
            start(id, members);
        }
        awaitReady(members);
        await(() -> add(members[0], members[0]).text().contains("member_exists"));
    }

    void start(String id, String... members) throws Exception {
        cluster.start(config(id, members));
    }

    Node node(String id) {
        return cluster.nodes().get(id);
    }

    void stop(String id) {
        cluster.stop(id);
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
        CompletableFuture<Void> node = node(id).started();
        ExecutionException refused = assertThrows(ExecutionException.class, () -> node.get(30, TimeUnit.SECONDS));
        stop(id);
        return String.valueOf(refused.getCause().getMessage());
    }

    /** What the node says, whether it runs when it learns it or is just starting. */
    String removed(String id) throws Exception {
        node(id).stopped().get(30, TimeUnit.SECONDS);
        Refusal why = (Refusal) node(id).failure().orElseThrow();
        assertEquals(ExitCode.REMOVED, why.exitCode(), why::getMessage);
        return why.getMessage();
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
        return RawHttp.ask(address(node).http(), method, path, body);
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
                assertEquals(Optional.empty(), node(id).failure());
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
