package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.testing.Rounds;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A full store, as clients see it. */
class SpaceTest {
    private static final int VALUE_CHARACTERS = 100_000;
    private static final long PATIENCE = 60_000_000_000L;

    @TempDir
    private Path folder;

    private final Random random = new Random(1); // values that do not compress

    @Test
    @Tag("gate")
    void when_theStoreIsFull_then_writesAreRefusedUntilSomethingIsDeleted() throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_store=8MiB", "storage.write_buffer=1MiB")) {
            for (int round = 0; round < Rounds.count(1); round++) {
                int keys = 0;
                HttpResponse<String> refusal = put(node, keys);
                for (long end = System.nanoTime() + PATIENCE; refusal.statusCode() < 300; refusal = put(node, ++keys)) {
                    assertTrue(System.nanoTime() < end, "nothing is refused");
                }
                assertEquals(507, refusal.statusCode());
                assertTrue(refusal.body().contains("\"code\":\"out_of_space\""), refusal.body());
                assertTrue(refusal.body().contains("\"outcome\":\"not_applied\""), refusal.body());
                assertTrue(refusal.body().contains("limits.max_store"), refusal.body());
                String status = node.send("GET", "/v1/cluster", null).body();
                assertTrue(status.contains("\"shortage\":\"its store takes "), status);

                String lock = "{\"ttl\":\"1m\",\"value\":\"%s\"}";
                assertEquals(507, node.status("POST", "/v1/locks/job", lock.formatted("x".repeat(VALUE_CHARACTERS))));
                assertEquals(200, node.status("POST", "/v1/locks/job", lock.formatted("host-1")));
                assertEquals(204, node.status("DELETE", "/v1/kv/job", null));

                String usage = node.send("GET", "/v1/usage", null).body();
                assertTrue(usage.contains("{\"prefix\":\"large/\",\"keys\":" + keys + ","), usage);
                assertEquals(200, node.status("GET", "/v1/kv/large/0", null));
                assertEquals(204, node.status("DELETE", "/v1/kv?prefix=large/", null));
                Poll.until(
                        "writes come back",
                        Duration.ofNanos(PATIENCE),
                        () -> put(node, 0).statusCode() == 201);
                assertEquals(204, node.status("DELETE", "/v1/kv/large/0", null));
            }
        }
    }

    @Test
    @Tag("gate")
    void when_overwritesFillTheStore_then_onlyTheOldestHistoryGivesWay() throws Exception {
        try (TestNode node = TestNode.settled(folder, "limits.max_store=8MiB", "retention.interval=1h")) {
            long end = System.nanoTime() + PATIENCE;
            int rounds = 0;
            for (; rounds < 90 || node.status("GET", "/v1/kv?prefix=small&revision=2", null) != 410; rounds++) {
                assertTrue(System.nanoTime() < end, "nothing is compacted");
                assertEquals(rounds == 0 ? 201 : 204, put(node, 0).statusCode());
                assertEquals(rounds == 0 ? 201 : 204, node.status("PUT", "/v1/kv/small", "v"));
            }
            assertEquals(200, node.status("GET", "/v1/kv/small?revision=" + 2 * (rounds - 50), null));
        }
    }

    private HttpResponse<String> put(TestNode node, int key) {
        StringBuilder value = new StringBuilder();
        random.ints(VALUE_CHARACTERS, '!', '~').forEach(character -> value.append((char) character));
        return node.send("PUT", "/v1/kv/large/" + key, value.toString());
    }
}
