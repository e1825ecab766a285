package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records and leases that end by themselves, against a node of its own. {@code $} stands for each test's own prefix. */
class HttpExpiryTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final AtomicInteger PREFIXES = new AtomicInteger();

    @AutoClose
    private static TestNode node;

    private final String prefix = "e" + PREFIXES.incrementAndGet() + "/";

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder);
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        return node.send(
                method, path.replace("$", prefix), body.replace('\'', '"').replace("$", prefix), headers);
    }

    private JsonNode json(int status, String method, String path, String body, String... headers) throws Exception {
        HttpResponse<String> response = send(method, path, body, headers);
        assertEquals(status, response.statusCode(), response.body());
        return JSON.readTree(response.body());
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    /** Blocks until a record has changed. */
    private HttpResponse<String> awaitChange(String key, String tag) throws Exception {
        return send("GET", "/v1/kv/" + key + "?wait=60s", "", "If-None-Match", tag);
    }

    private String grant(String ttl) throws Exception {
        JsonNode lease = json(201, "POST", "/v1/leases", "{'ttl':'" + ttl + "'}");
        assertEquals(ttl, lease.path("ttl").textValue());
        return lease.path("id").textValue();
    }

    private static void requireLeft(String text, long most) {
        assertTrue(text.matches("[0-9]+ms"), text);
        long left = Long.parseLong(text.replace("ms", ""));
        assertTrue(left > 0 && left <= most, text);
    }

    @Test
    void when_aRecordHasATtl_then_itEnds() throws Exception {
        HttpResponse<String> written = send("PUT", "/v1/kv/$a", "x", "Kv-Ttl", "1ms");
        assertEquals(201, written.statusCode(), written.body());
        assertEquals(404, awaitChange("$a", header(written, "ETag")).statusCode());
        HttpResponse<String> set = send("POST", "/set", "{'key':'$b','value':'x'}", "Kv-Ttl", "1ms");
        assertEquals(200, set.statusCode(), set.body());
        HttpResponse<String> appended = send("POST", "/v1/kv/$q/", "x", "Kv-Ttl", "1ms");
        awaitChange("$b", header(set, "ETag"));
        awaitChange(header(appended, "Location").substring("/v1/kv/".length()), header(appended, "ETag"));
        assertEquals(0, json(200, "GET", "/v1/kv?prefix=$", "").path("items").size());
    }

    @Test
    void when_aRecordIsRead_then_itTellsWhatIsLeft() throws Exception {
        String lease = grant("90m");
        send("PUT", "/v1/kv/$a", "x", "Kv-Ttl", "2h");
        send("PUT", "/v1/kv/$b", "x", "Kv-Lease", lease);
        send("PUT", "/v1/kv/$c", "x");
        requireLeft(header(send("GET", "/v1/kv/$a", ""), "Kv-Ttl"), 7_200_000);
        requireLeft(header(send("GET", "/get?key=$a", ""), "Kv-Ttl"), 7_200_000);
        assertEquals("", header(send("GET", "/v1/kv/$a", ""), "Kv-Lease"));
        HttpResponse<String> leased = send("GET", "/v1/kv/$b", "");
        assertEquals(lease, header(leased, "Kv-Lease"));
        requireLeft(header(leased, "Kv-Ttl"), 5_400_000);
        assertEquals("", header(send("GET", "/v1/kv/$c", ""), "Kv-Ttl"));
        JsonNode items = json(200, "GET", "/v1/kv?prefix=$", "").path("items");
        requireLeft(items.get(0).path("ttl").textValue(), 7_200_000);
        assertEquals(lease, items.get(1).path("lease").textValue());
        requireLeft(items.get(1).path("ttl").textValue(), 5_400_000);
        assertTrue(items.get(2).path("ttl").isMissingNode());
        JsonNode got = json(200, "POST", "/v1/txn", "{'then':[{'op':'get','key':'$b'},{'op':'list','prefix':'$'}]}");
        requireLeft(got.at("/results/0/record/ttl").textValue(), 5_400_000);
        requireLeft(got.at("/results/1/items/0/ttl").textValue(), 7_200_000);
    }

    @Test
    void when_aDurationIsWrittenAsInAFlag_then_itMeansTheSame() throws Exception {
        assertEquals(
                201,
                send("PUT", "/v1/kv/$a?timeout=0.5m", "x", "Kv-Ttl", "1h30m").statusCode());
        requireLeft(header(send("GET", "/v1/kv/$a", ""), "Kv-Ttl"), 5_400_000);
        JsonNode lease = json(200, "GET", "/v1/leases/" + grant("90d"), "");
        assertEquals("90d", lease.path("ttl").textValue());
        requireLeft(lease.path("remaining").textValue(), 90 * 86_400_000L);
        assertEquals(400, send("PUT", "/v1/kv/$a", "x", "Kv-Ttl", "6M").statusCode());
        JsonNode refused = json(400, "POST", "/v1/leases", "{'ttl':'" + "1s".repeat(400) + "'}");
        assertTrue(refused.path("detail").textValue().length() < 200, refused::toString);
    }

    @Test
    void when_aRecordIsWrittenAgain_then_onlyKeepKeepsItsTime() throws Exception {
        String lease = grant("1h");
        json(
                200,
                "POST",
                "/v1/txn",
                "{'then':[{'op':'put','key':'$a','value':'1','ttl':'1h'},"
                        + "{'op':'add','key':'$n','ttl':'2h'},{'op':'append','prefix':'$q/','value':'','lease':'"
                        + lease
                        + "'}]}");
        send("PUT", "/v1/kv/$a", "2", "Kv-Ttl", "keep");
        requireLeft(header(send("GET", "/v1/kv/$a", ""), "Kv-Ttl"), 3_600_000);
        json(200, "POST", "/v1/txn", "{'then':[{'op':'add','key':'$n','ttl':'keep'}]}");
        requireLeft(header(send("GET", "/v1/kv/$n", ""), "Kv-Ttl"), 7_200_000);
        send("PUT", "/v1/kv/$a", "3");
        assertEquals("", header(send("GET", "/v1/kv/$a", ""), "Kv-Ttl"));
        assertEquals(1, json(200, "GET", "/v1/leases/" + lease, "").path("keys").size());
    }

    /** etcd's own IDs have 16 digits, and etcdctl pads shorter ones. */
    @ParameterizedTest
    @ValueSource(strings = {"694da2e6856e0a0b", "7fffffffffffffff", "00000000000000ab", "CAFE"})
    void when_aLeaseHasAnIdOfEtcd_then_itCanBeUsed(String lease) throws Exception {
        json(200, "POST", "/v3/lease/grant", "{'ID':'" + Long.parseLong(lease, 16) + "','TTL':60}");

        assertEquals(201, send("PUT", "/v1/kv/$a", "x", "Kv-Lease", lease).statusCode());
        json(200, "POST", "/v1/leases/" + lease + "/keepalive", "");
        JsonNode shown = json(200, "GET", "/v1/leases/" + lease, "");
        assertEquals(prefix + "a", shown.at("/keys/0").textValue());
        assertEquals(204, send("DELETE", "/v1/leases/" + lease, "").statusCode());
        json(404, "GET", "/v1/leases/8000000000000000", "");
    }

    @Test
    void when_aLeaseEnds_then_itsRecordsDo() throws Exception {
        String lease = grant("60s");
        send("PUT", "/v1/kv/$a", "x", "Kv-Lease", lease);
        send("PUT", "/v1/kv/$%FF", "x", "Kv-Lease", lease);
        JsonNode kept = json(200, "POST", "/v1/leases/" + lease + "/keepalive", "");
        assertEquals(lease, kept.path("id").textValue());
        assertEquals("60s", kept.path("ttl").textValue());
        requireLeft(kept.path("remaining").textValue(), 60_000);
        JsonNode shown = json(200, "GET", "/v1/leases/" + lease, "");
        assertEquals(prefix + "a", shown.at("/keys/0").textValue());
        assertEquals(1, shown.path("keys_base64").size());
        boolean listed = false;
        for (JsonNode each : json(200, "GET", "/v1/leases", "").path("leases")) {
            listed |= each.path("id").textValue().equals(lease);
        }
        assertTrue(listed);

        HttpResponse<String> ended = send("DELETE", "/v1/leases/" + lease, "");
        assertEquals(204, ended.statusCode());
        assertEquals("2", header(ended, "Kv-Deleted"));
        assertEquals(404, send("GET", "/v1/kv/$a", "").statusCode());
        assertEquals(
                "lease_not_found",
                json(404, "GET", "/v1/leases/" + lease, "").path("code").textValue());
        json(404, "DELETE", "/v1/leases/" + lease, "");
        json(404, "POST", "/v1/leases/" + lease + "/keepalive", "");
        JsonNode late = json(404, "PUT", "/v1/kv/$a", "x", "Kv-Lease", lease);
        assertEquals("lease_not_found", late.path("code").textValue());
        assertEquals("not_applied", late.path("outcome").textValue());
        String both =
                "{'then':[{'op':'put','key':'$b','value':''},{'op':'put','key':'$a','value':'','lease':'never'}]}";
        json(404, "POST", "/v1/txn", both);
        assertEquals(404, send("GET", "/v1/kv/$b", "").statusCode());
    }

    @Test
    void when_nobodyRenewsALease_then_itEnds() throws Exception {
        String lease = grant("200ms");
        HttpResponse<String> written = send("PUT", "/v1/kv/$a", "x", "Kv-Lease", lease);
        if (written.statusCode() == 201) { // otherwise this machine was slower than the lease
            assertEquals(404, awaitChange("$a", header(written, "ETag")).statusCode());
        }
        json(404, "GET", "/v1/leases/" + lease, "");
    }

    @Test
    void when_recordsAreWatched_then_whatEndsByItselfIsToldApart() throws Exception {
        String lease = grant("1h");
        try (WatchClient watch = new WatchClient(node.port(), "previous=true&prefix=" + prefix)) {
            watch.next();
            send("PUT", "/v1/kv/$a", "x", "Kv-Lease", lease);
            send("PUT", "/v1/kv/$b", "x", "Kv-Ttl", "1h");
            send("DELETE", "/v1/leases/" + lease, "");
            send("PUT", "/v1/kv/$b", "y", "Kv-Ttl", "1ms");
            assertEquals(lease, change(watch, "put", "a").path("lease").textValue());
            requireLeft(change(watch, "put", "b").path("ttl").textValue(), 3_600_000);
            JsonNode deleted = change(watch, "delete", "a");
            assertEquals(lease, deleted.at("/previous/lease").textValue());
            change(watch, "put", "b");
            assertEquals("y", change(watch, "expire", "b").at("/previous/value").textValue());
        }
    }

    private JsonNode change(WatchClient watch, String type, String key) throws Exception {
        JsonNode change = JSON.readTree(watch.nextData().data()).at("/changes/0");
        assertEquals(type, change.path("type").textValue());
        assertEquals(prefix + key, change.path("key").textValue());
        return change;
    }

    private static long distinct(JsonNode list) {
        Set<String> all = new HashSet<>();
        list.forEach(item -> all.add(item.textValue()));
        assertEquals(all.size(), list.size());
        return all.size();
    }

    @Test
    @Tag("gate")
    void when_aLeaseHasManyRecords_then_allAreToldAndDeleted() throws Exception {
        String lease = grant("1h");
        for (int i = 0; i < 10; i++) {
            List<String> puts = new ArrayList<>();
            for (int j = 0; j < 1_000; j++) {
                String key = i == 9
                        ? "'key_base64':'"
                                + Base64.getEncoder().encodeToString(new byte[] {-1, (byte) (j >> 8), (byte) j})
                        : "'key':'$" + i + "/" + j;
                puts.add("{'op':'put'," + key + "','value':'','lease':'" + lease + "'}");
            }
            json(200, "POST", "/v1/txn", "{'then':[" + String.join(",", puts) + "]}");
        }
        JsonNode full = json(200, "GET", "/v1/leases/" + lease, "");
        assertEquals(lease, full.path("id").textValue());
        assertEquals(9_000, distinct(full.path("keys")));
        assertEquals(1_000, distinct(full.path("keys_base64")));
        HttpResponse<String> ended = send("DELETE", "/v1/leases/" + lease, "");
        assertEquals("10000", header(ended, "Kv-Deleted"));
        assertEquals(
                0,
                json(200, "GET", "/v1/kv?prefix=$&count_only=true", "")
                        .path("count")
                        .intValue());
    }

    @Test
    @Tag("gate")
    void when_aLeaseIsFull_then_itTakesNoMore() throws Exception {
        String lease = grant("1h");
        String value = "x".repeat(1_500_000);
        for (int i = 0; i < 44; i++) {
            assertEquals(
                    201, send("PUT", "/v1/kv/$" + i, value, "Kv-Lease", lease).statusCode());
        }
        JsonNode refused = json(409, "PUT", "/v1/kv/$more", value, "Kv-Lease", lease);
        assertEquals("lease_full", refused.path("code").textValue());
        assertEquals(204, send("PUT", "/v1/kv/$1", "again", "Kv-Lease", lease).statusCode());
        assertEquals(201, send("PUT", "/v1/kv/$more", value, "Kv-Lease", lease).statusCode());
        // 64 MiB may take a busy machine longer than a request usually has
        assertEquals("45", header(send("DELETE", "/v1/leases/" + lease + "?timeout=30s", ""), "Kv-Deleted"));
    }

    @Test
    void when_aLeaseIsAskedForTwiceWithOneKey_then_thereIsOne() throws Exception {
        String[] key = {"Idempotency-Key", prefix};
        JsonNode first = json(201, "POST", "/v1/leases", "{'ttl':'1m'}", key);
        HttpResponse<String> second = send("POST", "/v1/leases", "{'ttl':'1m'}", key);
        assertEquals("true", header(second, "Idempotency-Replayed"));
        assertEquals(first, JSON.readTree(second.body()));
        assertEquals("/v1/leases/" + first.path("id").textValue(), header(second, "Location"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "PUT    | /v1/kv/$a         | x                | Kv-Ttl: 0ms             | invalid_parameter",
                "PUT    | /v1/kv/$a         | x                | Kv-Ttl: 87601h          | invalid_parameter",
                "PUT    | /v1/kv/$a         | x                | Kv-Ttl: 5               | invalid_parameter",
                "PUT    | /v1/kv/$a         | x                | Kv-Ttl: 5s, Kv-Lease: a | conflicting_headers",
                "DELETE | /v1/kv/$a         | ``               | Kv-Ttl: 5s              | unsupported_header",
                "DELETE | /v1/kv?prefix=$   | ``               | Kv-Lease: a             | unsupported_header",
                "POST   | /v1/txn           | {}               | Kv-Ttl: 5s              | unsupported_header",
                "POST   | /v1/leases        | {'ttl':'5s'}     | Kv-Ttl: 5s              | unsupported_header",
                "POST   | /v1/leases        | {}               | X: x                    | invalid_json",
                "POST   | /v1/leases        | {'ttl':'keep'}   | X: x                    | invalid_parameter",
            })
    void when_aLifetimeMakesNoSense_then_itIsRefused(
            String method, String path, String body, String headers, String code) throws Exception {
        String[] split = headers.split(": |, ");
        assertEquals(code, json(400, method, path, body, split).path("code").textValue());
    }
}
