package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.server.RawHttp.Answer;
import io.trivet.server.WatchClient.Event;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code GET /v1/watch}: changes as they come. */
class WatchTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String END = " HTTP/1.1\r\nHost: x\r\n";
    private static final int MAX_WATCHES = 3_000;
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    @AutoClose
    private static TestNode node;

    private final String prefix = "t" + PREFIXES.incrementAndGet() + "/";

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "limits.max_watches=" + MAX_WATCHES);
    }

    @Test
    void when_recordsChange_then_theWatchTellsOfEach() throws Exception {
        try (WatchClient watch = watch("prefix=" + prefix)) {
            assertEquals("text/event-stream", watch.header("Content-Type"));
            assertEquals("no", watch.header("X-Accel-Buffering"));
            assertEquals("no-cache, no-transform", watch.header("Cache-Control"));
            assertEquals(new Event("", watch.header("Kv-Revision"), ""), watch.next());
            put("other", "x");
            long first = put(prefix + "a", "one");
            put(prefix + "a", "two");
            delete(prefix + "a");
            Event event = watch.nextData();
            assertEquals(String.valueOf(first), event.id());
            JsonNode data = JSON.readTree(event.data());
            assertEquals(first, data.path("revision").asLong());
            JsonNode change = data.path("changes").path(0);
            assertTrue(change.path("modified").isTextual(), event::data);
            ((ObjectNode) change).remove("modified");
            assertEquals(
                    "[{\"type\":\"put\",\"key\":\"" + prefix + "a\",\"value\":\"one\",\"content_type\":\""
                            + "application/octet-stream\",\"mod_revision\":" + first + ",\"create_revision\":" + first
                            + ",\"version\":1}]",
                    data.path("changes").toString());
            assertEquals("put a=two", summary(watch));
            assertEquals("delete a", summary(watch));
            assertEquals(String.valueOf(first + 2) + "@" + watch.header("Kv-Incarnation"), watch.lastId());
        }
    }

    @Test
    void when_keysAndPrefixesAreGiven_then_theirChangesAreToldTogether() throws Exception {
        try (WatchClient watch = watch("key=" + prefix + "a&prefix=" + prefix + "b/&prefix=" + prefix
                + "c/&previous=true" + "&keys_only=true")) {
            watch.next();
            put(prefix + "ab", "no");
            transact("put " + prefix + "a", "put " + prefix + "b", "put " + prefix + "b/1", "put " + prefix + "c/1");
            transact("delete " + prefix + "a", "put " + prefix + "b/1", "put " + prefix + "x");
            assertEquals("put a, put b/1, put c/1", summary(watch));
            JsonNode changes = JSON.readTree(watch.nextData().data()).path("changes");
            assertEquals(2, changes.size());
            assertEquals("delete", changes.path(0).path("type").asText());
            assertEquals(1, changes.path(0).path("previous").path("version").asInt());
            assertEquals(2, changes.path(1).path("version").asInt());
            assertTrue(changes.path(1).path("previous").path("value").isMissingNode());
        }
    }

    @Test
    void when_manyKeysAreGiven_then_allAreWatched_upToALimit() throws Exception {
        StringBuilder others = new StringBuilder();
        for (int i = 1; i < 1_000; i++) {
            others.append("&key=").append(i);
        }
        put(prefix + "a", "1");
        assertEquals(List.of("put a=1"), all("key=" + prefix + "a" + others + "&from=oldest&until=now"));
        try (WatchClient watch = watch("key=a&prefix=b" + others)) {
            assertEquals(400, watch.status());
        }
    }

    @Test
    void when_revisionsAreAskedFor_then_theHistoryOfAKeyComes_andTheEnd() throws Exception {
        long first = put(prefix + "a", "1");
        put(prefix + "b", "1");
        put(prefix + "a", "2");
        long deleted = delete(prefix + "a");
        put(prefix + "a", "3");
        String key = "key=" + prefix + "a&";
        assertEquals(List.of("put a=1", "put a=2", "delete a", "put a=3"), all(key + "from=oldest&until=now"));
        assertEquals(List.of("put a=2", "delete a"), all(key + "from=" + (first + 1) + "&until=" + deleted));
        assertEquals(List.of("delete a"), all(key + "from=" + (first + 3) + "&limit=1"));
        assertEquals(List.of(), all(key + "until=now"));
    }

    private List<String> all(String query) throws IOException {
        List<String> all = new ArrayList<>();
        try (WatchClient watch = watch(query)) {
            for (Event event = watch.nextData(); event != null; event = watch.nextData()) {
                all.add(summary(event));
            }
        }
        return all;
    }

    /** The first message has an id although there is no change yet: without it, the browser would come back without one. */
    @Test
    void when_connectionIsLost_then_theWatchGoesOnBehindTheLastId() throws Exception {
        String id;
        try (WatchClient watch = watch("key=" + prefix + "a")) {
            watch.next();
            id = watch.lastId();
        }
        put(prefix + "a", "1");
        put(prefix + "a", "2");
        try (WatchClient watch = watch("key=" + prefix + "a", "Last-Event-ID", id)) {
            assertEquals("put a=1", summary(watch));
            id = watch.lastId();
        }
        try (WatchClient watch = watch("key=" + prefix + "a&from=1", "Last-Event-ID", id)) {
            assertEquals("put a=2", summary(watch));
            id = watch.lastId();
        }
        try (WatchClient watch = watch("key=" + prefix + "a", "Last-Event-ID", id)) {
            assertEquals(200, watch.status(), "before there is anything to tell");
            put(prefix + "a", "3");
            assertEquals("put a=3", summary(watch));
        }
    }

    @Test
    void when_firstStateIsAskedFor_then_itComesSorted_andTheChangesBehindIt() throws Exception {
        try (WatchClient watch = watch("initial=true&prefix=" + prefix)) {
            Event synced = watch.next();
            assertEquals(
                    "synced " + watch.header("Kv-Revision") + " {\"revision\":" + synced.id() + "}", synced.toString());
            put(prefix + "b", "2");
            assertEquals("put b=2", summary(watch));
        }
        put(prefix + "a", "1");
        put(prefix + "c/d", "3");
        try (WatchClient watch = watch("initial=true&key=" + prefix + "b&prefix=" + prefix + "c&key=" + prefix + "a")) {
            Event state = watch.next();
            assertEquals("", state.id());
            assertTrue(state.data().contains("\"initial\":true"));
            assertEquals("put a=1, put b=2, put c/d=3", summary(state));
            assertEquals("synced", watch.next().type());
            delete(prefix + "b");
            assertEquals("delete b", summary(watch));
        }
    }

    @Test
    void when_linesAreAskedFor_then_theyHaveTheSameObjects() throws Exception {
        try (WatchClient watch = watch("initial=true&prefix=" + prefix, "Accept", "application/x-ndjson")) {
            assertEquals("application/x-ndjson", watch.header("Content-Type"));
            String revision = watch.header("Kv-Revision");
            assertEquals("{\"synced\":true,\"revision\":" + revision + "}", watch.line());
            delete(prefix + "none");
            put(prefix + "a", "1");
            assertEquals("put a=1", summary(new Event("", "", watch.line())));
        }
        try (WatchClient watch = watch("prefix=" + prefix, "Accept", "application/x-ndjson")) {
            assertEquals("{\"revision\":" + watch.header("Kv-Revision") + ",\"changes\":[]}", watch.line());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "from=0, 400 invalid_parameter",
        "from=newest, 400 invalid_parameter",
        "from=999999999, 400 future_revision",
        "from=1&initial=true, 400 conflicting_parameters",
        "key=a&start=b, 400 conflicting_parameters",
        "key=, 400 empty_key",
        "limit=0, 400 invalid_parameter",
        "until=-1, 400 invalid_parameter",
        "from=1&from=2, 400 duplicate_parameter",
        "wait=1s, 400 unknown_parameter",
    })
    void when_requestIsMalformed_then_itIsRefused(String query, String refusal) throws Exception {
        try (WatchClient watch = watch(query)) {
            assertEquals(
                    refusal,
                    watch.status() + " "
                            + JSON.readTree(watch.line()).path("code").asText());
        }
    }

    /** As after the restore of an older backup. */
    @Test
    void when_lastIdIsOfAnotherPast_then_theClientBeginsAnew() throws Exception {
        put(prefix + "a", "1");
        try (WatchClient watch = watch("prefix=" + prefix, "Last-Event-ID", "999999999")) {
            assertEquals(410, watch.status());
            String detail = JSON.readTree(watch.line()).path("detail").asText();
            assertTrue(detail.contains("revision 999999999 is above the newest"), detail);
        }
        try (WatchClient watch = watch("initial=true&prefix=" + prefix, "Last-Event-ID", "999999999")) {
            assertEquals(new Event("reset", "", "{}"), watch.next());
            assertEquals("put a=1", summary(watch));
            assertEquals("synced", watch.next().type());
        }
    }

    @Test
    @Tag("release:api")
    void when_thousandsWatch_then_oneMoreIsRefused_andEachHearsOfItsKeyAlone() throws Exception {
        List<RawHttp> watches = new ArrayList<>();
        try {
            int threads = Thread.activeCount();
            for (int i = 0; i < MAX_WATCHES; i++) {
                RawHttp http = new RawHttp(node.port());
                http.send(
                        "GET /v1/watch?" + (i % 2 == 0 ? "key=" : "prefix=") + prefix + i + "/&limit=1" + END + "\r\n");
                watches.add(http);
            }
            for (RawHttp http : watches) {
                assertEquals(200, http.status());
            }
            // Nodes of other classes start hundreds.
            assertTrue(Thread.activeCount() < threads + MAX_WATCHES / 2, "a watch has no thread");
            try (WatchClient watch = watch("")) {
                assertEquals(503, watch.status());
            }
            try (WatchClient watch = watch("", "Accept", "text/event-stream")) {
                assertEquals(200, watch.status(), "or a browser would never come back");
                assertEquals("retry: 1000", watch.line());
            }
            for (int i = 0; i < MAX_WATCHES; i += 100) {
                StringBuilder all = new StringBuilder();
                for (int j = i; j < i + 100; j++) {
                    all.append(all.isEmpty() ? "" : " ")
                            .append("put ")
                            .append(prefix)
                            .append(j)
                            .append('/');
                }
                transact(all.toString().split(" (?=put)"));
            }
            for (int i = 0; i < MAX_WATCHES; i++) {
                String text = watches.get(i).rest();
                assertEquals(2, text.split("\"type\":", -1).length, text);
                assertTrue(text.contains("\"key\":\"" + prefix + i + "/\""), text);
            }
        } finally {
            for (RawHttp http : watches) {
                http.close();
            }
        }
        awaitWatches(0);
    }

    /** The last ones are read from the store, as memory holds some MiB for all. */
    @Test
    @Tag("gate")
    void when_clientIsSlow_then_itHearsOfEverythingInOrderAllTheSame() throws Exception {
        String value = "x".repeat(200_000);
        try (WatchClient slow = watch("prefix=" + prefix)) {
            slow.next();
            for (int i = 0; i < 100; i++) {
                put(prefix + "a", i + value);
            }
            for (int i = 0; i < 100; i++) {
                assertEquals("put a=" + i + value, summary(slow));
            }
        }
    }

    @Test
    void when_aRevisionIsLarge_then_itComesInParts_ofWhichTheLastHasTheId() throws Exception {
        String value = "x".repeat(100_000);
        try (WatchClient watch = watch("prefix=" + prefix)) {
            watch.next();
            for (int i = 10; i < 40; i++) {
                put(prefix + i, value);
                watch.nextData();
            }
            RawHttp.exchange(node.port(), "DELETE /v1/kv?prefix=" + prefix + END + "Connection: close\r\n\r\n");
            List<String> keys = new ArrayList<>();
            String before = watch.lastRevision();
            int parts = 0;
            for (boolean more = true; more; parts++) {
                assertEquals(before, watch.lastRevision());
                JsonNode part = JSON.readTree(watch.nextData().data());
                part.path("changes")
                        .forEach(change -> keys.add(change.path("key").asText()));
                more = part.path("more").asBoolean();
            }
            assertEquals(30, keys.size());
            assertEquals(keys.stream().sorted().distinct().toList(), keys);
            assertTrue(parts > 1);
            assertEquals(Long.parseLong(before) + 1, Long.parseLong(watch.lastRevision()));
        }
    }

    @Test
    void when_aRevisionIsLongerThanAMessageMayBe_then_itComesInSeveral() throws Exception {
        String value = "x".repeat(600_000);
        try (WatchClient watch = watch("prefix=" + prefix)) {
            String before = watch.next().id();
            StringBuilder json = new StringBuilder();
            for (int i = 0; i < 3; i++) {
                json.append(i == 0 ? "" : ",")
                        .append("{\"op\":\"put\",\"key\":\"" + prefix + i + "\",\"value\":\"" + value + "\"}");
            }
            assertEquals(
                    200,
                    ask(node, "POST", "/v1/txn", "{\"then\":[" + json + "]}").status());
            for (int i = 0; i < 3; i++) {
                Event event = watch.next();
                assertEquals("put " + i + "=" + value, summary(event));
                assertEquals(i < 2, JSON.readTree(event.data()).path("more").asBoolean());
                assertEquals(i < 2 ? "" : String.valueOf(Long.parseLong(before) + 1), event.id());
            }
        }
    }

    @Test
    void when_clientLeaves_then_nothingIsLeft() throws Exception {
        WatchClient left = watch("prefix=" + prefix);
        left.next();
        awaitWatches(1);
        left.close();
        awaitWatches(0);
        try (RawHttp2 watch = new RawHttp2(TestTls.connect(node.port()))) {
            watch.get("/v1/watch?prefix=" + prefix);
            awaitWatches(1);
            watch.reset();
            awaitWatches(0);
        }
        try (RawHttp2 watch = new RawHttp2(TestTls.connect(node.port()))) {
            watch.get("/v1/watch?prefix=" + prefix);
            awaitWatches(1);
        }
        awaitWatches(0);
    }

    @Test
    void when_nodeStops_then_watchesEndInOrder(@TempDir Path other) throws Exception {
        TestNode stopped = TestNode.ready(other);
        try (WatchClient watch = new WatchClient(stopped.port(), "")) {
            watch.next();
            stopped.close();
            assertNull(watch.next()); // a watch that held up the stop would be cut off
        }
    }

    /** Every start gives either 410 or all that came from there on: never the last put without the deletion before it. */
    @Test
    void when_revisionsAreCompacted_then_aWatchFromThemIsRefused(@TempDir Path other) throws Exception {
        try (TestNode small =
                TestNode.ready(other, "retention.revisions=4", "retention.min_age=0ms", "retention.interval=10ms")) {
            for (String value : List.of("1", "2", "3")) {
                put(small, "k", value);
            }
            ask(small, "DELETE", "/v1/kv/k", "");
            put(small, "k", "4");
            put(small, "l", "5");
            small.awaitMetric("trivet_store_compacted_revision 3.0");
            assertEquals(410, status(small, "from=2", ""));
            assertEquals(410, status(small, "from=3", ""));
            List<String> expected = List.of("put k=3", "delete k", "put k=4");
            for (int from = 4; from <= 6; from++) {
                try (WatchClient watch = new WatchClient(small.port(), "key=k&until=now&from=" + from)) {
                    for (String change : expected.subList(from - 4, 3)) {
                        assertEquals(change, summary(watch, ""));
                    }
                    assertNull(watch.nextData());
                }
            }
            assertEquals(410, status(small, "", "0"));
            try (WatchClient watch = new WatchClient(small.port(), "initial=true", "Last-Event-ID", "0")) {
                assertEquals("reset", watch.next().type());
                assertEquals("put k=4, put l=5", summary(watch, ""));
            }
        }
    }

    private static int status(TestNode asked, String query, String id) throws IOException {
        try (WatchClient watch = new WatchClient(asked.port(), query, "Last-Event-ID", id)) {
            return watch.status();
        }
    }

    private static WatchClient watch(String query, String... headers) throws IOException {
        return new WatchClient(node.port(), query, headers);
    }

    private String summary(WatchClient watch) throws IOException {
        return summary(watch, prefix);
    }

    private String summary(Event event) throws IOException {
        return summary(event, prefix);
    }

    private static String summary(WatchClient watch, String prefix) throws IOException {
        return summary(watch.nextData(), prefix);
    }

    private static String summary(Event event, String prefix) throws IOException {
        List<String> changes = new ArrayList<>();
        for (JsonNode change : JSON.readTree(event.data()).path("changes")) {
            String key = change.path("key").asText().substring(prefix.length());
            changes.add(change.path("type").asText() + " " + key
                    + (change.has("value") ? "=" + change.path("value").asText() : ""));
        }
        return String.join(", ", changes);
    }

    private static long put(String key, String value) throws Exception {
        return put(node, key, value);
    }

    private static long put(TestNode asked, String key, String value) throws Exception {
        return revision(ask(asked, "PUT", "/v1/kv/" + key, value));
    }

    private static long delete(String key) throws Exception {
        return revision(ask(node, "DELETE", "/v1/kv/" + key, ""));
    }

    private static long revision(Answer answer) {
        return Long.parseLong(answer.header("Kv-Revision"));
    }

    /** @param operations such as {@code put KEY} */
    private static void transact(String... operations) throws Exception {
        List<String> json = new ArrayList<>();
        for (String operation : operations) {
            String[] words = operation.split(" ");
            json.add("{\"op\":\"" + words[0] + "\",\"key\":\"" + words[1] + "\""
                    + (words[0].equals("put") ? ",\"value\":\"v\"}" : "}"));
        }
        assertEquals(
                200,
                ask(node, "POST", "/v1/txn", "{\"then\":[" + String.join(",", json) + "]}")
                        .status());
    }

    private static Answer ask(TestNode asked, String method, String target, String body) throws Exception {
        return RawHttp.ask(asked.port(), method, target, body);
    }

    private static void awaitWatches(int count) throws Exception {
        node.awaitMetric("trivet_watches " + count + ".0");
    }
}
