package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sorted list needs the memory of two pools: for its sort, and for its response. */
@Tag("gate")
class SortedListsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int KEY_BYTES = 10_000;
    private static final int SHORT_RECORDS = 20;
    private static final int LONG_RECORDS = 300;

    @Test
    void when_shortAndLongOnesHaveWaitedForSlowReaders_then_allComplete(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.withHeapShare(folder, 96 << 20);
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            fill(node, "a", SHORT_RECORDS);
            fill(node, "b", LONG_RECORDS);
            assertEquals(201, node.status("PUT", "/v1/kv/unread", "x".repeat(150_000)));
            List<Future<Integer>> shortLists = new ArrayList<>();
            List<Future<Integer>> longLists = new ArrayList<>();
            List<RawHttp2> readers = new ArrayList<>();
            try {
                for (int i = 0; i < 50; i++) {
                    readers.add(new RawHttp2(TestTls.connect(node.port())));
                    readers.getLast().get("/v1/kv/unread");
                }
                readers.getFirst().await(RawHttp2.HEADERS, 1);
                for (int i = 0; i < 60; i++) {
                    shortLists.add(clients.submit(() -> list(node, "a")));
                }
                awaitInFlight(node, 110, shortLists);
                for (int i = 0; i < 6; i++) {
                    longLists.add(clients.submit(() -> list(node, "b")));
                }
                awaitInFlight(node, 116, shortLists);
            } finally {
                for (RawHttp2 reader : readers) {
                    reader.close();
                }
            }

            for (Future<Integer> list : longLists) {
                assertEquals(LONG_RECORDS, list.get());
            }
            for (Future<Integer> list : shortLists) {
                assertEquals(SHORT_RECORDS, list.get());
            }
        }
    }

    /** On a slow machine the readers count as stalled before all lists have arrived, and the first ones complete. */
    private static void awaitInFlight(TestNode node, int requests, List<Future<Integer>> lists) {
        Poll.until(() -> node.metric("trivet_http_requests_in_flight") > requests
                || lists.stream().anyMatch(Future::isDone));
    }

    private static void fill(TestNode node, String prefix, int records) {
        String puts = IntStream.range(0, records)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"" + prefix + i + "k".repeat(KEY_BYTES) + "\",\"value\":\"\"}")
                .collect(Collectors.joining(","));
        assertEquals(200, node.status("POST", "/v1/txn", "{\"then\":[" + puts + "]}"));
    }

    /** Returns the number of records. */
    private static int list(TestNode node, String prefix) throws IOException {
        String range = "{\"key\":\"%s\",\"range_end\":\"%s\",\"sort_target\":\"MOD\",\"sort_order\":\"DESCEND\"}"
                .formatted(base64(prefix), base64(prefix + "~"));
        RawHttp.Answer response = RawHttp.ask(node.port(), "POST", "/v3/kv/range", range);
        assertEquals(200, response.status(), response::text);
        return JSON.readTree(response.body()).path("kvs").size();
    }

    private static String base64(String key) {
        return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    }
}
