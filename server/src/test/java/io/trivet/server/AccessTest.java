package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.http.ServedCalls;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every call of the API, without a token, with a wrong one, and with one of each kind. {@code $} stands for the prefix that a token is for,
 * or for another one; {@code LEASE} for a lease with a key there.
 */
class AccessTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROOT = "root-token-of-the-tests";

    /** What a call needs, how to make it, and its body. */
    private record Call(String needs, String target, String body) {}

    private static final Map<String, Call> CALLS = new LinkedHashMap<>();

    static {
        call("GET /get", "read", "/get?key=$k", "");
        call("POST /set", "write", "/set", "{'key':'$t','value':'v'}");
        call("GET /v1/kv", "read", "/v1/kv?prefix=$", "");
        call("DELETE /v1/kv", "write", "/v1/kv?prefix=$gone", "");
        call("GET /v1/watch", "read", "/v1/watch?prefix=$&until=now", "");
        call("POST /v1/txn", "write", "/v1/txn", "{'then':[{'op':'put','key':'$t','value':'v'}]}");
        call("POST /v1/kv/{key}", "write", "/v1/kv/$q/", "v");
        call("GET /v1/kv/{key}", "read", "/v1/kv/$k", "");
        call("PUT /v1/kv/{key}", "write", "/v1/kv/$t", "v");
        call("DELETE /v1/kv/{key}", "write", "/v1/kv/$gone", "");
        call("GET /v1/usage", "read something", "/v1/usage?prefix=$", "");
        call("GET /v1/history", "read", "/v1/history?prefix=$", "");
        call("GET /v1/quotas", "read something", "/v1/quotas", "");
        call("PUT /v1/quotas", "admin", "/v1/quotas?prefix=none/", "{'max_keys':1}");
        call("DELETE /v1/quotas", "admin", "/v1/quotas?prefix=none/", "");
        call("GET /v1/leases", "read everything", "/v1/leases", "");
        call("POST /v1/leases", "write something", "/v1/leases", "{'ttl':'10s'}");
        call("GET /v1/leases/{key}", "read", "/v1/leases/LEASE", "");
        call("POST /v1/leases/{key}", "write", "/v1/leases/LEASE/keepalive", "");
        call("DELETE /v1/leases/{key}", "write", "/v1/leases/LEASE", "");
        call("GET /v1/locks", "read something", "/v1/locks?prefix=$", "");
        call("POST /v1/locks/{key}", "write", "/v1/locks/$lock", "{'ttl':'10s'}");
        call("PUT /v1/locks/{key}", "write", "/v1/locks/$lock?token=1", "");
        call("DELETE /v1/locks/{key}", "write", "/v1/locks/$lock?token=1", "");
        call("GET /v1/auth/tokens", "admin", "/v1/auth/tokens", "");
        call("POST /v1/auth/tokens", "admin", "/v1/auth/tokens", "{'allow':[{'access':'read','prefix':'$'}]}");
        call("GET /v1/auth/tokens/self", "any", "/v1/auth/tokens/self", "");
        call("GET /v1/auth/tokens/{key}", "admin", "/v1/auth/tokens/0", "");
        call("PUT /v1/auth/tokens/{key}", "admin", "/v1/auth/tokens/0", "{'allow':[{'access':'admin'}]}");
        call("DELETE /v1/auth/tokens/{key}", "admin", "/v1/auth/tokens/0", "");
        call("PUT /v1/auth/requirement", "root", "/v1/auth/requirement", "");
        call("DELETE /v1/auth/requirement", "root", "/v1/auth/requirement", "");
        call("GET /livez", "nothing", "/livez", "");
        call("GET /readyz", "nothing", "/readyz", "");
        call("GET /openapi.json", "nothing", "/openapi.json", "");
        call("GET /v1/cluster", "any", "/v1/cluster", "");
        call("POST /v1/cluster/members", "operate", "/v1/cluster/members", "{}");
        call("PUT /v1/cluster/members/{key}", "operate", "/v1/cluster/members/nobody", "{\"observer\":true}");
        call("DELETE /v1/cluster/members/{key}", "operate", "/v1/cluster/members/nobody", "");
        call("POST /v1/cluster/check", "operate", "/v1/cluster/check", "");
        call("POST /v1/cluster/init", "operate", "/v1/cluster/init", "");
        call("POST /v1/cluster/leader", "operate", "/v1/cluster/leader", "{'to':'nobody'}");
        call("GET /v1/cluster/history", "any", "/v1/cluster/history", "");
        call("GET /v1/cluster/load", "operate", "/v1/cluster/load", "");
        call("GET /v1/cluster/takeover", "operate", "/v1/cluster/takeover", "");
        call("POST /v1/cluster/takeover", "operate", "/v1/cluster/takeover", "{'lost':[]}");
        call("GET /v1/load", "operate", "/v1/load", "");
        call("GET /v1/log-level", "operate", "/v1/log-level", "");
        call("PUT /v1/log-level", "operate", "/v1/log-level", "{'level':'configured'}");
        call("GET /v1/snapshot", "backup", "/v1/snapshot", "");
        call("GET /v1/log", "backup", "/v1/log", "");
        call("PUT /v1/archive", "backup", "/v1/archive", "{'incarnation':'other'}");
        call("DELETE /v1/archive", "operate", "/v1/archive", "");
        call("GET /metrics", "any", "/metrics", "");
        call("GET /ui/", "nothing", "/ui/", "");
        call("GET /ui/{key}", "nothing", "/ui/main.js", "");
        CALLS.put("PUT /set", CALLS.get("POST /set"));
    }

    private static void call(String route, String needs, String target, String body) {
        CALLS.put(route, new Call(needs, target, body));
    }

    @AutoClose
    private static TestNode node;

    /** By what they allow. */
    private static final Map<String, String> TOKENS = new LinkedHashMap<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder, "auth.root_token=" + ROOT, "auth.open_metrics=false");
        TOKENS.put("read", token("{'access':'read','prefix':'in/'}"));
        TOKENS.put("write", token("{'access':'write','prefix':'in/'}"));
        TOKENS.put("read everything", token("{'access':'read','prefix':''}"));
        TOKENS.put("write everything", token("{'access':'write','prefix':''}"));
        TOKENS.put("backup", token("{'access':'backup'}"));
        TOKENS.put("operate", token("{'access':'operate'}"));
        TOKENS.put("admin", token("{'access':'admin'}"));
        for (String side : List.of("in/", "out/")) {
            assertEquals(
                    201, send(ROOT, "PUT", "/v1/kv/" + side + "k", "secret").statusCode());
        }
    }

    private static String token(String allow) throws Exception {
        HttpResponse<String> made = send(ROOT, "POST", "/v1/auth/tokens", "{'name':'t','allow':[" + allow + "]}");
        assertEquals(201, made.statusCode(), made.body());
        return JSON.readTree(made.body()).get("token").textValue();
    }

    private static HttpResponse<String> send(String token, String method, String path, String body, String... headers) {
        String[] all = new String[headers.length + (token == null ? 0 : 2)];
        System.arraycopy(headers, 0, all, 0, headers.length);
        if (token != null) {
            all[headers.length] = "Authorization";
            all[headers.length + 1] = "Bearer " + token;
        }
        return node.send(method, path, body.isEmpty() ? null : body.replace('\'', '"'), all);
    }

    private static HttpResponse<String> send(String token, String route, Call call, String side) throws Exception {
        String target = call.target().replace("$", side);
        if (target.contains("LEASE")) {
            target = target.replace("LEASE", lease(side));
        }
        return send(token, route.split(" ")[0], target, call.body().replace("$", side));
    }

    private static String lease(String side) throws Exception {
        HttpResponse<String> granted = send(ROOT, "POST", "/v1/leases", "{'ttl':'100s'}");
        String id = JSON.readTree(granted.body()).get("id").textValue();
        send(ROOT, "PUT", "/v1/kv/" + side + "leased", "v", "Kv-Lease", id);
        return id;
    }

    static Set<String> routes() throws Exception {
        Set<String> routes = new TreeSet<>(ServedCalls.calls());
        routes.removeIf(route -> route.startsWith("HEAD "));
        return routes;
    }

    @ParameterizedTest
    @MethodSource("routes")
    void when_callIsMade_then_itNeedsItsPermission(String route) throws Exception {
        Call call = CALLS.get(route);
        assertTrue(call != null, "say here how " + route + " is called and what it needs");
        for (String wrong : new String[] {null, "wrong", "trivet_0123456789abcdef_" + "x".repeat(43)}) {
            HttpResponse<String> refused = send(wrong, route, call, "in/");
            if (call.needs().equals("nothing")) {
                assertEquals(200, refused.statusCode());
            } else {
                assertEquals(401, refused.statusCode(), refused.body());
                assertEquals(
                        "Bearer",
                        refused.headers().firstValue("WWW-Authenticate").orElseThrow());
                assertTrue(refused.body().contains("\"code\":\"unauthenticated\""), refused.body());
            }
        }
        for (String side : List.of("in/", "out/")) {
            TOKENS.forEach((allows, token) -> requireAnswer(token, allows, route, call, side));
            requireAnswer(ROOT, "root", route, call, side);
        }
    }

    private static void requireAnswer(String token, String allows, String route, Call call, String side) {
        String what = "a token for " + allows + " at " + side;
        try {
            HttpResponse<String> answer = send(token, route, call, side);
            boolean isAllowed = isAllowed(allows, call.needs(), side.equals("in/"));
            assertEquals(isAllowed, answer.statusCode() != 403, what + ": " + answer.statusCode() + answer.body());
            assertTrue(answer.statusCode() != 401 && answer.statusCode() < 500, what + ": " + answer.body());
            if (!isAllowed) {
                assertTrue(answer.body().contains("\"code\":\"forbidden\""), answer.body());
                assertFalse(answer.body().contains("secret"), answer.body());
            }
        } catch (Exception e) {
            throw new AssertionError(what, e);
        }
    }

    private static boolean isAllowed(String allows, String needs, boolean inside) {
        boolean everything = allows.endsWith(" everything");
        boolean writes = allows.startsWith("write");
        boolean reads = writes || allows.startsWith("read");
        return allows.equals("root")
                || (allows.equals("admin") && !needs.equals("root"))
                || switch (needs) {
                    case "nothing", "any" -> true;
                    case "read" -> reads && (everything || inside);
                    case "write" -> writes && (everything || inside);
                    case "read everything" -> reads && everything;
                    case "read something" -> reads;
                    case "write something" -> writes;
                    case "backup" -> allows.equals("backup") || allows.equals("operate");
                    default -> needs.equals(allows);
                };
    }

    @Test
    void when_aTokenIsForBackups_then_etcdsApiGivesItOnlyThose() {
        String token = TOKENS.get("backup");
        HttpResponse<String> open = send(token, "POST", "/v3/maintenance/snapshot", "{}");
        assertTrue(open.body().contains("etcd would restore this snapshot with authentication off"), open.body());
        send(ROOT, "POST", "/v3/auth/user/add", "{'name':'root','password':'r'}");
        send(ROOT, "POST", "/v3/auth/user/grant", "{'user':'root','role':'root'}");
        assertEquals(400, send(token, "POST", "/v3/maintenance/snapshot", "{}").statusCode());
        send(ROOT, "POST", "/v3/auth/enable", "{}");
        assertEquals(200, send(token, "POST", "/v3/maintenance/snapshot", "{}").statusCode());
        assertEquals(
                403,
                send(token, "POST", "/v3/maintenance/transfer-leadership", "{}").statusCode());
        assertEquals(
                403,
                send(TOKENS.get("read everything"), "POST", "/v3/maintenance/snapshot", "{}")
                        .statusCode());
    }

    /** Each with a token that may write {@code in/}; the record at {@code out/k} is somebody else's. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /v1/kv",
                "GET /v1/kv?start=in/",
                "GET /v1/kv?start=in/&end=p",
                "GET /v1/kv?start=out/k&end=out/l",
                "GET /v1/kv?prefix=i",
                "GET /v1/kv?prefix=&delimiter=/",
                "GET /v1/kv?prefix=out/&count_only=true",
                "GET /v1/kv?prefix=out/&keys_only=true&reverse=true",
                "GET /v1/kv/out/k?revision=1",
                "GET /v1/kv/out/k?consistency=stale",
                "GET /v1/kv/out/k?wait=1s",
                "GET /v1/kv/out%2Fk",
                "GET /v1/kv/in",
                "GET /v1/kv/in0",
                "HEAD /v1/kv/out/k",
                "HEAD /v1/kv?prefix=out/",
                "GET /v1/kv?start=in/&end=in0%00",
                "GET /v1/kv?start=in&end=in0",
                "GET /v1/kv?end=out/l",
                "GET /v1/kv?prefix=out/&consistency=stale&revision=2",
                "GET /get?key=out%2Fk",
                "GET /v1/watch",
                "GET /v1/watch?initial=true",
                "GET /v1/watch?prefix=in/&prefix=out/&initial=true&until=now",
                "GET /v1/watch?key=in/k&key=out/k&from=oldest&until=now",
                "GET /v1/watch?start=in/&from=oldest&until=now&previous=true",
                "GET /v1/watch?prefix=",
                "GET /v1/watch?key=out/k&keys_only=true&until=now",
                "DELETE /v1/kv?start=in/",
                "DELETE /v1/kv?prefix=i",
                "DELETE /v1/kv?prefix=out/&limit=1",
                "DELETE /v1/kv/out/k",
                "PUT /v1/kv/out/k v",
                "POST /v1/kv/out/ v",
                "POST /v1/kv/in v",
                "POST /set {'key':'out/k','value':'v'}",
                "PUT /set {'key':'out/k','value':'v'}",
                "POST /v1/txn {'compare':[{'key_base64':'b3V0L2s=','mod_revision':{'gt':0}}]}",
                "POST /v1/txn {'then':[{'op':'get','key_base64':'b3V0L2s='}]}",
                "POST /v1/txn {'then':[{'op':'delete','key':'out/none'}]}",
                "POST /v1/txn {'then':[{'op':'list','start':'in/','end':'in0a','reverse':true}]}",
                "POST /v1/txn {'then':[{'op':'put','key':'in/x','value':'v','lease':'LEASE'}]}",
                "POST /v1/txn {'compare':[{'key':'out/k','value':'secret'}]}",
                "POST /v1/txn {'compare':[{'key':'out/k','exists':true}],'then':[{'op':'put','key':'in/x','value':'v'}]}",
                "POST /v1/txn {'then':[{'op':'get','key':'out/k'}]}",
                "POST /v1/txn {'else':[{'op':'get','key':'out/k'}]}",
                "POST /v1/txn {'then':[{'op':'list'}]}",
                "POST /v1/txn {'then':[{'op':'list','start':'in/'}]}",
                "POST /v1/txn {'then':[{'op':'put','key':'in/x','value':'v'},{'op':'list','prefix':'out/'}]}",
                "POST /v1/txn {'then':[{'op':'add','key':'out/n'}]}",
                "POST /v1/txn {'then':[{'op':'append','prefix':'out/','value':'v'}]}",
                "POST /v1/txn {'then':[{'op':'append','prefix':'in','value':'v'}]}",
                "POST /v1/txn {'then':[{'op':'delete','start':'in/','end':'p'}]}",
                "POST /v1/locks/out/k {'ttl':'1s'}",
                "POST /v1/locks/in/lock {'lease':'LEASE'}",
                "PUT /v1/locks/out/k?token=1",
                "DELETE /v1/locks/out/k?token=1",
                "GET /v1/leases",
                "GET /v1/leases/LEASE",
                "POST /v1/leases/LEASE/keepalive",
                "DELETE /v1/leases/LEASE",
                "GET /v1/snapshot",
                "GET /v1/auth/tokens",
            })
    void when_keysAreSomebodyElses_then_noCallTellsOrChangesThem(String request) throws Exception {
        String[] parts = (request.contains("LEASE") ? request.replace("LEASE", lease("out/")) : request).split(" ", 3);
        requireForbidden(parts[0], send(TOKENS.get("write"), parts[0], parts[1], parts.length < 3 ? "" : parts[2]));
        assertEquals("secret", send(ROOT, "GET", "/v1/kv/out/k", "").body());
    }

    private static void requireForbidden(HttpResponse<String> refused) {
        requireForbidden("GET", refused);
    }

    private static void requireForbidden(String method, HttpResponse<String> refused) {
        assertEquals(403, refused.statusCode(), refused.body());
        assertTrue(method.equals("HEAD") || refused.body().contains("\"code\":\"forbidden\""), refused.body());
        assertTrue(refused.headers().firstValue("ETag").isEmpty(), "it tells that there is a record");
        assertTrue(refused.headers().firstValue("Kv-Revision").isEmpty(), "it was looked up");
    }

    /** Paths are taken as they are: none of these leads to {@code out/k}. */
    @ParameterizedTest
    @ValueSource(strings = {"in/../out/k", "in/%2e%2e/out/k", "in/..%2Fout/k", "in//../../out/k", "in/;/../out/k"})
    void when_pathGoesUp_then_itIsAnotherKey(String key) {
        assertEquals(404, send(TOKENS.get("write"), "GET", "/v1/kv/" + key, "").statusCode());
    }

    @Test
    void when_headersNameSomebodyElsesKeys_then_theyAreRefusedToo() throws Exception {
        String writer = TOKENS.get("write");
        requireForbidden(send(writer, "PUT", "/v1/kv/in/x", "v", "Kv-Lock", "out/k;token=1"));
        requireForbidden(send(writer, "PUT", "/v1/kv/in/x", "v", "Kv-Lease", lease("out/")));
        requireForbidden(send(writer, "GET", "/v1/kv/out/k", "", "If-None-Match", "\"1\""));
        requireForbidden(send(writer, "GET", "/v1/kv?prefix=out/", "", "Accept", "application/x-ndjson"));
        requireForbidden(send(writer, "GET", "/v1/watch?prefix=out/", "", "Last-Event-ID", "0"));
        requireForbidden(send(writer, "POST", "/v1/kv/in/", "v", "Kv-Lease", lease("out/")));
        requireForbidden(send(writer, "POST", "/v1/txn", "{}", "Kv-Lock", "out/k;token=1"));
        requireForbidden(send(writer, "PUT", "/v1/kv/out/k", "v", "If-Match", "\"1\""));
        assertEquals(
                204,
                send(writer, "PUT", "/v1/kv/in/k", "v", "Kv-Lease", lease("in/"))
                        .statusCode());
    }

    @Test
    void when_cursorIsSomebodyElses_then_itIsRefused() throws Exception {
        for (int i = 0; i < 3; i++) {
            send(ROOT, "PUT", "/v1/kv/out/page" + i, "secret");
        }
        HttpResponse<String> page = send(ROOT, "GET", "/v1/kv?prefix=out/page&limit=1", "");
        String cursor = JSON.readTree(page.body()).get("cursor").textValue();
        HttpResponse<String> refused = send(TOKENS.get("write"), "GET", "/v1/kv?cursor=" + cursor, "");
        requireForbidden(refused);
        assertFalse(refused.body().contains("out/"), "it tells a key: " + refused.body());
        assertEquals(
                200,
                send(TOKENS.get("read everything"), "GET", "/v1/kv?cursor=" + cursor, "")
                        .statusCode());
    }

    /** Only a token that may make a write learns what it did. */
    @Test
    void when_writeIsRepeatedWithAnotherToken_then_itNeedsItsPermission() {
        String[] once = {"Idempotency-Key", "replayed"};
        assertEquals(201, send(ROOT, "PUT", "/v1/kv/out/once", "v", once).statusCode());
        requireForbidden(send(TOKENS.get("write"), "PUT", "/v1/kv/out/once", "v", once));
        assertEquals(
                201,
                send(TOKENS.get("write everything"), "PUT", "/v1/kv/out/once", "v", once)
                        .statusCode());
        HttpResponse<String> replayed = send(ROOT, "PUT", "/v1/kv/out/once", "v", once);
        assertEquals(
                "true", replayed.headers().firstValue("Idempotency-Replayed").orElseThrow());
    }

    private static String grant(String token) throws Exception {
        return JSON.readTree(send(token, "POST", "/v1/leases", "{'ttl':'100s'}").body())
                .get("id")
                .textValue();
    }

    /** Otherwise its maker could not use it any more. */
    @Test
    void when_leaseHasNoKeys_then_onlyWhoHasMadeItMayUseIt() throws Exception {
        String maker = TOKENS.get("write everything");
        String other = TOKENS.get("write");
        String lease = grant(maker);
        requireForbidden(send(other, "PUT", "/v1/kv/in/taken", "v", "Kv-Lease", lease));
        requireForbidden(send(other, "POST", "/v1/locks/in/taken", "{'lease':'" + lease + "'}"));
        requireForbidden(send(other, "POST", "/v1/leases/" + lease + "/keepalive", ""));
        requireForbidden(send(other, "DELETE", "/v1/leases/" + lease, ""));
        assertEquals(
                201,
                send(maker, "PUT", "/v1/kv/in/shared", "v", "Kv-Lease", lease).statusCode());
        assertEquals(
                200,
                send(other, "POST", "/v1/leases/" + lease + "/keepalive", "").statusCode());
        assertEquals(
                201,
                send(other, "PUT", "/v1/kv/in/own", "v", "Kv-Lease", grant(other))
                        .statusCode());
    }

    @Test
    void when_rootHasGrantedALease_then_othersMayUseItButNotRevokeIt() throws Exception {
        String other = TOKENS.get("write");
        String lease = grant(ROOT);
        String path = "/v1/leases/" + lease;
        requireForbidden(send(other, "DELETE", path, ""));
        assertEquals(
                403,
                send(other, "POST", "/v3/lease/revoke", "{'ID':" + Long.parseLong(lease, 16) + "}")
                        .statusCode());
        assertEquals(200, send(other, "POST", path + "/keepalive", "").statusCode());
        assertEquals(
                201,
                send(other, "PUT", "/v1/kv/in/of-root", "v", "Kv-Lease", lease).statusCode());
        requireForbidden(send(other, "DELETE", path, ""));
        assertEquals(200, send(other, "POST", path + "/keepalive", "").statusCode());
        assertEquals(2, send(ROOT, "DELETE", path, "").statusCode() / 100);
    }

    @Test
    void when_locksAreListed_then_theTokenSeesOnlyItsOwnKeys() {
        for (String side : List.of("in/", "out/")) {
            send(ROOT, "POST", "/v1/locks/" + side + "listed", "{'ttl':'100s'}");
        }
        String seen = send(TOKENS.get("read"), "GET", "/v1/locks", "").body();
        assertTrue(seen.contains("in/listed") && !seen.contains("out/"), seen);
        assertTrue(send(ROOT, "GET", "/v1/locks", "").body().contains("out/listed"));
    }

    @Test
    void when_usageIsRequested_then_onlyTheTokensKeysCount() throws Exception {
        String token = token("{'access':'read','prefix':'used/own/'},{'access':'write','key':'used/key'}");
        for (String key : List.of("used/key", "used/own/a", "used/own/a", "used/other", "used/other")) {
            send(ROOT, "PUT", "/v1/kv/" + key, "12");
        }
        JsonNode seen = JSON.readTree(send(token, "GET", "/v1/usage", "").body());
        assertEquals("2 22 12", seen.get("keys") + " " + seen.get("bytes") + " " + seen.get("history_bytes"));
        assertFalse(seen.has("files") || seen.toString().contains("other"), seen::toString);
        String all = send(TOKENS.get("read everything"), "GET", "/v1/usage?prefix=used/", "")
                .body();
        assertTrue(all.contains("used/other") && all.contains("\"files\""), all);
    }

    @Test
    void when_lockEndsWithALease_then_renewingItNeedsWhatTheLeaseNeeds() throws Exception {
        String holder = TOKENS.get("write");
        String lease = grant(holder);
        HttpResponse<String> locked = send(holder, "POST", "/v1/locks/in/leased-lock", "{'lease':'" + lease + "'}");
        assertEquals(200, locked.statusCode(), locked.body());
        String renew =
                "/v1/locks/in/leased-lock?token=" + JSON.readTree(locked.body()).get("token");
        String[] once = {"Idempotency-Key", "renewed"};
        for (String replayed : new String[] {"", "true"}) {
            HttpResponse<String> renewed = send(holder, "PUT", renew, "", once);
            assertEquals(200, renewed.statusCode(), renewed.body());
            assertEquals(locked.body(), renewed.body());
            assertEquals(
                    replayed,
                    renewed.headers().firstValue("Idempotency-Replayed").orElse(""));
        }
        assertEquals(409, send(holder, "PUT", renew + "0", "").statusCode());
        assertEquals(
                201,
                send(ROOT, "PUT", "/v1/kv/out/joined", "v", "Kv-Lease", lease).statusCode());
        requireForbidden(send(holder, "PUT", renew, ""));
        assertEquals(200, send(ROOT, "PUT", renew, "").statusCode());
    }

    @Test
    void when_permissionIsMissing_then_theAnswerNamesIt() throws Exception {
        JsonNode problem = JSON.readTree(
                send(TOKENS.get("read"), "PUT", "/v1/kv/in/k", "v").body());
        assertEquals(
                "the token 't' lacks write on the key 'in/k'",
                problem.get("detail").textValue());
        assertEquals("not_applied", problem.get("outcome").textValue());
    }
}
