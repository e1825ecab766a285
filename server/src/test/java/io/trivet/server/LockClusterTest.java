package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.RawHttp.Answer;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks through three nodes, while the leader changes. */
class LockClusterTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int CLIENTS = 6;
    private static final int ROUNDS = 10;

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder);
    }

    /** Reads and writes the counter in two steps, which goes wrong as soon as two hold the lock. */
    private void count(int client) {
        try {
            for (int round = 0; round < ROUNDS; round++) {
                int node = (client + round) % TestCluster.MEMBERS;
                long token = lock(node, client + "/" + round);
                Answer read = send(node, "GET", "/v1/kv/counter", "");
                int next = read.status() == 404 ? 1 : 1 + Integer.parseInt(read.text());
                String guard = "lock;token=" + token;
                assertTrue(send(node, "PUT", "/v1/kv/counter", next + "", "Kv-Lock", guard)
                                .status()
                        < 300);
                String[] once = {"Kv-Lock", guard, "Idempotency-Key", "token/" + token}; // it may be done before a 504
                assertEquals(
                        201,
                        send(node, "PUT", "/v1/kv/tokens/" + next, token + "", once)
                                .status());
                unlock(node, token);
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private long lock(int node, String name) throws Exception {
        String body = "{\"ttl\":\"60s\",\"wait\":\"20s\",\"value\":\"" + name + "\"}";
        Answer lock = send(node, "POST", "/v1/locks/lock", body, "Idempotency-Key", "lock/" + name);
        if (lock.status() == 409) { // on a busy machine others may have it for longer than a request waits
            return lock(node, name);
        }
        assertEquals(200, lock.status(), () -> name + ": " + lock.text());
        return JSON.readTree(lock.text()).path("token").longValue();
    }

    private void unlock(int node, long token) throws Exception {
        Answer unlocked =
                send(node, "DELETE", "/v1/locks/lock?token=" + token, "", "Idempotency-Key", "unlock/" + token);
        assertEquals(204, unlocked.status(), unlocked::text);
    }

    /** Sends a request again until there is an answer from the log. */
    private Answer send(int node, String method, String target, String body, String... headers) throws Exception {
        Answer answer = cluster.ask(node, method, target, body, headers);
        while (answer.status() == 503 || answer.status() == 504) {
            answer = cluster.ask(node, method, target, body, headers);
        }
        return answer;
    }

    @Test
    @Tag("gate")
    void when_theLeaderChanges_then_theLockHasOneHolderAtATime() throws Exception {
        var clients = Executors.newFixedThreadPool(CLIENTS);
        List<CompletableFuture<Void>> counting = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            int number = client;
            counting.add(CompletableFuture.runAsync(() -> count(number), clients));
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(counting.toArray(CompletableFuture[]::new));
        for (int to = 0; !all.isDone(); to = (to + 1) % TestCluster.MEMBERS) {
            cluster.ask(to, "POST", "/v1/cluster/leader", "{\"to\":\"n" + to + "\"}");
            Thread.sleep(300);
        }
        all.join();
        clients.shutdown();
        assertEquals(CLIENTS * ROUNDS + "", send(0, "GET", "/v1/kv/counter", "").text());
        long last = 0;
        for (int i = 1; i <= CLIENTS * ROUNDS; i++) {
            long token = Long.parseLong(send(i % TestCluster.MEMBERS, "GET", "/v1/kv/tokens/" + i, "")
                    .text());
            assertTrue(token > last, "tokens only rise");
            last = token;
        }
    }

    @Test
    @Tag("gate")
    void when_aNodeStops_then_whoWaitsThereKeepsItsPlaceThroughAnother() throws Exception {
        long first = lock(0, "first");
        String body = "{\"ttl\":\"60s\",\"wait\":\"20s\",\"value\":\"%s\"}";
        CompletableFuture<Answer> stopped = asking(1, body.formatted("early"));
        awaitWaiting(1);
        CompletableFuture<Answer> late = asking(2, body.formatted("late"));
        awaitWaiting(2);
        cluster.stop(1);
        assertEquals(503, stopped.join().status());
        CompletableFuture<Answer> again = asking(2, body.formatted("early"));
        Poll.until(() -> isWaiting(2, 2));
        send(2, "PUT", "/v1/kv/after", "");
        unlock(0, first);
        JsonNode early = JSON.readTree(again.join().text());
        assertEquals("early", cluster.ask(2, "GET", "/v1/kv/lock", "").text());
        unlock(0, early.path("token").longValue());
        assertEquals(200, late.join().status());
    }

    private CompletableFuture<Answer> asking(int node, String body) {
        return OwnThread.call(
                () -> cluster.ask(node, "POST", "/v1/locks/lock", body, "Idempotency-Key", body.replaceAll("\\W", "")));
    }

    /** Blocks until somebody waits at a node, and the log knows of it. */
    private void awaitWaiting(int node) throws Exception {
        Poll.until(() -> isWaiting(node, 1));
        send(node, "PUT", "/v1/kv/after", "");
    }

    private boolean isWaiting(int node, int count) throws Exception {
        return cluster.ask(node, "GET", "/metrics", "").text().contains("\ntrivet_locks_waiting " + count + ".0");
    }
}
