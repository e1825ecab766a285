package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** History, quotas and idempotency keys, as teams with their own tokens use them. {@code $} stands for each test's own prefix. */
class HttpTeamsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROOT = "root-token-of-the-tests";
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    @AutoClose
    private static TestNode node;

    private final String prefix = "team" + PREFIXES.incrementAndGet() + "/";

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder, "auth.root_token=" + ROOT);
        Poll.until(() -> node.send("GET", "/v1/kv?at=2000-01-01T00:00:00Z", null, "Authorization", "Bearer " + ROOT)
                        .statusCode()
                != 501);
    }

    private CompletableFuture<HttpResponse<String>> sending(
            String token, String request, String body, String... headers) {
        String[] words = request.replace("$", prefix).split(" ", 2);
        String[] all = Stream.concat(Stream.of("Authorization", "Bearer " + token), Stream.of(headers))
                .toArray(String[]::new);
        return node.sending(words[0], words[1], body.replace("$", prefix).replace('\'', '"'), all);
    }

    private HttpResponse<String> send(int status, String token, String request, String body, String... headers) {
        HttpResponse<String> response = sending(token, request, body, headers).join();
        assertEquals(status, response.statusCode(), request + ": " + response.body());
        return response;
    }

    private JsonNode json(int status, String token, String request, String body, String... headers) throws Exception {
        return JSON.readTree(send(status, token, request, body, headers).body());
    }

    private String token(String name, String keys) throws Exception {
        String body = "{'name':'" + name + "','allow':[{'access':'write','prefix':'" + keys + "'}]}";
        return json(201, ROOT, "POST /v1/auth/tokens", body).get("token").textValue();
    }

    /** Follows the cursors, and returns one line for each change. */
    private List<String> history(String token, String query) throws Exception {
        List<String> lines = new ArrayList<>();
        for (String next = query; ; ) {
            JsonNode page = json(200, token, "GET /v1/history?limit=2&" + next, "");
            for (JsonNode item : page.get("items")) {
                assertTrue(item.has("time"), item.toString());
                lines.add(Stream.of("author", "type", "key", "value")
                        .map(field -> item.path(field).asText("-").replace(prefix, ""))
                        .collect(Collectors.joining(" ")));
            }
            if (!page.get("more").booleanValue()) {
                return lines;
            }
            next = "cursor=" + page.get("cursor").textValue();
        }
    }

    @Test
    void when_tokensChangeKeys_then_historyNamesThemNewestFirst() throws Exception {
        String ann = token("ann", "$");
        String ci = token("ci", "$");
        send(201, ci, "PUT /v1/kv/$db", "one");
        long second = json(
                        200,
                        ann,
                        "POST /v1/txn",
                        "{'then':[{'op':'put','key':'$db','value':'two'},{'op':'put','key':'$x','value':'y'}]}")
                .get("revision")
                .longValue();
        send(204, ROOT, "DELETE /v1/kv/$db", "");
        send(201, ci, "PUT /v1/kv/$db", "three");

        assertEquals(
                List.of("ci put db three", "root delete db -", "ann put db two", "ci put db one"),
                history(ann, "key=$db"));
        assertEquals(
                List.of("ci put db -", "root delete db -", "ann put x -", "ann put db -", "ci put db -"),
                history(ann, "prefix=$&keys_only=true"));
        assertEquals(List.of("ann put db two", "ci put db one"), history(ann, "key=$db&revision=" + second));
    }

    @Test
    void when_tokenIsNamedRoot_then_historyShowsItsId() throws Exception {
        String token = token("root", "$");
        send(201, token, "PUT /v1/kv/$k", "v");
        String id = json(200, token, "GET /v1/auth/tokens/self", "").get("id").textValue();
        assertEquals(List.of(id + " put k v"), history(token, "key=$k"));
    }

    @Test
    void when_cursorOfAnotherTeamIsSent_then_itIsForbidden() throws Exception {
        send(201, ROOT, "PUT /v1/kv/$k", "one");
        send(204, ROOT, "PUT /v1/kv/$k", "two");
        String cursor = json(200, ROOT, "GET /v1/history?key=$k&limit=1", "")
                .get("cursor")
                .textValue();
        send(403, token("other", "other/"), "GET /v1/history?cursor=" + cursor, "");
        send(400, ROOT, "GET /v1/kv?cursor=" + cursor, "");
    }

    @Test
    void when_timeIsGiven_then_theStateOfThatTimeIsRead() throws Exception {
        send(201, ROOT, "PUT /v1/kv/$db", "old");
        Instant written = Instant.parse(json(200, ROOT, "GET /v1/history?key=$db", "")
                .at("/items/0/time")
                .textValue());
        Poll.until(() -> Instant.now().isAfter(written.plusMillis(2)));
        send(204, ROOT, "DELETE /v1/kv/$db", "");

        assertEquals("old", send(200, ROOT, "GET /v1/kv/$db?at=" + written, "").body());
        assertEquals(
                "old",
                json(200, ROOT, "GET /get?key=$db&at=" + written, "")
                        .get("message")
                        .textValue());
        String withOffset = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(written.atOffset(ZoneOffset.ofHours(2)));
        assertEquals(
                "old",
                json(200, ROOT, "GET /v1/kv?prefix=$&at=" + withOffset, "")
                        .at("/items/0/value")
                        .textValue());
        assertEquals(
                1,
                json(200, ROOT, "GET /v1/kv?prefix=$&count_only=true&at=" + written, "")
                        .get("count")
                        .intValue());
        assertEquals(List.of("root put db old"), history(ROOT, "key=$db&at=" + written));
        send(404, ROOT, "GET /v1/kv/$db?at=" + written.minusMillis(1), "");
        send(404, ROOT, "GET /v1/kv/$db?at=2999-01-01T00:00:00Z", "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "GET /v1/history | `` | missing_parameter",
                "GET /v1/history?key=a&prefix=a | `` | conflicting_parameters",
                "GET /v1/history?key=a&revision=999999999 | `` | future_revision",
                "GET /v1/history?cursor=QQ | `` | invalid_cursor",
                "GET /v1/kv/a?at=yesterday | `` | invalid_parameter",
                "GET /v1/kv/a?at=%2B999999999-01-01T00:00:00Z | `` | invalid_parameter",
                "GET /v1/kv/a?at=2026-01-31T12:00:00Z&revision=1 | `` | conflicting_parameters",
                "GET /v1/kv/a?at=2026-01-31T12:00:00Z&wait=1s | `` | conflicting_parameters",
                "PUT /v1/quotas | {'max_keys':1} | missing_parameter",
                "PUT /v1/quotas?prefix=$ | {} | invalid_json",
                "PUT /v1/quotas?prefix=$ | {'max_keys':-1} | invalid_json",
                "POST /v1/txn | {'compare':[{'prefix':'$'}]} | invalid_json",
                "POST /v1/txn | {'compare':[{'prefix':'$','key':'k','count':1}]} | invalid_json",
            })
    void when_requestHasAMistake_then_itIsNamed(String request, String body, String code) throws Exception {
        assertEquals(code, json(400, ROOT, request, body).get("code").textValue());
    }

    @Test
    void when_quotaIsUsedUp_then_onlyGrowthUnderItIsRefused() throws Exception {
        String team = token("team", "$");
        send(201, team, "PUT /v1/kv/$in/a", "1");
        assertEquals(
                1,
                json(200, ROOT, "PUT /v1/quotas?prefix=$in/", "{'max_keys':1}")
                        .get("keys")
                        .intValue());

        JsonNode refusal = json(507, team, "PUT /v1/kv/$in/b", "2");
        assertEquals("quota_exceeded", refusal.get("code").textValue());
        assertEquals(prefix + "in/", refusal.get("prefix").textValue());
        assertEquals("not_applied", refusal.get("outcome").textValue());
        send(507, team, "POST /v1/locks/$in/lock", "{'ttl':'10s'}");
        String key = Base64.getEncoder().encodeToString((prefix + "in/b").getBytes(StandardCharsets.UTF_8));
        String etcd =
                sending(team, "POST /v3/kv/put", "{'key':'" + key + "'}").join().body();
        assertTrue(etcd.contains("quota exceeded") && etcd.contains(prefix + "in/"), etcd);

        send(204, team, "PUT /v1/kv/$in/a", "longer");
        send(201, team, "PUT /v1/kv/$out", "3");
        send(
                200,
                team,
                "POST /v1/txn",
                "{'then':[{'op':'put','key':'$in/b','value':''},{'op':'delete','key':'$in/a'}]}");
        assertEquals(1, json(200, team, "GET /v1/quotas", "").get("quotas").size());
        assertEquals(
                0,
                json(200, token("part", "$in/b"), "GET /v1/quotas", "")
                        .get("quotas")
                        .size());

        send(204, ROOT, "DELETE /v1/quotas?prefix=$in/", "");
        send(404, ROOT, "DELETE /v1/quotas?prefix=$in/", "");
        send(201, team, "PUT /v1/kv/$in/c", "4");
    }

    @Test
    void when_waiterDoesNotFitTheQuota_then_itIsRefusedAtItsTurn() throws Exception {
        send(200, ROOT, "PUT /v1/quotas?prefix=$", "{'max_bytes':40}");
        long held = json(200, ROOT, "POST /v1/locks/$lock", "{'ttl':'60s'}")
                .get("token")
                .longValue();
        CompletableFuture<HttpResponse<String>> waiter =
                sending(ROOT, "POST /v1/locks/$lock", "{'ttl':'60s','wait':'60s','value':'" + "x".repeat(40) + "'}");
        Poll.until(
                () -> sending(ROOT, "GET /v1/locks?prefix=$", "").join().body().contains("\"waiting\":1"));

        send(204, ROOT, "DELETE /v1/locks/$lock?token=" + held, "");

        assertEquals(507, waiter.join().statusCode(), waiter.join().body());
        send(404, ROOT, "GET /v1/kv/$lock", "");
    }

    @Test
    void when_recordOfRangeIsDeletedOrWritten_then_itsComparisonFails() throws Exception {
        send(201, ROOT, "PUT /v1/kv/$a", "1");
        send(201, ROOT, "PUT /v1/kv/$b", "1");
        long listed = json(200, ROOT, "GET /v1/kv?prefix=$", "").get("revision").longValue();
        String unchanged = "{'compare':[{'prefix':'$','count':2,'mod_revision':{'le':" + listed + "}}]}";
        assertTrue(json(200, ROOT, "POST /v1/txn", unchanged).get("succeeded").booleanValue());
        send(403, token("part", "$a"), "POST /v1/txn", unchanged);

        send(204, ROOT, "DELETE /v1/kv/$a", "");
        assertFalse(json(200, ROOT, "POST /v1/txn", unchanged).get("succeeded").booleanValue());
        send(201, ROOT, "PUT /v1/kv/$a", "1");
        assertFalse(json(200, ROOT, "POST /v1/txn", unchanged).get("succeeded").booleanValue());
    }

    @Test
    void when_teamsShareAnIdempotencyKey_then_eachWriteIsAppliedOnce() throws Exception {
        String[] header = {"Idempotency-Key", prefix + "deploy-1"};
        for (String team : List.of("$a/", "$b/")) {
            String token = token("old", team);
            String add = "{'then':[{'op':'add','key':'" + team + "n'}]}";
            for (String sender : List.of(token, token, token("rotated", team))) {
                assertEquals(
                        1,
                        json(200, sender, "POST /v1/txn", add, header)
                                .at("/results/0/value")
                                .intValue());
            }
            send(422, token, "PUT /v1/kv/" + team + "other", "v", header);
        }
    }

    @Test
    void when_anotherClientRepeatsALockRequest_then_itDoesNotGetTheLock() throws Exception {
        String[] header = {"Idempotency-Key", prefix + "nightly"};
        JsonNode first = json(200, token("ann", "$"), "POST /v1/locks/$job", "{'ttl':'60s'}", header);
        send(409, token("ben", "$"), "POST /v1/locks/$job", "{'ttl':'60s'}", header);
        assertEquals(first, json(200, token("ann", "$"), "POST /v1/locks/$job", "{'ttl':'60s'}", header));
    }
}
