package io.trivet.server;

import static io.trivet.testing.Utf8.base64;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcd's API as JSON, against a node of its own. In what is sent {@code <text>} stands for that text, behind a prefix of the test's, in base64. */
class EtcdGatewayTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final AtomicInteger PREFIXES = new AtomicInteger();
    private static final Pattern KEY = Pattern.compile("<([^<>]*)>");

    @AutoClose
    private static TestNode node;

    private final String prefix = "g" + PREFIXES.incrementAndGet() + "/";

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "limits.default_timeout=60s"); // clients of the gateway cannot ask for more
    }

    private HttpResponse<String> send(String path, String body) throws Exception {
        String sent = KEY.matcher(body.replace('\'', '"')).replaceAll(key -> base64(prefix + key.group(1)));
        return node.send("POST", "/v3/" + path, sent);
    }

    private static String decoded(JsonNode text) {
        return new String(Base64.getDecoder().decode(text.asText()), StandardCharsets.UTF_8);
    }

    private JsonNode call(String path, String body) throws Exception {
        HttpResponse<String> response = send(path, body);
        assertEquals(200, response.statusCode(), response.body());
        return JSON.readTree(response.body());
    }

    private static long revision(JsonNode answer) {
        return answer.path("header").path("revision").asLong();
    }

    @Test
    void when_aKeyIsPut_then_bothApisHaveTheSameRecord() throws Exception {
        long revision = revision(call("kv/put", "{'key':'<a>','value':'<1>'}"));
        HttpResponse<String> ours = node.send("GET", "/v1/kv/" + prefix + "a", "");
        assertEquals(prefix + "1", ours.body());
        assertEquals("\"" + revision + "\"", ours.headers().firstValue("ETag").orElseThrow());
        node.send("PUT", "/v1/kv/" + prefix + "a", "ours");
        JsonNode found = call("kv/range", "{'key':'<a>'}");
        JsonNode record = found.path("kvs").path(0);
        assertEquals("ours", decoded(record.path("value")));
        assertEquals(revision, record.path("create_revision").asLong());
        assertEquals(revision + 1, record.path("mod_revision").asLong());
        assertEquals(revision + 1, revision(found));
        assertEquals("2", record.path("version").asText());
        assertEquals("1", found.path("count").asText());
    }

    @Test
    void when_aRangeIsRead_then_limitOrderAndThePastAreAsAskedFor() throws Exception {
        long first = revision(call("kv/put", "{'key':'<a>','value':'<2>'}"));
        call("kv/put", "{'key':'<b>','value':'<1>'}");
        call("kv/put", "{'key':'<c>','value':'<3>'}");
        String range = "'key':'<>','range_end':'" + base64(prefix.replace('/', '0')) + "'";
        JsonNode two = call("kv/range", "{" + range + ",'limit':2,'sort_target':'VALUE'}");
        assertEquals(prefix + "b", decoded(two.path("kvs").path(0).path("key")));
        assertEquals(2, two.path("kvs").size());
        assertTrue(two.path("more").asBoolean());
        assertEquals("3", two.path("count").asText());
        JsonNode past = call("kv/range", "{" + range + ",'revision':" + first + "}");
        assertEquals("1", past.path("count").asText());
        assertEquals(first + 2, revision(past), "the header has the store's revision");
        assertEquals(
                "3",
                call("kv/range", "{" + range + ",'count_only':true}")
                        .path("count")
                        .asText());
        assertEquals(
                "3", call("kv/deleterange", "{" + range + "}").path("deleted").asText());
    }

    @Test
    void when_aListIsReadPageByPage_then_eachCountsWhatIsLeftOfThatRevision() throws Exception {
        for (int i = 0; i < 7; i++) {
            call("kv/put", "{'key':'<p/" + i + ">'}");
        }
        String end = ",'range_end':'<p0>','limit':3";
        JsonNode page = call("kv/range", "{'key':'<p/>'" + end + "}");
        call("kv/put", "{'key':'<p/8>'}");
        long revision = revision(page);
        for (int left : new int[] {7, 4, 1}) {
            assertEquals(left, page.path("count").asInt());
            assertEquals(Math.min(left, 3), page.path("kvs").size());
            assertEquals(left > 3, page.path("more").asBoolean());
            String last =
                    decoded(page.path("kvs").path(page.path("kvs").size() - 1).path("key"));
            page = call("kv/range", "{'key':'" + base64(last + "\0") + "'" + end + ",'revision':" + revision + "}");
        }
        assertEquals(0, page.path("count").asInt());
    }

    @Test
    void when_aTransactionCompares_then_oneOfItsListsIsDone() throws Exception {
        String create = "{'compare':[{'key':'<a>','target':'CREATE','create_revision':0}],"
                + "'success':[{'requestPut':{'key':'<a>','value':'<1>'}}],'failure':[{'request_range':{'key':'<a>'}}]}";
        JsonNode done = call("kv/txn", create);
        assertTrue(done.path("succeeded").asBoolean());
        assertEquals(revision(done), revision(done.path("responses").path(0).path("response_put")));
        JsonNode refused = call("kv/txn", create);
        assertFalse(refused.path("succeeded").asBoolean());
        JsonNode found = refused.path("responses")
                .path(0)
                .path("response_range")
                .path("kvs")
                .path(0);
        assertEquals(prefix + "1", decoded(found.path("value")));
    }

    @Test
    void when_updatesReadTheRecordOtherwise_then_theyShareLogEntries() throws Exception {
        double before = node.metric("trivet_log_entry_writes_count");
        List<CompletableFuture<HttpResponse<String>>> updates = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            String key = "'" + base64(prefix + i) + "'";
            String update = "{'compare':[{'key':" + key + ",'target':'MOD'}],'success':[{'request_put':{'key':" + key
                    + "}}],'failure':[{'request_range':{'key':" + key + "}}]}";
            updates.add(node.sending("POST", "/v3/kv/txn", update.replace('\'', '"')));
        }
        for (CompletableFuture<HttpResponse<String>> update : updates) {
            JsonNode done = JSON.readTree(update.get().body());
            assertTrue(done.path("succeeded").asBoolean(), done::toString);
        }
        assertTrue(node.metric("trivet_log_entry_writes_count") - before < updates.size());
    }

    @Test
    void when_recordsAreReplacedOrDeleted_then_theAnswerCanHaveThem() throws Exception {
        call("kv/put", "{'key':'<a>','value':'<1>'}");
        JsonNode put = call("kv/put", "{'key':'<a>','value':'<2>','prev_kv':true}");
        assertEquals(prefix + "1", decoded(put.path("prev_kv").path("value")));
        JsonNode kept = call("kv/put", "{'key':'<a>','ignore_value':true,'prev_kv':true}");
        assertEquals(prefix + "2", decoded(kept.path("prev_kv").path("value")));
        String nested =
                "{'success':[{'request_txn':{'compare':[{'key':'<>','range_end':'<b>','target':'VALUE','value':'<2>'}],"
                        + "'success':[{'request_delete_range':{'key':'<a>','prev_kv':true}}]}}]}";
        JsonNode deleted = call("kv/txn", nested).path("responses").path(0).path("response_txn");
        JsonNode record = deleted.path("responses")
                .path(0)
                .path("response_delete_range")
                .path("prev_kvs")
                .path(0);
        assertEquals(prefix + "2", decoded(record.path("value")));
        assertEquals("3", record.path("version").asText());
    }

    /** The same bytes are six times as long in our own JSON, whose limit is 8 MiB. */
    @Test
    void when_aTransactionReturnsRecords_then_theirBytesCount() throws Exception {
        String value = "\0".repeat(1_500_000);
        node.send("PUT", "/v1/kv/" + prefix + "a", value);
        String read = "{'success':[{'request_range':{'key':'<a>'}}]}";
        JsonNode found = call("kv/txn", read);
        assertEquals(value, decoded(found.at("/responses/0/response_range/kvs/0/value")));
        JsonNode replaced = call("kv/put", "{'key':'<a>','prev_kv':true}");
        assertEquals(value, decoded(replaced.at("/prev_kv/value")));
        assertEquals(413, node.status("POST", "/v1/txn", ownTransaction(value)));
    }

    private String ownTransaction(String value) throws Exception {
        node.send("PUT", "/v1/kv/" + prefix + "a", value);
        return "{\"then\":[{\"op\":\"get\",\"key\":\"" + prefix + "a\"}]}";
    }

    @Test
    @Tag("gate")
    void when_aRangeIsTooLargeForOneRevision_then_itIsDeletedInSteps() throws Exception {
        String value = "x".repeat(1_500_000);
        for (int i = 0; i < 46; i++) {
            assertEquals(201, node.status("PUT", "/v1/kv/" + prefix + i, value));
        }
        String range = "{'key':'<>','range_end':'" + base64(prefix.replace('/', '0')) + "'}";
        JsonNode deleted = call("kv/deleterange", range);
        assertEquals("46", deleted.path("deleted").asText());
        JsonNode left = call("kv/range", range);
        assertEquals("0", left.path("count").asText("0"));
        assertEquals(revision(deleted), revision(left));
    }

    @Test
    void when_aLeaseEnds_then_itsKeysGo_andTheAnswerToAKeepAliveHasNoTtl() throws Exception {
        String lease = call("lease/grant", "{'TTL':60}").path("ID").asText();
        call("kv/put", "{'key':'<a>','lease':" + lease + "}");
        JsonNode left = call("kv/lease/timetolive", "{'ID':'" + lease + "','keys':true}");
        assertEquals("60", left.path("grantedTTL").asText());
        assertEquals(prefix + "a", decoded(left.path("keys").path(0)));
        JsonNode renewed = call("lease/keepalive", "{'ID':" + lease + "}");
        assertTrue(renewed.at("/result/TTL").textValue().matches("60|5\\d"), renewed::toString);
        call("lease/revoke", "{'ID':'" + lease + "'}");
        JsonNode ended = call("lease/keepalive", "{'ID':" + lease + "}").path("result");
        assertEquals(lease, ended.path("ID").asText());
        assertFalse(ended.has("TTL"), ended.toString());
        assertFalse(call("kv/range", "{'key':'<a>'}").has("kvs"));
        assertError(404, 5, "etcdserver: requested lease not found", "kv/put", "{'key':'<a>','lease':" + lease + "}");
    }

    @Test
    void when_aLockIsHeld_then_theNextHasItOnceItIsReleased() throws Exception {
        String first = call("lock/lock", "{'name':'<l>'}").path("key").asText();
        CompletableFuture<JsonNode> second = OwnThread.call(() -> call("lock/lock", "{'name':'<l>'}"));
        String queue = "{'key':'<l/>','range_end':'<l0>','count_only':true}";
        Poll.until(() -> call("kv/range", queue).path("count").asText().equals("2"));
        assertFalse(second.isDone());
        call("lock/unlock", "{'key':'" + first + "'}");
        assertFalse(second.get().path("key").asText().equals(first));
    }

    @Test
    void when_somebodyIsElected_then_othersSeeWho() throws Exception {
        assertError(500, 2, "election: no leader", "election/leader", "{'name':'<e>'}");
        JsonNode leader =
                call("election/campaign", "{'name':'<e>','value':'<me>'}").path("leader");
        assertEquals(
                prefix + "me",
                decoded(call("election/leader", "{'name':'<e>'}").path("kv").path("value")));
        call("election/proclaim", "{'leader':" + leader + ",'value':'<still me>'}");
        assertEquals(
                prefix + "still me",
                decoded(call("election/leader", "{'name':'<e>'}").path("kv").path("value")));
        call("election/resign", "{'leader':" + leader + "}");
        assertError(500, 2, "election: no leader", "election/leader", "{'name':'<e>'}");
    }

    private void assertError(int status, int code, String text, String path, String body) throws Exception {
        HttpResponse<String> response = send(path, body);
        JsonNode error = JSON.readTree(response.body());
        assertEquals(status, response.statusCode(), response.body());
        assertEquals(code, error.path("code").asInt(), response.body());
        assertEquals(text, error.path("message").asText());
        assertEquals(text, error.path("error").asText(), "older clients read this one");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kv/put             | {'value':'<a>'}                   | 400 | 3  | etcdserver: key is not provided
            kv/put             | {'key':'<a>','ignore_value':true,'value':'<a>'} | 400 | 3 | etcdserver: value is provided
            kv/range           | {'key':'<a>','revision':999999}   | 400 | 11 | etcdserver: mvcc: required revision is a future revision
            kv/compaction      | {'revision':999999}               | 400 | 11 | etcdserver: mvcc: required revision is a future revision
            kv/put             | {'key':'<a>','ignore_value':true} | 400 | 3  | etcdserver: key not found
            kv/put             | {'key':'<a>','lease':-1}          | 404 | 5  | etcdserver: requested lease not found
            kv/txn             | {'success':[{'request_put':{'key':'<a>'}},{'request_put':{'key':'<a>'}}]} | 400 | 3 | etcdserver: duplicate key given in txn request
            kv/txn             | {'success':[{'request_delete_range':{'key':'<a>','range_end':'<b>'}},{'request_put':{'key':'<a>'}}]} | 400 | 3 | etcdserver: duplicate key given in txn request
            lease/grant        | {'TTL':5,'ID':-7}                 | 400 | 3  | etcdserver: the ID of a lease must not be negative
            lease/revoke       | {'ID':77}                         | 404 | 5  | etcdserver: requested lease not found
            auth/authenticate  | {'name':'a','password':'b'}       | 400 | 9  | etcdserver: authentication is not enabled
            """)
    void when_aCallCannotBeDone_then_theErrorIsEtcds(String path, String body, int status, int code, String text)
            throws Exception {
        assertError(status, code, text, path, body);
    }

    /** On a node of its own, as other tests read the past. */
    @Test
    void when_aRevisionIsCompacted_then_allCallsAgreeOnIt(@TempDir Path other) throws Exception {
        try (TestNode own = TestNode.ready(other)) {
            BiFunction<String, Integer, String> ask = (path, revision) -> own.send(
                            "POST",
                            "/v3/" + path,
                            "{" + (path.equals("kv/range") ? "\"key\":\"aw==\"," : "") + "\"revision\":" + revision
                                    + "}")
                    .body();
            for (int revision = 2; revision <= 5; revision++) {
                String put =
                        own.send("POST", "/v3/kv/put", "{\"key\":\"aw==\"}").body();
                assertEquals(revision, revision(JSON.readTree(put)));
            }
            assertEquals(-1, compactedIn(ask.apply("maintenance/hashkv", 0)));
            for (int compacted : List.of(2, 4, 5)) {
                assertEquals(5, revision(JSON.readTree(ask.apply("kv/compaction", compacted))));
                assertEquals(compacted, compactedIn(ask.apply("maintenance/hashkv", 0)));
                for (String path : List.of("kv/range", "maintenance/hashkv")) {
                    assertEquals(5, revision(JSON.readTree(ask.apply(path, compacted))), path);
                    assertTrue(ask.apply(path, compacted - 1).contains("has been compacted"), path);
                }
                assertTrue(ask.apply("kv/compaction", compacted).contains("has been compacted"));
            }
        }
    }

    private static long compactedIn(String response) throws Exception {
        return JSON.readTree(response).path("compact_revision").asLong();
    }

    /** Jackson would keep the name after the request. */
    @Test
    void when_aNameIsLongerThanAnyField_then_itIsNotRead() throws Exception {
        assertRefused("kv/range", "{'" + "x".repeat(101) + "':1}", "Name length");
    }

    @Test
    void when_aBodyIsNoSuchJson_then_theErrorSaysWhere() throws Exception {
        for (String body : new String[] {"{'key':", "{'key':1.5}", "{'key':'?'}", "{'key':'<a>'}{}", "[1]"}) {
            HttpResponse<String> response = send("kv/range", body);
            assertEquals(400, response.statusCode(), body);
            assertTrue(response.body().contains("the body is invalid"), response.body());
            assertFalse(response.body().contains("com.google"), response.body());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'target':'value','value':'<x>'               | compare[0].target must be one of VERSION, CREATE, MOD, VALUE, LEASE
            'target':7                                   | compare[0].target must be one of
            'target':['MOD']                             | compare[0].target must be one of
            'target':'MOD','result':'not_equal'          | compare[0].result must be one of EQUAL
            'target':'MOD','result':'!='                 | compare[0].result must be one of EQUAL
            'value':'<x>'                                | compare[0] has value, which needs the target VALUE
            'target':null,'mod_revision':7               | compare[0] has mod_revision, which needs the target MOD
            'target':'MOD','createRevision':7            | compare[0] has create_revision, which needs the target CREATE
            'target':1,'version':0                       | compare[0] has version, which needs the target VERSION
            'target':'VERSION','lease':7                 | compare[0] has lease, which needs the target LEASE
            'target':'MOD','mod_revision':0,'version':7  | compare[0] has version, which needs the target VERSION
            'target':'MOD','modrevision':7               | compare[0].modrevision is not a field of Compare
            'target':'MOD','mod_revision':7,'mod_revision':0 | Duplicate field 'mod_revision'
            'result':'EQUAL','range_end':'','rangeEnd':'<z>' | compare[0].rangeEnd is given twice
            'target':'MOD','mod_revision':[0]            | compare[0].mod_revision must be a single value
            """)
    void when_aComparisonDoesNotMeanWhatItSays_then_theWriteIsRefused(String fields, String why) throws Exception {
        String guarded = "{'compare':[{'key':'<a>'," + fields + "}],'success':[{'request_put':{'key':'<a>'}}]}";
        assertRefused("kv/txn", guarded, why);
        assertRefused("kv/txn", "{'success':[{'requestTxn':" + guarded + "}]}", why);
        assertFalse(call("kv/range", "{'key':'<a>'}").has("kvs"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            kv/txn         | {'compares':[{'key':'<a>'}],'success':[]} | compares is not a field of TxnRequest, which has compare, success, failure
            kv/txn         | {'success':[{'request_put':{'key':'<a>','ttl':5}}]} | success[0].request_put.ttl is not a field
            kv/put         | {'key':'<a>','Value':'<1>'}        | Value is not a field
            kv/put         | {'key':'<a>','value':1234}         | value must be a string
            kv/put         | {'key':'<a>','value':true}         | value must be a string
            kv/put         | {'key':'<a>','value':['<1>']}      | value must be a string
            kv/put         | {'key':'<a>','value':'bar'}        | written in base64
            kv/put         | {'key':'<a>','value':'secret'}     | written in base64
            kv/range       | {'key':'<a>','prefix':true}        | prefix is not a field
            kv/range       | {'key':'<a>','sort_order':'descend'} | sort_order must be one of NONE, ASCEND, DESCEND
            lease/grant    | {'ttl':60}                         | ttl is not a field
            lease/keepalive | {'id':7}                          | id is not a field
            watch          | {'key':'<a>'}                      | key is not a field
            watch          | {'create_request':{'key':'<a>','filters':['noput']}} | create_request.filters[0] must be one of
            auth/role/grant | {'name':'r','perm':{'permType':'readwrite','key':'<a>'}} | perm.permType must be one of
            auth/user/add  | {'name':'u','hashedPassword':'x'}  | hashedPassword is not a field
            """)
    void when_aRequestDoesNotMeanWhatItSays_then_itIsRefused(String path, String body, String why) throws Exception {
        assertRefused(path, body, why);
    }

    private void assertRefused(String path, String body, String why) throws Exception {
        HttpResponse<String> response = send(path, body);
        assertEquals(400, response.statusCode(), response.body());
        assertTrue(response.body().contains(why), response.body());
    }

    /** In the forms of PHP's client, lua-resty-etcd, etcd3gw and Patroni. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            auth/role/list | {'php-etcd-client':1}
            kv/range       | {'key':'<a>','php-etcd-client':1}
            kv/range       | {'key':'<a>','range_end':null,'limit':0,'sort_order':0,'sort_target':'3','keys_only':false}
            kv/txn         | {'compare':[{'target':'CREATE','key':'<a>','createRevision':0}],'success':[{'requestPut':{'key':'<a>'}}]}
            kv/txn         | {'compare':[{'key':'<a>','result':'EQUAL','target':3,'value':''}],'failure':[]}
            kv/txn         | {'compare':[{'key':'<a>','target':'MOD','mod_revision':'7','value':null}],'failure':null}
            """)
    void when_aClientWritesItsOwnDialect_then_itIsServed(String path, String body) throws Exception {
        call(path, body);
    }

    @Test
    void when_base64HasWrongPadding_then_itIsRead() throws Exception {
        send("kv/txn", "{'success':[{'requestPut':{'key':'cGFkcw=','value':'YWJj='}}]}");
        assertTrue(send("kv/range", "{'key':'cGFkcw==='}").body().contains("\"YWJj\""));
    }

    @Test
    void when_base64HasLineBreaks_andThePathIsOfV3Beta_then_itIsRead() throws Exception {
        String put = "{\"key\":\"bGlu\\r\\nZXM=\\n\",\"value\":\"YW\\nJj\"}";
        assertEquals(200, node.status("POST", "/v3beta/kv/put", put));
        assertEquals("abc", node.send("GET", "/v1/kv/lines", null).body());
    }

    @Test
    void when_aKeyIsNotBase64_then_theErrorSaysSo() throws Exception {
        assertTrue(send("kv/range", "{'key':'hello'}").body().contains("written in base64"));
        assertFalse(send("kv/range", "{'limit':'many'}").body().contains("base64"));
    }

    @Test
    void when_clientsAskForTheVersion_then_itHasDigitsAndDotsOnly() throws Exception {
        JsonNode version = JSON.readTree(node.send("GET", "/version", "").body());
        assertTrue(version.path("etcdserver").asText().matches("3\\.5\\.[0-9]+"), version.toString());
        assertEquals(
                "{\"health\":\"true\",\"reason\":\"\"}",
                node.send("GET", "/health", "").body().strip());
    }
}
