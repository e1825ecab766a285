package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code GET /v1/kv} against a node of its own. Each test has a prefix of its own. */
class HttpListTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    @AutoClose
    private static TestNode node;

    private final String prefix = "t" + PREFIXES.incrementAndGet() + ".";

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "retention.interval=100ms", "retention.min_age=0ms", "retention.revisions=200");
    }

    private long put(String key, String value) throws Exception {
        HttpResponse<String> put = node.send("PUT", "/v1/kv/" + prefix + key, value, "Content-Type", "text/plain");
        assertTrue(put.statusCode() < 300, put.body());
        return Long.parseLong(put.headers().firstValue("Kv-Revision").orElseThrow());
    }

    private JsonNode list(String query) throws Exception {
        HttpResponse<String> answer = node.send("GET", "/v1/kv?" + query, null);
        assertEquals(200, answer.statusCode(), answer.body());
        return JSON.readTree(answer.body());
    }

    private List<String> keys(JsonNode page) {
        List<String> keys = new ArrayList<>();
        page.get("items").forEach(item -> keys.add(item.get("key").textValue().substring(prefix.length())));
        return keys;
    }

    @Test
    void when_prefixIsListed_then_recordsAreThereInOrder() throws Exception {
        put("b", "2");
        long created = put("a/1", "x");
        long changed = put("a/1", "grüße");
        HttpResponse<String> answer = node.send("GET", "/v1/kv?prefix=" + prefix, null);
        assertEquals(
                "application/json", answer.headers().firstValue("Content-Type").orElseThrow());
        assertEquals(
                "no-cache, no-transform",
                answer.headers().firstValue("Cache-Control").orElseThrow());
        assertEquals(
                "linearizable", answer.headers().firstValue("Kv-Consistency").orElseThrow());
        JsonNode page = JSON.readTree(answer.body());
        assertEquals(changed, page.get("revision").longValue());
        assertEquals(
                changed,
                Long.parseLong(answer.headers().firstValue("Kv-Revision").orElseThrow()));
        assertFalse(page.get("more").booleanValue());
        assertNull(page.get("cursor"));
        assertNull(page.get("prefixes"));
        assertEquals(List.of("a/1", "b"), keys(page));
        assertEquals(
                "{\"key\":\"%sa/1\",\"value\":\"grüße\",\"content_type\":\"text/plain\",\"mod_revision\":%s,\"create_revision\":%s,\"version\":2}"
                        .formatted(prefix, changed, created),
                page.get("items").get(0).toString().replaceAll(",\"modified\":\"[^\"]*\"", ""));
        JsonNode keysOnly = list("keys_only=true&reverse=true&prefix=" + prefix);
        assertEquals(List.of("b", "a/1"), keys(keysOnly));
        assertFalse(keysOnly.get("items").get(0).has("value"));
        assertTrue(keysOnly.get("items").get(0).has("version"));
        assertEquals(List.of("b"), keys(list("start=%sb&end=%sc".formatted(prefix, prefix))));
        assertEquals(
                "{\"revision\":%s,\"count\":2}".formatted(changed),
                list("count_only=true&prefix=" + prefix).toString());
    }

    @Test
    void when_bytesAreNoText_then_theyStandInBase64() throws Exception {
        assertEquals(201, node.status("PUT", "/v1/kv/" + prefix + "%FF/x", "a"));
        JsonNode page = list("prefix=" + prefix);
        assertFalse(page.get("items").get(0).has("key"));
        byte[] key = page.get("items").get(0).get("key_base64").binaryValue();
        assertEquals((byte) 0xFF, key[prefix.length()]);
        JsonNode folders = list("delimiter=/&prefix=" + prefix);
        assertEquals(0, folders.get("prefixes").size());
        assertEquals(1, folders.get("prefixes_base64").size());
    }

    /** Pages are of one revision, whatever is written between them. */
    @Test
    void when_listHasPages_then_cursorsGoOnAtTheSameRevision() throws Exception {
        List<String> expected = new ArrayList<>();
        for (int i = 10; i < 35; i++) {
            put("k" + i, "old");
            expected.add("k" + i);
        }
        JsonNode page = list("limit=10&prefix=" + prefix);
        List<String> found = new ArrayList<>(keys(page));
        long revision = page.get("revision").longValue();
        for (int pages = 1; page.get("more").booleanValue(); pages++) {
            put("k15a" + pages, "new");
            put("k3" + pages, "new");
            assertEquals(204, node.status("DELETE", "/v1/kv/" + prefix + "k2" + pages, null));
            assertEquals(204, node.status("DELETE", "/v1/kv/" + prefix + "k29", null));
            page = list("limit=10&cursor=" + page.get("cursor").textValue());
            assertEquals(revision, page.get("revision").longValue());
            page.get("items")
                    .forEach(item -> assertEquals("old", item.get("value").textValue()));
            found.addAll(keys(page));
        }
        assertEquals(expected, found);
        assertEquals(
                expected.size(),
                list("count_only=true&revision=%s&prefix=%s".formatted(revision, prefix))
                        .get("count")
                        .intValue());
    }

    @Test
    void when_thereIsADelimiter_then_foldersStandForTheirKeys() throws Exception {
        for (String key : List.of("a", "a/", "a/1", "a/2/3", "b//x", "c")) {
            put(key, "v");
        }
        JsonNode page = list("delimiter=/&prefix=" + prefix);
        assertEquals(List.of("a", "c"), keys(page));
        assertEquals(
                "[\"%sa/\",\"%sb/\"]".formatted(prefix, prefix),
                page.get("prefixes").toString());
        JsonNode first = list("delimiter=/&limit=2&prefix=" + prefix);
        assertEquals(1, first.get("items").size() + 0 * first.get("prefixes").size());
        JsonNode second = list("cursor=" + first.get("cursor").textValue());
        assertEquals(List.of("c"), keys(second));
        assertEquals("[\"%sb/\"]".formatted(prefix), second.get("prefixes").toString());
        assertEquals(
                "[\"%sa/2/\"]".formatted(prefix),
                list("delimiter=/&prefix=%sa/".formatted(prefix))
                        .get("prefixes")
                        .toString());
    }

    @Test
    @Tag("gate")
    void when_linesAreAskedFor_then_aRecordIsALineAndTheLastSaysSo() throws Exception {
        for (int first = 1_000; first < 2_200; first += 600) {
            String puts = IntStream.range(first, first + 600)
                    .mapToObj(i -> "{\"op\":\"put\",\"key\":\"%sk%d\",\"value\":\"v\"}".formatted(prefix, i))
                    .collect(Collectors.joining(","));
            assertEquals(200, node.status("POST", "/v1/txn", "{\"then\":[" + puts + "]}"));
        }
        HttpResponse<String> answer =
                node.send("GET", "/v1/kv?prefix=" + prefix, null, "Accept", "application/x-ndjson");
        assertEquals(
                "application/x-ndjson",
                answer.headers().firstValue("Content-Type").orElseThrow());
        List<String> lines = answer.body().lines().toList();
        assertEquals(1_201, lines.size());
        assertEquals(
                prefix + "k2199", JSON.readTree(lines.get(1_199)).get("key").textValue());
        JsonNode end = JSON.readTree(lines.get(1_200));
        assertTrue(end.get("end").booleanValue());
        assertEquals(1_200, end.get("count").intValue());
        assertFalse(end.has("more"));

        HttpResponse<String> refused =
                node.send("GET", "/v1/kv?limit=1", null, "Accept", "application/x-ndjson; q=0, */*");
        assertEquals(
                "application/json", refused.headers().firstValue("Content-Type").orElseThrow());

        HttpResponse<String> part =
                node.send("GET", "/v1/kv?limit=1100&prefix=" + prefix, null, "Accept", "application/x-ndjson");
        JsonNode more = JSON.readTree(part.body().lines().toList().get(1_100));
        assertEquals(1_100, more.get("count").intValue());
        assertTrue(more.get("more").booleanValue());
        assertEquals(
                100,
                list("cursor=" + more.get("cursor").textValue()).get("items").size());
    }

    @Test
    @Tag("gate")
    void when_theRevisionIsForgotten_then_anotherCursorGoesOnWithTodaysData() throws Exception {
        for (int i = 1; i <= 4; i++) {
            put("k" + i, "v");
        }
        JsonNode page = list("limit=2&prefix=" + prefix);
        String cursor = page.get("cursor").textValue();
        HttpResponse<String> answer;
        do {
            put("k3", "new");
            answer = node.send("GET", "/v1/kv?cursor=" + cursor, null);
        } while (answer.statusCode() == 200);
        assertEquals(410, answer.statusCode(), answer.body());
        JsonNode problem = JSON.readTree(answer.body());
        assertEquals("compacted", problem.get("code").textValue());
        JsonNode today = list("cursor=" + problem.get("cursor").textValue());
        assertEquals(List.of("k3", "k4"), keys(today));
        assertEquals("new", today.get("items").get(0).get("value").textValue());
        assertTrue(today.get("revision").longValue() > page.get("revision").longValue());
    }

    @ParameterizedTest
    @CsvSource({
        "limit=0, invalid_parameter",
        "limit=1001, invalid_parameter",
        "limit=ten, invalid_parameter",
        "reverse=yes, invalid_parameter",
        "delimiter=/, missing_parameter",
        "prefix=a&delimiter=, invalid_parameter",
        "prefix=a&start=b, conflicting_parameters",
        "start=a&end=, missing_parameter",
        "count_only=true&limit=5, conflicting_parameters",
        "cursor=x, invalid_cursor",
        "cursor=AA&prefix=a, conflicting_parameters",
        "revision=999999999, future_revision",
        "colour=red, unknown_parameter"
    })
    void when_parametersAreWrong_then_theAnswerNamesThem(String query, String code) throws Exception {
        HttpResponse<String> answer = node.send("GET", "/v1/kv?" + query, null);
        assertEquals(400, answer.statusCode(), answer.body());
        assertEquals(code, JSON.readTree(answer.body()).get("code").textValue());
    }
}
