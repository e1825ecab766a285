package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.RawHttp.Answer;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader steps down because an operator asks for it, while clients write at all nodes. */
@Tag("gate")
class StepDownTest {
    private static final int WRITERS = 8 * TestCluster.MEMBERS;
    private static final int ROUNDS = 12;

    private final Semaphore answered = new Semaphore(0);
    private volatile boolean isOver;

    @Test
    void when_theLeaderHandsOver_orLosesItsVote_then_noWriteFails(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = new TestCluster(folder)) {
            List<CompletableFuture<List<String>>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                int node = i % TestCluster.MEMBERS;
                writers.add(OwnThread.call(() -> write(cluster, node)));
            }
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    int node = round % TestCluster.MEMBERS;
                    String member = "/v1/cluster/members/n" + node;
                    change(cluster, "POST", "/v1/cluster/leader", "{\"to\":\"n" + node + "\"}");
                    change(cluster, "PUT", member, "{\"observer\":true}");
                    change(cluster, "PUT", member, "{\"observer\":false}");
                }
            } finally {
                isOver = true;
            }
            writers.forEach(writer -> assertEquals(List.of(), writer.join()));
        }
    }

    /** Waits until writes are under way, and then asks until the cluster agrees: a new leader may not be ready yet. */
    private void change(TestCluster cluster, String method, String path, String body) throws Exception {
        answered.drainPermits();
        assertTrue(answered.tryAcquire(WRITERS, 1, TimeUnit.MINUTES), "writes are answered");
        Poll.until(() -> {
            Answer answer = cluster.ask(0, method, path, body);
            assertNotEquals(500, answer.status(), answer::text);
            return answer.status() == 200;
        });
    }

    /** Returns the answers to the writes that have failed. */
    private List<String> write(TestCluster cluster, int node) {
        List<String> failed = new ArrayList<>();
        try {
            while (!isOver) {
                Answer answer = cluster.ask(node, "PUT", "/v1/kv/key", "value");
                if (answer.status() >= 300) {
                    failed.add(answer.text());
                }
                answered.release();
            }
        } catch (Exception e) {
            failed.add(e.toString());
        }
        return failed;
    }
}
