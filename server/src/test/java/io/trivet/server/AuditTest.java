package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.http.ServedCalls;
import io.trivet.testing.Poll;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines that requests leave in the audit log. */
class AuditTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SECRET = "what-nobody-may-read-here";
    private static final Map<String, String> BODIES = Map.of(
            "/set",
            "{\"key\":\"of-the-body\",\"value\":\"" + SECRET + "\"}",
            "/v1/txn",
            "{\"then\":[{\"op\":\"put\",\"key\":\"of-the-body\",\"value\":\"" + SECRET
                    + "\",\"content_type\":\"text/x\"}]}",
            "/v1/cluster/members",
            "{\"id\":\"of-the-body\",\"raft\":\"x\",\"http\":\"y\"}",
            "/v1/cluster/leader",
            "{\"to\":\"of-the-body\"}",
            "/v1/log-level",
            "{\"level\":\"DEBUG\",\"logger\":\"of-the-body\"}");

    @TempDir
    private static Path folder;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static TestNode curious;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(
                folder.resolve("node"), "audit.file=" + folder.resolve("audit.log"), "audit.required=true");
        curious = TestNode.ready(
                folder.resolve("curious"), "audit.file=" + folder.resolve("reads.log"), "audit.reads=true");
    }

    static List<String> writingCalls() throws Exception {
        return ServedCalls.calls().stream()
                .filter(call -> !call.startsWith("GET ") && !call.startsWith("HEAD "))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("writingCalls")
    void when_anyCallMayWrite_then_itHasLineWithWhatItIsAbout(String call) throws Exception {
        String method = call.split(" ")[0];
        String path = call.split(" ")[1];
        String query = path.matches("/v1/(kv|quotas)")
                ? "?prefix=of-the-query"
                : path.startsWith("/v1/locks") ? "?token=1" : "";
        int before = lines().size();
        HttpResponse<String> answer =
                node.send(method, path.replace("{key}", "of-the-path") + query, BODIES.getOrDefault(path, SECRET));

        List<JsonNode> written = linesFrom(before);
        assertEquals(1, written.size(), written::toString);
        JsonNode line = written.get(0);
        assertEquals(method, line.path("method").textValue());
        assertEquals(answer.statusCode(), line.path("status").intValue());
        assertFalse(line.toString().contains(SECRET), line::toString);
        boolean isNamedByNode = method.equals("POST") && !path.contains("{key}") && !BODIES.containsKey(path);
        boolean isAboutNode = path.equals("/v1/archive") || path.equals("/v1/auth/requirement");
        assertTrue(isNamedByNode || isAboutNode || line.toString().contains("of-the-"), line::toString);
    }

    @Test
    void when_writeIsDone_then_lineSaysWhoWhatAndWhen() throws Exception {
        Instant begin = Instant.now();
        int before = lines().size();
        HttpResponse<String> put = node.send("PUT", "/v1/kv/billing/%D1%81%D1%87%D1%91%D1%82%0A7", SECRET);
        JsonNode line = linesFrom(before).get(0);

        Instant time = Instant.parse(line.path("time").textValue());
        assertTrue(Duration.between(begin, time).abs().toSeconds() < 30, line::toString);
        String revision = put.headers().firstValue("Kv-Revision").orElseThrow();
        assertEquals(
                JSON.readTree("{\"time\":\"" + line.path("time").textValue()
                        + "\",\"node\":\"solo\",\"address\":\"127.0.0.1\",\"method\":\"PUT\",\"path\":\"/v1/kv/\""
                        + ",\"key\":\"billing/счёт\\n7\",\"status\":201,\"revision\":" + revision + "}"),
                line);
    }

    @Test
    void when_keyIsHostile_then_itIsPartOfOneLineInAscii() throws Exception {
        String key = "\n\r\"\\ \u007f\u009b\u2028\u202e\uD83D\uDE00" + "я".repeat(2000);
        int before = lines().size();
        node.send(
                "PUT",
                "/v1/kv/" + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20"),
                "x");
        node.send("PUT", "/v1/kv/%FF%ED%A0%80", "x");
        List<JsonNode> lines = linesFrom(before);
        assertEquals(key, lines.get(0).path("key").textValue());
        assertEquals("/+2ggA==", lines.get(1).path("key_base64").textValue());
        Files.readString(folder.resolve("audit.log"), StandardCharsets.US_ASCII); // throws if it is not
    }

    @Test
    void when_etcdsApiIsSpoken_then_onlyWritesHaveLines() throws Exception {
        int before = lines().size();
        node.send("POST", "/v3/kv/range", "{\"key\":\"YXVkaXQ=\"}");
        node.send("POST", "/v3/kv/put", "{\"key\":\"YXVkaXQ=\",\"value\":\"YXVkaXQ=\"}");
        node.send("POST", "/v3/kv/txn", "{\"success\":[{\"request_put\":{\"key\":\"dHhu\"}}]}");
        List<JsonNode> lines = linesFrom(before);
        assertEquals(2, lines.size(), lines::toString);
        assertEquals("audit", lines.get(0).path("key").textValue());
        assertEquals("/v3/kv/put", lines.get(0).path("path").textValue());
        assertEquals("txn", lines.get(1).path("key").textValue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /v1/snapshot", "POST /v3/maintenance/snapshot", "POST /v3beta/maintenance/snapshot"})
    void when_aBackupIsTakenThroughEitherApi_then_itHasLine(String call) throws Exception {
        String method = call.split(" ")[0];
        int before = lines().size();

        HttpResponse<String> backup = node.send(method, call.split(" ")[1], method.equals("GET") ? null : "{}");

        assertEquals(200, backup.statusCode());
        List<JsonNode> lines = linesFrom(before);
        assertEquals(1, lines.size(), lines::toString);
        assertTrue(lines.get(0).path("path").textValue().endsWith("/snapshot"));
    }

    @Test
    void when_writeIsRepeated_then_lineSaysSo() throws Exception {
        int before = lines().size();
        node.send("PUT", "/v1/kv/once", "x", "Idempotency-Key", "audit-1");
        node.send("PUT", "/v1/kv/once", "x", "Idempotency-Key", "audit-1");
        List<JsonNode> lines = linesFrom(before);
        assertFalse(lines.get(0).has("replayed"));
        assertTrue(lines.get(1).path("replayed").booleanValue());
        assertEquals(lines.get(0).path("revision"), lines.get(1).path("revision"));
    }

    @Test
    void when_transactionWrites_then_eachWriteThatWasDoneHasLine() throws Exception {
        int before = lines().size();
        node.send("POST", "/v1/txn", """
                {"compare":[{"key":"t/0","exists":false}],
                 "then":[{"op":"put","key":"t/1","value":"v"},{"op":"get","key":"t/2"},
                         {"op":"delete","prefix":"t/3/"},{"op":"delete","start":"t/4","end":"t/6"},
                         {"op":"append","prefix":"t/7/","value":"v"}],
                 "else":[{"op":"put","key":"t/8","value":"v"}]}""");
        List<JsonNode> lines = linesFrom(before);
        assertEquals(
                List.of("put \"t/1\"", "delete \"t/3/\"", "delete \"t/4\"\"t/6\"", "append \"t/7/\""),
                lines.stream()
                        .map(line -> line.path("op").textValue() + " " + text(line, "key") + text(line, "prefix")
                                + text(line, "start") + text(line, "end"))
                        .toList());
        assertEquals(
                1, lines.stream().map(line -> line.path("revision")).distinct().count());
    }

    private static String text(JsonNode line, String name) {
        return line.has(name) ? line.get(name).toString() : "";
    }

    @Test
    void when_rangeIsDeleted_then_lineHasRangeAndCount() throws Exception {
        node.send("PUT", "/v1/kv/range/1", "x");
        node.send("PUT", "/v1/kv/range/2", "x");
        int before = lines().size();
        node.send("DELETE", "/v1/kv?%70refix=range%2F", null);
        JsonNode line = linesFrom(before).get(0);
        assertEquals("range/", line.path("prefix").textValue());
        assertEquals(2, line.path("deleted").intValue());
    }

    @Test
    void when_readIsRefused_then_itHasLine_andOtherReadsHaveNone() throws Exception {
        int before = lines().size();
        node.send("GET", "/get?key=a", null);
        node.send("GET", "/v1/kv?prefix=a", null);
        node.send("GET", "/v1/kv/a", null, "Origin", "https://evil.example");
        node.send("GET", "/v1/watch?prefix=a&key=b&prefix=c&x=d", null, "Origin", "https://evil.example");
        List<JsonNode> lines = linesFrom(before);
        assertEquals(2, lines.size(), lines::toString);
        assertEquals(403, lines.get(0).path("status").intValue());
        assertEquals("a", lines.get(0).path("key").textValue());
        assertEquals("b", lines.get(1).path("key").textValue());
        assertEquals("[\"a\",\"c\"]", lines.get(1).path("prefix").toString());
    }

    @Test
    void when_valueIsTooLarge_then_refusalHasLine() throws Exception {
        int before = lines().size();
        node.send("PUT", "/v1/kv/large", "x".repeat(2 << 20));
        assertEquals(413, linesFrom(before).get(0).path("status").intValue());
    }

    @Test
    void when_requestHasToken_then_lineSaysWhose_butNoSecret() throws Exception {
        Path file = folder.resolve("tokens.log");
        try (TestNode guarded = TestNode.ready(
                folder.resolve("guarded"), "audit.file=" + file, "audit.required=true", "auth.root_token=" + SECRET)) {
            String allow = "{\"name\":\"billing\",\"allow\":[{\"access\":\"write\",\"prefix\":\"a/\"}]}";
            JsonNode made =
                    JSON.readTree(guarded.send("POST", "/v1/auth/tokens", allow, "Authorization", "Bearer " + SECRET)
                            .body());
            String secret = made.get("token").textValue();
            String[] billing = {"Authorization", "Bearer " + secret};
            guarded.send("PUT", "/v1/kv/a/1", "x", billing);
            guarded.send("GET", "/v1/kv/b", null, billing);
            guarded.send("POST", "/v1/txn", "{\"then\":[{\"op\":\"get\",\"key\":\"c\"}]}", billing);
            guarded.send("GET", "/v1/kv/d", null, "Authorization", "Bearer " + secret + "x");
            guarded.send("PUT", "/v1/kv/a/1", "x", billing);

            List<JsonNode> lines = lines(file);
            assertEquals(
                    List.of(
                            "root  201",
                            "billing a/1 201",
                            "billing b 403",
                            "billing c 403",
                            " d 401",
                            "billing a/1 204"),
                    lines.stream()
                            .map(line -> line.path("token_name").asText() + " "
                                    + line.path("key").asText() + " " + line.path("status"))
                            .toList());
            assertEquals(made.get("id"), lines.get(1).get("token_id"));
            assertFalse(lines.toString().contains(secret) || lines.toString().contains(SECRET), lines::toString);
        }
    }

    @Test
    void when_aTokenIsCreatedOrChanged_then_theLineSaysWhatItWasGranted() throws Exception {
        Path file = folder.resolve("grants.log");
        String[] root = {"Authorization", "Bearer " + SECRET};
        try (TestNode guarded = TestNode.ready(
                folder.resolve("grants"), "audit.file=" + file, "audit.required=true", "auth.root_token=" + SECRET)) {
            String grant = """
                    {"name":"shop","ttl":"90d","allow":[{"access":"write","prefix":"shop/"},{"access":"backup"}]}""";
            String id = JSON.readTree(
                            guarded.send("POST", "/v1/auth/tokens", grant, root).body())
                    .path("id")
                    .asText();
            String allow = "\"allow\":[{\"access\":\"read\",\"key_base64\":\"/wo=\"}]";
            guarded.send("PUT", "/v1/auth/tokens/" + id, "{" + allow + "}", root);
            guarded.send("POST", "/v1/auth/tokens", grant);

            List<JsonNode> lines = lines(file);
            assertEquals(JSON.readTree(grant), lines.get(0).get("grant"));
            assertEquals("/v1/auth/tokens/" + id, lines.get(0).path("location").asText());
            assertEquals(
                    JSON.readTree("{\"name\":\"shop\"," + allow + "}"),
                    lines.get(1).get("grant"));
            assertFalse(lines.get(2).has("grant"), "a stranger must not choose what the log holds");
        }
    }

    @Test
    void when_backupIsTaken_then_itHasLine() throws Exception {
        int before = lines().size();
        assertEquals(200, node.status("GET", "/v1/snapshot", null));
        assertEquals("/v1/snapshot", linesFrom(before).get(0).path("path").textValue());
    }

    @Test
    void when_logIsRequiredAndCannotBeWritten_then_nothingIsDoneWithoutIt_untilItCan() throws Exception {
        Path logs = Files.createDirectory(folder.resolve("logs"));
        Path away = folder.resolve("away");
        try (TestNode strict =
                TestNode.ready(folder.resolve("strict"), "audit.file=" + logs.resolve("a"), "audit.required=true")) {
            assertEquals(201, strict.status("PUT", "/v1/kv/a", "x"));
            Files.move(logs, away);
            int underWay = strict.status("PUT", "/v1/kv/a", "y");
            assertTrue(underWay == 504 || underWay == 503, "no success, but " + underWay);
            HttpResponse<String> refused = strict.send("PUT", "/v1/kv/a", "z");
            assertEquals(503, refused.statusCode());
            assertTrue(refused.body().contains("\"audit_unavailable\""), refused::body);
            assertEquals(200, strict.status("GET", "/v1/kv/a", null));
            Files.move(away, logs);
            await(logs.resolve("a"), text -> text.contains("\"status\":503"));
            assertEquals(204, strict.status("PUT", "/v1/kv/a", "z"));
            assertEquals(4, lines(logs.resolve("a")).size());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/get?key=r1, \"key\":\"r1\"",
        "/v1/kv/r2, \"key\":\"r2\"",
        "/v1/kv?start=r3&end=r4, '\"start\":\"r3\",\"end\":\"r4\"'",
        "/v1/watch?prefix=r5&until=now, \"prefix\":\"r5\"",
        "/v1/usage?prefix=r6, \"prefix\":\"r6\"",
        "/v1/history?key=r7, \"key\":\"r7\"",
    })
    void when_readsAreWanted_then_eachHasLine(String path, String subject) throws Exception {
        curious.send("GET", path, null);
        curious.send("GET", "/readyz", null);
        String line = await(folder.resolve("reads.log"), text -> text.contains(subject));
        assertTrue(line.contains("\"method\":\"GET\""), line);
        assertFalse(line.contains("readyz"), line);
    }

    @Test
    void when_listGoesOnFromCursor_then_lineHasRest() throws Exception {
        for (int i = 1; i < 4; i++) {
            curious.send("PUT", "/v1/kv/page/" + i, "x");
        }
        String cursor = JSON.readTree(
                        curious.send("GET", "/v1/kv?prefix=page/&limit=1", null).body())
                .path("cursor")
                .textValue();
        curious.send("GET", "/v1/kv?cursor=" + cursor, null);
        await(folder.resolve("reads.log"), text -> text.contains("\"end\":\"page0\""));
    }

    /** The same text once it is there. */
    private static String await(Path file, Predicate<String> expected) throws Exception {
        Poll.until(() -> expected.test(Files.readString(file)));
        return Files.readString(file);
    }

    /** The lines behind that many. A write that has succeeded is on disk, and all before it. */
    private static List<JsonNode> linesFrom(int before) throws Exception {
        assertEquals(2, node.status("PUT", "/v1/kv/mark", "x") / 100);
        List<JsonNode> lines = lines();
        return lines.subList(before, lines.size() - 1);
    }

    private static List<JsonNode> lines() throws Exception {
        return lines(folder.resolve("audit.log"));
    }

    private static List<JsonNode> lines(Path file) throws Exception {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add(JSON.readTree(line));
        }
        return lines;
    }
}
