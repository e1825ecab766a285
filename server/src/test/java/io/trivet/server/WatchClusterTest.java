package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.RawHttp.Answer;
import io.trivet.server.WatchClient.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A map that is kept by a watch, while records change at random and the watch goes on through other nodes. */
class WatchClusterTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MEMBERS = TestCluster.MEMBERS;
    private static final int WRITES = 200;

    /** The leader sends ten heartbeats in an election timeout. */
    private static final long HALF_AN_INTERVAL = 500_000_000;

    @AutoClose
    private TestCluster cluster;

    /** Replayed with {@code -Dtrivet.seed=N}. */
    private final long seed =
            Long.getLong("trivet.seed", ThreadLocalRandom.current().nextLong(1_000_000_000));

    private final Random random = new Random(seed);

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(folder, null, "raft.freshness_probe_interval=60s");
    }

    @Test
    @Tag("gate")
    void when_recordsChangeAtRandom_then_theWatchersMapEqualsAListWheneverItHasAnId() throws Exception {
        CompletableFuture<Void> writer = CompletableFuture.runAsync(this::write, OwnThread::run);
        Map<String, String> map = new TreeMap<>();
        String id = "";
        long last = 0;
        boolean isSynced = false;
        for (int reconnects = 0; !writer.isDone() || reconnects < 5; reconnects++) {
            int node = random.nextInt(MEMBERS);
            String[] headers = id.isEmpty() ? new String[0] : new String[] {"Last-Event-ID", id};
            try (WatchClient watch = new WatchClient(
                    cluster.port(node), "initial=true&prefix=w/&until=" + (last + 1 + random.nextInt(60)), headers)) {
                if (id.isEmpty()) {
                    map.clear();
                }
                for (Event event = watch.next(); event != null; event = watch.next()) {
                    isSynced |= event.type().equals("synced");
                    if (!event.data().isEmpty()) {
                        apply(event, map);
                    }
                    if (!event.id().isEmpty()) {
                        long now = Long.parseLong(event.id());
                        assertTrue(now >= last, () -> "backwards, seed " + seed);
                        last = now;
                    }
                    if (writer.isDone() && !event.id().isEmpty()) {
                        break;
                    }
                }
                id = watch.lastId();
            }
            if (isSynced && last > 0) {
                assertEquals(list(random.nextInt(MEMBERS), last), map, "at " + last + ", seed " + seed);
            }
        }
        writer.join();
        assertTrue(isSynced);
    }

    /** A JRaft follower would learn of a lone write with the next heartbeat, which is nearly always more than half an interval away. */
    @Test
    @Tag("gate")
    void when_writesAreFewAndFarBetween_then_followersTellOfThemAtOnceToo() throws Exception {
        for (int node = 0; node < MEMBERS; node++) {
            int quick = 0;
            try (WatchClient watch = new WatchClient(cluster.port(node), "key=lone")) {
                watch.next();
                for (int i = 0; i < 30; i++) {
                    cluster.ask(0, "PUT", "/v1/kv/lone", "");
                    long answered = System.nanoTime();
                    watch.nextData();
                    quick += System.nanoTime() - answered < HALF_AN_INTERVAL ? 1 : 0;
                }
            }
            assertTrue(quick > 10, quick + " of 30 on n" + node);
        }
    }

    private static void apply(Event event, Map<String, String> map) throws IOException {
        for (JsonNode change : JSON.readTree(event.data()).path("changes")) {
            String key = change.path("key").asText();
            if (change.path("type").asText().equals("put")) {
                map.put(key, change.path("value").asText() + " " + change.path("mod_revision"));
            } else {
                map.remove(key);
            }
        }
    }

    private Map<String, String> list(int node, long revision) throws Exception {
        Map<String, String> map = new TreeMap<>();
        String query = "prefix=w/&limit=1000&revision=" + revision;
        while (!query.isEmpty()) {
            Answer answer = cluster.ask(node, "GET", "/v1/kv?" + query, "");
            assertEquals(200, answer.status(), answer::text);
            JsonNode page = JSON.readTree(answer.text());
            for (JsonNode item : page.path("items")) {
                map.put(item.path("key").asText(), item.path("value").asText() + " " + item.path("mod_revision"));
            }
            String cursor = page.path("cursor").asText();
            query = cursor.isEmpty() ? "" : "cursor=" + cursor;
        }
        return map;
    }

    /** Some writes are of other keys, some of several, some delete, and some are long. */
    private void write() {
        Random choice = new Random(seed + 1);
        try {
            for (int i = 0; i < WRITES; i++) {
                List<String> operations = new ArrayList<>();
                int first = choice.nextInt(30);
                for (int key = first; key <= first + choice.nextInt(4); key++) {
                    String name = (choice.nextInt(4) == 0 ? "other/" : "w/") + key;
                    operations.add(
                            choice.nextInt(3) == 0
                                    ? "{\"op\":\"delete\",\"key\":\"" + name + "\"}"
                                    : "{\"op\":\"put\",\"key\":\"" + name + "\",\"value\":\""
                                            + "x".repeat(choice.nextInt(20) == 0 ? 300_000 : 3) + i + "\"}");
                }
                String body = "{\"then\":[" + String.join(",", operations) + "]}";
                assertEquals(
                        200,
                        cluster.ask(choice.nextInt(MEMBERS), "POST", "/v1/txn", body)
                                .status());
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
