package io.trivet.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.statemachine.command.Level;
import io.trivet.testing.Poll;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Locks, against a node of its own. {@code $} stands for each test's own lock. */
class HttpLockTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final AtomicInteger LOCKS = new AtomicInteger();

    @AutoClose
    private static TestNode node;

    private final String name = "lock/" + LOCKS.incrementAndGet();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder);
    }

    private CompletableFuture<HttpResponse<String>> sending(
            String method, String path, String body, String... headers) {
        return node.sending(method, path.replace("$", name), body.replace('\'', '"'), headers);
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) {
        return sending(method, path, body, headers).join();
    }

    private static JsonNode json(int status, HttpResponse<String> response) throws Exception {
        assertEquals(status, response.statusCode(), response.body());
        return JSON.readTree(response.body());
    }

    private static String code(int status, HttpResponse<String> response) throws Exception {
        return json(status, response).path("code").textValue();
    }

    private long lock(String body) throws Exception {
        JsonNode lock = json(200, send("POST", "/v1/locks/$", body));
        assertEquals(name, lock.path("key").textValue());
        return lock.path("token").longValue();
    }

    /** Blocks until so many wait, and the log knows of them. */
    private void awaitWaiting(int count) throws Exception {
        Poll.until(() -> send("GET", "/metrics", "").body().contains("\ntrivet_locks_waiting " + count + ".0"));
        send("PUT", "/v1/kv/after", "");
    }

    @Test
    void when_aLockIsHeld_then_itIsARecord() throws Exception {
        long token = lock("{'ttl':'90m','value':'ann'}");
        HttpResponse<String> record = send("GET", "/v1/kv/$", "");
        assertEquals("ann", record.body());
        assertEquals(
                token + "", record.headers().firstValue("Kv-Create-Revision").orElse(""));
        assertTrue(record.headers().firstValue("Kv-Ttl").isPresent());

        JsonNode held = json(409, send("POST", "/v1/locks/$", "{'ttl':'5s','value':'ben'}"));
        assertEquals("lock_held", held.path("code").textValue());
        assertEquals("ann", held.at("/holder/value").textValue());
        assertEquals(token, held.at("/holder/token").longValue());
        long left = Long.parseLong(held.at("/holder/remaining").textValue().replace("ms", ""));
        assertTrue(left > 0 && left <= 5_400_000, held.toString());

        JsonNode renewed = json(200, send("PUT", "/v1/locks/$?token=" + token, ""));
        assertEquals("90m", renewed.path("ttl").textValue());
        assertEquals(token, renewed.path("token").longValue());
        String body = "{'ttl':'120m'}";
        assertEquals(
                "120m",
                json(200, send("PUT", "/v1/locks/$?token=" + token, body))
                        .path("ttl")
                        .textValue());
        assertEquals(
                record.headers().firstValue("ETag"),
                send("GET", "/v1/kv/$", "").headers().firstValue("ETag"));

        assertEquals(204, send("PUT", "/v1/kv/$", "ann works", "Kv-Ttl", "keep").statusCode());
        assertEquals("lock_lost", code(409, send("DELETE", "/v1/locks/$?token=" + (token + 1), "")));
        assertEquals(204, send("DELETE", "/v1/locks/$?token=" + token, "").statusCode());
        assertEquals("lock_lost", code(409, send("DELETE", "/v1/locks/$?token=" + token, "")));
        assertEquals("lock_lost", code(409, send("PUT", "/v1/locks/$?token=" + token, "")));
        assertEquals(404, send("GET", "/v1/kv/$", "").statusCode());
    }

    @Test
    void when_aKeyIsALock_then_itTakesNoData_andDataIsNoLock() throws Exception {
        String guard = name + ";token=" + lock("{'ttl':'10m','value':'ann'}");
        assertEquals("key_is_lock", code(409, send("PUT", "/v1/kv/$", "5")));
        assertEquals("key_is_lock", code(409, send("PUT", "/v1/kv/$", "5", "Kv-Lock", guard)));
        assertEquals("ann", send("GET", "/v1/kv/$", "").body());

        send("PUT", "/v1/kv/$/data", "5");
        assertEquals("not_a_lock", code(409, send("POST", "/v1/locks/$/data", "{'ttl':'10m','wait':'1s'}")));
    }

    @Test
    void when_oneApiHasALock_then_theOtherIsRefusedItsName() throws Exception {
        String etcd = "{'name':'" + Base64.getEncoder().encodeToString(name.getBytes(UTF_8)) + "'}";
        JsonNode held = json(200, send("POST", "/v3/lock/lock", etcd));
        assertEquals("lock_of_other_api", code(409, send("POST", "/v1/locks/$", "{'ttl':'10m'}")));
        json(200, send("POST", "/v3/lock/unlock", "{'key':" + held.get("key") + "}"));

        lock("{'ttl':'10m'}");
        JsonNode refused = json(400, send("POST", "/v3/lock/lock", etcd));
        assertTrue(refused.path("message").textValue().contains("the same API"), refused.toString());
    }

    @Test
    void when_aLockIsReleasedWithADelay_then_neitherItsHolderNorOthersHaveIt() throws Exception {
        long token = lock("{'ttl':'10m'}");
        assertEquals(
                204, send("DELETE", "/v1/locks/$?after=1h&token=" + token, "").statusCode());
        assertEquals("lock_held", code(409, send("POST", "/v1/locks/$", "{'ttl':'10m'}")));
        assertEquals("lock_lost", code(409, send("PUT", "/v1/locks/$?token=" + token, "")));
        assertEquals("lock_lost", code(409, send("DELETE", "/v1/locks/$?after=2h&token=" + token, "")));
    }

    @Test
    void when_aDelayedReleaseIsRetriedAfterTheLevelHasRisen_then_itIsReplayed(@TempDir Path folder) throws Exception {
        try (TestNode held = TestNode.ready(folder, "raft.hold_level=true")) {
            JsonNode lock = json(200, held.send("POST", "/v1/locks/a", "{\"ttl\":\"10m\"}"));
            String release = "/v1/locks/a?after=1h&token=" + lock.get("token");
            assertEquals(204, held.status("DELETE", release, "", "Idempotency-Key", "a"));

            held.restartWith();
            held.awaitLevel(Level.NEWEST);
            assertEquals(204, held.status("DELETE", release, "", "Idempotency-Key", "a"));
        }
    }

    @Test
    void when_locksAreListed_then_theyHaveTheirHoldersAndWaiters() throws Exception {
        long ann = lock("{'ttl':'10m','value':'ann'}");
        var ben = sending("POST", "/v1/locks/$", "{'ttl':'30s','wait':'60s','value':'b" + "ä".repeat(200) + "'}");
        awaitWaiting(1);
        String lease = json(201, send("POST", "/v1/leases", "{'ttl':'10m'}"))
                .path("id")
                .textValue();
        send("PUT", "/v1/kv/$/e/" + lease, "cid", "Kv-Lease", lease);
        String list = "/v1/locks?start=$&end=$0";
        JsonNode locks = json(200, send("GET", list, "")).path("locks");
        assertEquals(List.of("lock", "etcd_election"), locks.findValuesAsText("kind"));
        assertEquals(List.of("ann", "b" + "ä".repeat(127), "cid"), locks.findValuesAsText("value"));
        assertEquals(401, locks.at("/0/waiters/0/value_bytes").intValue());
        assertEquals(ann, locks.at("/0/holder/token").longValue());
        assertEquals(lease, locks.at("/1/holder/lease").textValue());
        assertTrue(locks.at("/0/holder").has("since") && locks.at("/1/holder").has("asked"), locks.toString());

        send("PUT", "/v1/kv/$", "ann works", "Kv-Ttl", "keep");
        JsonNode first = json(200, send("GET", list + "&limit=1&consistency=stale", ""));
        assertTrue(
                first.path("more").booleanValue() && first.at("/locks/0/holder").has("modified"), first.toString());
        send("DELETE", "/v1/kv/$", "");
        json(200, ben.join());
    }

    @Test
    @Tag("gate")
    void when_severalWait_then_theyGetItInTheirOrder() throws Exception {
        long ann = lock("{'ttl':'10m'}");
        var ben = sending("POST", "/v1/locks/$", "{'ttl':'30s','wait':'60s','value':'ben'}");
        awaitWaiting(1);
        var cid = sending("POST", "/v1/locks/$", "{'ttl':'30s','wait':'60s','value':'cid'}");
        awaitWaiting(2);
        Thread.sleep(2_200); // so long that their ttl would be shorter, had it begun with the request
        long released = System.nanoTime();
        assertEquals(204, send("DELETE", "/v1/locks/$?token=" + ann, "").statusCode());
        long token = json(200, ben.join()).path("token").longValue();
        assertTrue(token > ann);
        HttpResponse<String> record = send("GET", "/v1/kv/$", "");
        assertEquals("ben", record.body());
        String left = record.headers().firstValue("Kv-Ttl").orElse("").replace("ms", "");
        long since = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - released);
        assertTrue(Long.parseLong(left) >= 30_000 - since - 5, left + " after " + since);
        assertFalse(cid.isDone());
        send("DELETE", "/v1/kv/$", "");
        assertTrue(json(200, cid.join()).path("token").longValue() > token);
        assertEquals("cid", send("GET", "/v1/kv/$", "").body());
    }

    @Test
    void when_theWaitIsOver_then_theHolderIsTold() throws Exception {
        lock("{'ttl':'10m','value':'ann'}");
        HttpResponse<String> late = send("POST", "/v1/locks/$", "{'ttl':'30s','wait':'300ms'}");
        assertEquals("lock_held", code(409, late));
        send("DELETE", "/v1/kv/$", "");
        assertEquals(404, send("GET", "/v1/kv/$", "").statusCode(), "nobody waits any more");
    }

    @Test
    @Tag("gate")
    void when_aClientThatWaitsIsGone_then_theNextHasTheLockSoon() throws Exception {
        long ann = lock("{'ttl':'10m'}");
        String body = "{\"ttl\":\"10m\",\"wait\":\"60s\"}";
        try (RawHttp gone = new RawHttp(node.port())) {
            gone.send("POST /v1/locks/" + name + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length() + "\r\n\r\n"
                    + body);
            awaitWaiting(1);
        }
        awaitWaiting(0);
        var ben = sending("POST", "/v1/locks/$", "{'ttl':'30s','wait':'60s','value':'ben'}");
        awaitWaiting(1);
        send("DELETE", "/v1/locks/$?token=" + ann, "");
        json(200, ben.join());
    }

    @Test
    void when_aWriteNamesALock_then_itIsDoneOnlyWhileThatIsHeld() throws Exception {
        String guard = name + ";token=" + lock("{'ttl':'10m'}");
        assertEquals(201, send("PUT", "/v1/kv/$/a", "1", "Kv-Lock", guard).statusCode());
        String txn = "{'then':[{'op':'get','key':'" + name + "/a'}]}";
        json(200, send("POST", "/v1/txn", txn, "Kv-Lock", guard));
        send("DELETE", "/v1/kv/$", "");
        lock("{'ttl':'10m'}");
        assertEquals("lock_lost", code(412, send("PUT", "/v1/kv/$/a", "2", "Kv-Lock", guard, "If-None-Match", "*")));
        assertEquals("lock_lost", code(412, send("DELETE", "/v1/kv/$/a", "", "Kv-Lock", guard)));
        assertEquals("lock_lost", code(412, send("DELETE", "/v1/kv?prefix=$", "", "Kv-Lock", guard)));
        assertEquals("lock_lost", code(412, send("POST", "/v1/txn", txn, "Kv-Lock", guard)));
        assertEquals("1", send("GET", "/v1/kv/$/a", "").body());
        long odd = json(200, send("POST", "/v1/locks/$%3B%C3%BC%20", "{'ttl':'10m'}"))
                .path("token")
                .longValue();
        String encoded = name + "%3B%C3%BC%20; token=" + odd;
        assertEquals(204, send("PUT", "/v1/kv/$/a", "3", "Kv-Lock", encoded).statusCode());
    }

    @Test
    void when_aLockIsAskedForTwiceWithOneKey_then_thereIsOne() throws Exception {
        String[] once = {"Idempotency-Key", name};
        String body = "{'ttl':'10m','value':'ann'}";
        JsonNode first = json(200, send("POST", "/v1/locks/$", body, once));
        HttpResponse<String> second = send("POST", "/v1/locks/$", body, once);
        assertEquals(first, json(200, second));
        assertEquals("true", second.headers().firstValue("Idempotency-Replayed").orElse(""));
        assertEquals("idempotency_key_reused", code(422, send("POST", "/v1/locks/$", "{'ttl':'9m'}", once)));
        send("DELETE", "/v1/kv/$", "");
        assertEquals("lock_lost", code(409, send("POST", "/v1/locks/$", body, once)));

        String[] late = {"Idempotency-Key", name + "late"};
        assertEquals("lock_lost", code(409, send("PUT", "/v1/locks/$?token=1", "", late)));
        assertEquals("lock_lost", code(409, send("PUT", "/v1/locks/$?token=1", "", late)), "the same again");

        lock("{'ttl':'10m'}");
        String[] later = {"Idempotency-Key", name + "later"};
        String patient = "{'ttl':'10m','wait':'60s'}";
        var one = sending("POST", "/v1/locks/$", patient, later);
        var other = sending("POST", "/v1/locks/$", patient, later);
        awaitWaiting(2);
        send("DELETE", "/v1/kv/$", "");
        assertEquals(json(200, one.join()), json(200, other.join()));
    }

    @Test
    void when_aLockEndsWithALease_then_oneKeepaliveIsEnough() throws Exception {
        String lease = json(201, send("POST", "/v1/leases", "{'ttl':'10m'}"))
                .path("id")
                .textValue();
        long token = lock("{'lease':'" + lease + "'}");
        assertEquals(
                "10m",
                json(200, send("PUT", "/v1/locks/$?token=" + token, ""))
                        .path("ttl")
                        .textValue());
        assertEquals(
                lease,
                send("GET", "/v1/kv/$", "").headers().firstValue("Kv-Lease").orElse(""));
        var ben = sending("POST", "/v1/locks/$", "{'ttl':'10m','wait':'60s'}");
        awaitWaiting(1);
        send("DELETE", "/v1/leases/" + lease, "");
        json(200, ben.join());
        assertEquals("lease_not_found", code(404, send("POST", "/v1/locks/$", "{'lease':'" + lease + "'}")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "POST   | /v1/locks/$         | {}                          | X: x              | invalid_json",
                "POST   | /v1/locks/$         | {'ttl':'keep'}              | X: x              | invalid_json",
                "POST   | /v1/locks/$         | {'ttl':'0s'}                | X: x              | invalid_parameter",
                "POST   | /v1/locks/$         | {'ttl':'5s','wait':'61s'}   | X: x              | invalid_parameter",
                "POST   | /v1/locks/$         | {'ttl':'5s','lease':'a'}    | X: x              | invalid_json",
                "POST   | /v1/locks/$         | {'ttl':'5s'}                | Kv-Ttl: 5s        | unsupported_header",
                "POST   | /v1/locks/$         | {'ttl':'5s'}                | Kv-Lock: a;token=1 | unsupported_header",
                "POST   | /v1/locks/          | {'ttl':'5s'}                | X: x              | empty_key",
                "PUT    | /v1/locks/$         | ``                          | X: x              | missing_parameter",
                "PUT    | /v1/locks/$?token=1 | {}                          | X: x              | invalid_json",
                "DELETE | /v1/locks/$?token=x | ``                          | X: x              | invalid_parameter",
                "DELETE | /v1/locks/$?token=1&after=0s | ``                 | X: x              | invalid_parameter",
                "PUT    | /v1/kv/$            | x                           | Kv-Lock: a        | invalid_header",
                "PUT    | /v1/kv/$            | x                           | Kv-Lock: a;token=0 | invalid_header",
            })
    void when_aRequestMakesNoSense_then_itIsRefused(String method, String path, String body, String header, String code)
            throws Exception {
        assertEquals(code, code(400, send(method, path, body, header.split(": "))));
    }
}
