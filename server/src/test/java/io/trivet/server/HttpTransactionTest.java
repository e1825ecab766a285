package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code POST /v1/txn} and the writes that are short for it, against a node of its own. {@code $} stands for each test's own prefix. */
class HttpTransactionTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final AtomicInteger KEYS = new AtomicInteger();
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    @AutoClose
    private static TestNode node;

    private final String prefix = "t" + PREFIXES.incrementAndGet() + "/";

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "limits.max_value=64KiB");
        // Records have their time from the first transaction on, which raises the cluster's level.
        String first = "{\"then\":[{\"op\":\"put\",\"key\":\"first\",\"value\":\"\"}]}";
        assertEquals(200, node.status("POST", "/v1/txn", first));
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        return node.send(
                method, path.replace("$", prefix), body.replace('\'', '"').replace("$", prefix), headers);
    }

    /** Sends a request twice; the second gets the first one's answer, which it returns. */
    private HttpResponse<String> sendTwice(String method, String path, String body) throws Exception {
        String[] key = {"Idempotency-Key", "\"" + prefix + KEYS.incrementAndGet() + "\""};
        HttpResponse<String> first = send(method, path, body, key);
        HttpResponse<String> second = send(method, path, body, key);
        assertTrue(first.headers().firstValue("Idempotency-Replayed").isEmpty());
        assertEquals("true", second.headers().firstValue("Idempotency-Replayed").orElseThrow());
        assertEquals(first.statusCode(), second.statusCode());
        assertEquals(first.body(), second.body());
        for (String header : new String[] {"Kv-Revision", "ETag", "Location", "Kv-Deleted"}) {
            assertEquals(first.headers().firstValue(header), second.headers().firstValue(header));
        }
        HttpResponse<String> other = send(method.equals("PUT") ? "DELETE" : "PUT", "/v1/kv/$other", "z", key);
        assertEquals(422, other.statusCode(), other.body());
        assertEquals(
                "idempotency_key_reused",
                JSON.readTree(other.body()).get("code").textValue());
        return second;
    }

    @Test
    void when_aWriteIsRepeatedWithItsKey_then_itIsDoneOnce() throws Exception {
        assertEquals(201, sendTwice("PUT", "/v1/kv/$a", "1").statusCode());
        assertEquals(
                "1",
                send("GET", "/v1/kv/$a", "").headers().firstValue("Kv-Version").orElseThrow());
        assertEquals(201, sendTwice("POST", "/v1/kv/$q/", "1").statusCode());
        sendTwice("POST", "/v1/txn", "{'then':[{'op':'add','key':'$n','by':5}]}");
        sendTwice("POST", "/set", "{'key':'$s','value':'x'}");
        assertEquals("5", send("GET", "/v1/kv/$n", "").body());
        assertEquals(
                "1",
                sendTwice("DELETE", "/v1/kv/$a", "")
                        .headers()
                        .firstValue("Kv-Deleted")
                        .orElseThrow());
        assertEquals(
                "1",
                sendTwice("DELETE", "/v1/kv?prefix=$q", "")
                        .headers()
                        .firstValue("Kv-Deleted")
                        .orElseThrow());
        assertEquals(404, send("GET", "/v1/kv/$other", "").statusCode());
    }

    /** What could not be done may be tried again, since nothing was kept. */
    @Test
    void when_aTransactionWasRefused_then_itsKeyIsFree() throws Exception {
        send("PUT", "/v1/kv/$a", "x");
        String add = "{'then':[{'op':'add','key':'$a','by':1}]}";
        HttpResponse<String> refused = send("POST", "/v1/txn", add, "Idempotency-Key", prefix);
        assertEquals(422, refused.statusCode());
        assertTrue(revision(refused) > 0);
        send("PUT", "/v1/kv/$a", "1");
        assertEquals(
                200, send("POST", "/v1/txn", add, "Idempotency-Key", prefix).statusCode());
        assertEquals("2", send("GET", "/v1/kv/$a", "").body());
    }

    @Test
    void when_anIdempotencyKeyIsWrong_then_aReadIsRefusedToo() throws Exception {
        assertEquals(
                400, send("POST", "/v1/txn", "{}", "Idempotency-Key", "a b").statusCode());
    }

    @Test
    void when_theBodyIsNestedTooDeeply_then_itIsNoFaultOfTheNode() throws Exception {
        HttpResponse<String> answer = send("POST", "/v1/txn", "{'then':" + "[".repeat(5_000));
        assertEquals(400, answer.statusCode(), answer.body());
    }

    /** To convert a number of 8 MiB would keep an I/O thread busy for half an hour. */
    @Test
    void when_aNumberIsVeryLong_then_itIsNotConverted() throws Exception {
        String by = "1".repeat(100_000);
        HttpResponse<String> answer = send("POST", "/v1/txn", "{'then':[{'op':'add','key':'$a','by':" + by + "}]}");
        assertEquals(400, answer.statusCode(), answer.body());
        assertTrue(
                answer.body().contains("Number value length (100000) exceeds the maximum allowed (1000,"),
                answer.body());
    }

    /** A control character is one byte of a record and six of an answer. */
    @Test
    void when_theAnswerWouldBeTooLargeAsJson_then_nothingIsDone() throws Exception {
        send("PUT", "/v1/kv/$a", "\u0001".repeat(64 << 10));
        String gets = ",{'op':'get','key':'$a'}".repeat(22);
        HttpResponse<String> answer =
                send("POST", "/v1/txn", "{'then':[{'op':'put','key':'$b','value':''}" + gets + "]}");
        assertEquals(413, answer.statusCode());
        assertEquals(
                "answer_too_large", JSON.readTree(answer.body()).get("code").textValue());
        assertEquals(404, send("GET", "/v1/kv/$b", "").statusCode());
    }

    private static long revision(HttpResponse<?> answer) {
        return Long.parseLong(answer.headers().firstValue("Kv-Revision").orElseThrow());
    }

    /** What a transaction answers, with this test's prefix and the transaction's revision as letters again. */
    private String transact(String body) throws Exception {
        HttpResponse<String> answer = send("POST", "/v1/txn", body);
        assertEquals(200, answer.statusCode(), answer.body());
        return answer.body()
                .strip()
                .replace('"', '\'')
                .replace(prefix, "$")
                .replaceAll("\\b" + revision(answer) + "\\b", "R")
                .replaceAll("'modified':'[^']*'", "'modified':M");
    }

    @Test
    void when_comparisonsHold_then_allIsDoneAtOneRevision() throws Exception {
        long before = revision(send("PUT", "/v1/kv/$a", "1"));
        assertEquals(
                "{'succeeded':true,'revision':R,'results':[{'op':'put','created':true,'mod_revision':R},"
                        + "{'op':'delete','deleted':1},{'op':'get','record':null},{'op':'add','value':7}]}",
                transact(
                        "{'compare':[{'key':'$a','value':'1','version':1,'mod_revision':{'gt':0,'le':%d}},{'key':'$b','exists':false}],'then':[{'op':'put','key':'$b','value':'x'},{'op':'delete','key':'$a'},{'op':'get','key':'$a'},{'op':'add','key':'$n','by':7}]}"
                                .formatted(before)));
        HttpResponse<String> list = send("GET", "/v1/kv?prefix=$", "");
        assertEquals(before + 1, revision(list));
        JsonNode items = JSON.readTree(list.body()).get("items");
        assertEquals(2, items.size());
        items.forEach(item -> assertEquals(before + 1, item.get("mod_revision").longValue()));
        assertEquals("1", send("GET", "/v1/kv/$a?revision=" + before, "").body());
    }

    @Test
    void when_aComparisonDoesNotHold_then_theElseIsDone() throws Exception {
        assertEquals(
                "{'succeeded':false,'revision':R,'results':[{'op':'put','created':true,'mod_revision':R}]}",
                transact(
                        "{'compare':[{'key':'$a','exists':true}],'then':[{'op':'delete','key':'$a'}],'else':[{'op':'put','key':'$a','value':'1'}]}"));
        assertEquals(
                "{'succeeded':false,'revision':R,'results':[]}", transact("{'compare':[{'key':'$none','value':''}]}"));
    }

    @Test
    void when_theRecordsBeforeAreWanted_then_theyAreInTheResults() throws Exception {
        transact("{'then':[{'op':'put','key':'$a','value':'1'},{'op':'put','key':'$b','value':'2'}]}");
        JsonNode results = JSON.readTree(send("POST", "/v1/txn", """
                {'then':[{'op':'put','key':'$a','value':'3','previous':true},{'op':'put','key':'$c','value':'3','previous':true},
                    {'op':'delete','key':'$a','previous':true},{'op':'delete','prefix':'$','previous':true}]}""").body()).get("results");
        assertEquals("1", results.get(0).at("/previous/value").textValue());
        assertFalse(results.get(1).has("previous"));
        assertEquals("3", results.get(2).at("/previous/0/value").textValue());
        assertEquals("2", results.get(3).at("/previous/0/value").textValue());
        assertEquals(2, results.get(3).get("previous").size());
    }

    /** And takes no revision, since nothing is written. */
    @Test
    void when_thereIsNothingToWrite_then_itIsARead() throws Exception {
        long before = revision(send("PUT", "/v1/kv/$a/1", "x"));
        assertEquals(
                "{'succeeded':true,'revision':R,'results':[{'op':'get','record':{'key':'$a/1','value':'x','content_type':'application/octet-stream','mod_revision':R,'create_revision':R,'version':1,'modified':M}},{'op':'list','items':[{'key':'$a/1','content_type':'application/octet-stream','mod_revision':R,'create_revision':R,'version':1,'modified':M}],'more':false}]}",
                transact("{'then':[{'op':'get','key':'$a/1'},{'op':'list','prefix':'$a/','keys_only':true}]}"));
        assertEquals(before, revision(send("GET", "/v1/kv/$a/1", "")));
    }

    @Test
    void when_aRangeIsDeleted_then_itIsOneRevision() throws Exception {
        for (int i = 0; i < 5; i++) {
            send("PUT", "/v1/kv/$k" + i, "v");
        }
        long before = revision(send("PUT", "/v1/kv/$other", "v"));
        HttpResponse<String> first = send("DELETE", "/v1/kv?prefix=$k&limit=2", "");
        assertEquals(204, first.statusCode(), first.body());
        assertEquals("2", first.headers().firstValue("Kv-Deleted").orElseThrow());
        HttpResponse<String> rest = send("DELETE", "/v1/kv?start=$k&end=$l", "");
        assertEquals("3", rest.headers().firstValue("Kv-Deleted").orElseThrow());
        assertEquals(before + 2, revision(rest));
        HttpResponse<String> none = send("DELETE", "/v1/kv?prefix=$k", "");
        assertEquals("0", none.headers().firstValue("Kv-Deleted").orElseThrow());
        assertEquals(before + 2, revision(none));
        assertEquals(200, send("GET", "/v1/kv/$other", "").statusCode());
        for (String nothing : new String[] {"", "?prefix=", "?start=", "?start=&end=", "?start=&end=$z", "?limit=5"}) {
            HttpResponse<String> refused = send("DELETE", "/v1/kv" + nothing, "");
            assertEquals(400, refused.statusCode());
            assertEquals(
                    "missing_parameter",
                    JSON.readTree(refused.body()).get("code").textValue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "start_base64"})
    void when_aDeletionInATransactionHasAnEmptyStart_then_itIsRefused(String field) throws Exception {
        send("PUT", "/v1/kv/$a", "v");
        String body = "{'else':[{'op':'delete','" + field + "':'','end':'$z'}]}";
        HttpResponse<String> refused = send("POST", "/v1/txn", body.replace('\'', '"'));
        assertEquals(400, refused.statusCode());
        assertTrue(refused.body().contains("start is empty"), refused.body());
    }

    @ParameterizedTest
    @ValueSource(strings = {"config/db", "config/db1", "config/%44B", "caf%C3%A9", "cafe%CC%81", "%E9%85%8D%E7%BD%AE"})
    void when_aPostNamesAKey_then_nothingIsWritten_andTheErrorNamesPut(String key) throws Exception {
        long before = revision(send("PUT", "/v1/kv/$" + key, "old"));
        HttpResponse<String> refused = send("POST", "/v1/kv/$" + key, "new");
        assertEquals(400, refused.statusCode());
        assertTrue(refused.body().contains("-X PUT"), refused.body());
        assertEquals(before, revision(send("GET", "/v1/kv/$" + key, "")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"job-", "job_", "job.", "job:", "job%00", "job%FF"})
    void when_aPrefixEndsInASeparator_then_aPostAppends(String start) throws Exception {
        assertEquals(201, send("POST", "/v1/kv/$" + start, "1").statusCode());
    }

    @Test
    void when_recordsAreAppended_then_theirKeysSortAsTheyWereWritten() throws Exception {
        HttpResponse<String> one = send("POST", "/v1/kv/$jobs/ü/", "1");
        assertEquals(201, one.statusCode(), one.body());
        String location = one.headers().firstValue("Location").orElseThrow();
        assertEquals("/v1/kv/" + prefix + "jobs/%C3%BC/" + "%020d".formatted(revision(one)), location);
        assertEquals("1", send("GET", location, "").body());
        assertEquals(
                "\"" + revision(one) + "\"", one.headers().firstValue("ETag").orElseThrow());
        String next = send("POST", "/v1/kv/$jobs/ü/", "2")
                .headers()
                .firstValue("Location")
                .orElseThrow();
        assertTrue(next.compareTo(location) > 0);
    }

    @ParameterizedTest
    @CsvSource({"POST, /v1/txn, {}", "POST, /v1/kv/$a/, x", "DELETE, /v1/kv?prefix=$, ''"})
    void when_aCallHasNoConditions_then_theyAreRefused(String method, String path, String body) throws Exception {
        HttpResponse<String> refused = send(method, path, body, "If-None-Match", "*");
        assertEquals(400, refused.statusCode());
        assertEquals(
                "unsupported_header", JSON.readTree(refused.body()).get("code").textValue());
    }

    @Test
    void when_aRecordIsWritten_then_itTellsWhen() throws Exception {
        send("PUT", "/v1/kv/$a", "x");
        transact("{'then':[{'op':'put','key':'$a','value':'y'}]}");
        String modified =
                send("GET", "/v1/kv/$a", "").headers().firstValue("Kv-Modified").orElseThrow();
        Duration ago = Duration.between(Instant.parse(modified), Instant.now());
        assertTrue(ago.toMinutes() == 0 && !ago.isNegative(), modified);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'then':[{'op':'put','key':'$a'}]} | 400 | invalid_json | then[0].value is missing",
                "{'then':[{'op':'put','key':'$a','value':1}]} | 400 | invalid_json | then[0].value must be text in double quotes",
                "{'then':[{'op':'puts'}]} | 400 | invalid_json | then[0].op must be put, append, add, delete, get or list",
                "{'then':[{'op':'get','key':''}]} | 400 | empty_key | a key has at least one byte",
                "{'then':{}} | 400 | invalid_json | then must be a list of objects",
                "{'when':[]} | 400 | invalid_json | when is not known here",
                "{'then':[],'then':[]} | 400 | invalid_json | Duplicate field",
                "{'then':[]} {} | 400 | invalid_json | the body must be one JSON object",
                "[] | 400 | invalid_json | the body must be one JSON object",
                "{'compare':[{'key':'$a'}]} | 400 | invalid_json | compare[0] compares nothing",
                "{'compare':[{'key':'$a','version':{'lt':-1}}]} | 400 | invalid_json | compare[0].version.lt must be a whole number",
                "{'compare':[{'key':'$a','exists':False}]} | 400 | invalid_json | Unrecognized token",
                "{'then':[{'op':'add','key':'$a','by':NaN}]} | 400 | invalid_json | Non-standard token",
                "{'then':[{'op':'get','key':'$a'},]} | 400 | invalid_json | Unexpected character",
                "{'then':[one]} | 400 | invalid_json | Unrecognized token",
                "{'compare':[{'key':'$a','version':1.5}]} | 400 | invalid_json | compare[0].version must be a whole number",
                "{'then':[{'op':'put','key':'$a','value':''},{'op':'put','key':'$a','value':''}]} | 400 | duplicate_key | a key is put twice",
                "{'then':[{'op':'delete','prefix':''}]} | 400 | invalid_json | then[0].prefix is empty",
                "{'then':[{'op':'delete','start':'$a','end':''}]} | 400 | invalid_json | then[0].end is empty",
                "{'then':[{'op':'put','key':'$a','value':'x'},{'op':'add','key':'$a','by':1}]} | 422 | not_a_number | operation 1 adds to a value that is no number",
                "{'then':[{'op':'put','key':'$a','value_base64':'?'}]} | 400 | invalid_json | then[0].value_base64 is not base64",
                "{'then':[{'op':'put','key':'$a','value':'','content_type':'a\\r\\nb:c'}]} | 400 | invalid_json | then[0].content_type has characters",
                "{'compare':[{'key':'$a','version':9007199254740992}]} | 400 | invalid_json | compare[0].version must be a whole number from 0 to 9007199254740991",
                "{'then':[{'op':'put','key':'$a','value':'9007199254740991'},{'op':'add','key':'$a'}]} | 422 | number_out_of_range | operation 1 makes a sum that is not below 2^53",
                "{'then':[{'op':'put','key':'$a','value':'99999999999999999999'},{'op':'add','key':'$a'}]} | 422 | number_out_of_range | operation 1 makes a sum"
            })
    void when_itCannotBeDone_then_theAnswerNamesThePlace(String body, int status, String code, String detail)
            throws Exception {
        HttpResponse<String> answer = send("POST", "/v1/txn", body);
        assertEquals(status, answer.statusCode(), answer.body());
        JsonNode problem = JSON.readTree(answer.body());
        assertEquals(code, problem.get("code").textValue());
        assertTrue(
                problem.get("detail")
                        .textValue()
                        .replaceFirst("^line 1, column \\d+: ", "")
                        .startsWith(detail),
                problem.get("detail").textValue());
        assertEquals("not_applied", problem.get("outcome").textValue());
        assertEquals(404, send("GET", "/v1/kv/$a", "").statusCode());
    }
}
