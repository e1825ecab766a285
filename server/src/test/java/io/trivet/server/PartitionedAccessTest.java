package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.server.RawHttp.Answer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node allows that cannot ask the cluster about its accounts. The voter is a, and b is an observer. */
@Tag("gate")
class PartitionedAccessTest extends ChangingCluster {
    private static final String ROOT = "a-root-token-for-the-partition";
    private static final String TAKEOVER = "/v1/cluster/takeover";
    private static final String LOST = "{'lost':['a']}";
    private static final String STALE = "/v1/kv/k?consistency=stale";

    @Test
    void when_aNodeHasMissedARevocation_then_theTokenReadsOnlyUntilTheLimit() throws Exception {
        startBoth("auth.root_token=" + ROOT);
        JsonNode created =
                json(decided(() -> ask("a", ROOT, "POST", "/v1/auth/tokens", "{'allow':[{'access':'admin'}]}")));
        String token = created.path("token").asText();
        decided(() -> ask("a", ROOT, "PUT", "/v1/kv/k", "v"));
        await(() -> ask("b", token, "GET", STALE, "").status() == 200);

        cluster.isolate("b");
        String revocation = "/v1/auth/tokens/" + created.path("id").asText();
        assertEquals(204, ask("a", ROOT, "DELETE", revocation, "").status());

        requireStaleReadsEnd(token);
        assertEquals("v", ask("b", ROOT, "GET", STALE, "").text());
        assertEquals(200, ask("b", token, "GET", "/v1/cluster", "").status());

        start("b", "a", "b");
        await(() -> ask("b", ROOT, "GET", STALE, "").status() == 200);
        assertEquals("503 too_stale", told(ask("b", token, "GET", STALE, "")), "a restart does not renew the limit");

        cluster.heal("b");
        await(() -> ask("b", token, "GET", STALE, "").status() == 401);
    }

    @Test
    void when_theLimitHasPassed_then_aStoredTokenStillTakesOver() throws Exception {
        startBoth();
        addRootUser();
        assertEquals(200, ask("a", "", "POST", "/v3/auth/enable", "{}").status());
        await(() -> get("b", STALE).status() == 401);
        stop("a");
        await(() -> ask("b", login(), "GET", STALE, "").status() == 503);

        String token = login();
        await(() -> ask("b", token, "POST", TAKEOVER, LOST).status() == 200);
        await(() -> ask("b", token, "GET", STALE, "").status() == 404);
    }

    @Test
    void when_aNodeHasMissedAuthEnable_then_itNeedsARootTokenForATakeover() throws Exception {
        startBoth();
        addRootUser();
        decided(() -> put("a", "k", "v"));
        assertEquals("v", decided(() -> get("b", "/v1/kv/k")).text());
        get("a", "/v1/cluster"); // as each node does every few seconds

        cluster.isolate("b");
        assertEquals(200, ask("a", "", "POST", "/v3/auth/enable", "{}").status());
        stop("a");
        cluster.heal("b");

        Answer refused = await(() -> ask("b", "", "POST", TAKEOVER, LOST), PartitionedAccessTest::isSettled);
        assertEquals("401 unauthenticated", told(refused));
        assertTrue(refused.text().contains("auth.root_token_file"), refused::text);
        requireStaleReadsEnd("");

        settings.add("auth.root_token=" + ROOT);
        start("b", "a", "b");
        await(() -> ask("b", ROOT, "POST", TAKEOVER, LOST).status() == 200);
    }

    /** Nothing would tell that node from a survivor of an open cluster. */
    @Test
    void when_aNodeHasMissedTheUserRoot_then_authEnableWaitsForIt() throws Exception {
        startBoth();
        cluster.isolate("b");
        addRootUser();

        Answer refused = ask("a", "", "POST", "/v3/auth/enable", "{}");
        assertEquals(503, refused.status());
        assertTrue(refused.text().contains("may lack the user root, and would stay open: b;"), refused::text);

        cluster.heal("b");
        await(() -> ask("a", "", "POST", "/v3/auth/enable", "{}").status() == 200);
    }

    @Test
    void when_onlyTheAskedNodeHasARootToken_then_authEnableStillWaitsForTheOthers() throws Exception {
        startBoth();
        cluster.isolate("b");
        addRootUser();
        stop("a");
        settings.add("auth.root_token=" + ROOT);
        start("a", "a");
        await(() -> ask("a", ROOT, "PUT", "/v1/kv/k", "v").status() < 300);

        Answer refused = ask("a", ROOT, "POST", "/v3/auth/enable", "{}");
        assertEquals(503, refused.status());
        assertTrue(refused.text().contains("would stay open: b;"), refused::text);
    }

    @Test
    void when_theClusterIsOpen_then_staleReadsHaveNoLimit() throws Exception {
        startBoth();
        decided(() -> put("a", "k", "v"));
        assertEquals("v", decided(() -> get("b", "/v1/kv/k")).text());
        stop("a");

        start("b", "a", "b");
        assertEquals(
                "unknown",
                await(() -> get("b", STALE), read -> read.status() == 200).header("Kv-Staleness"));
    }

    private void requireStaleReadsEnd(String token) throws Exception {
        Answer refused = await(() -> ask("b", token, "GET", STALE, ""), read -> read.status() != 200);
        assertEquals("503 too_stale", told(refused));
        assertTrue(refused.text().contains("auth.max_stale"), refused::text);
        for (String path : List.of("kv/missing", "kv", "usage", "locks", "snapshot", "log")) {
            assertEquals("503 too_stale", told(ask("b", token, "GET", "/v1/" + path + "?consistency=stale", "")), path);
        }
        String range = "{'key':'aw==','serializable':true}";
        assertEquals(503, ask("b", token, "POST", "/v3/kv/range", range).status());
        assertEquals(
                503,
                ask("b", token, "POST", "/v3/kv/txn", "{'success':[{'request_range':" + range + "}]}")
                        .status());
        try (RawHttp watch = new RawHttp(address("b").http())) {
            String history = "{\"create_request\":{\"key\":\"aw==\",\"start_revision\":1}}";
            watch.send("POST /v3/watch" + END + "Authorization: " + token + "\r\nContent-Length: " + history.length()
                    + "\r\n\r\n" + history);
            String sent = watch.rest();
            assertTrue(sent.contains("auth.max_stale") && !sent.contains("events"), sent);
        }
    }

    private void startBoth(String... more) throws Exception {
        settings.addAll(List.of("auth.max_stale=1s", "raft.election_timeout=500ms"));
        startAll("a");
        startObserver("b", "a");
        if (more.length > 0) {
            stopAll();
            settings.addAll(List.of(more));
            start("a", "a");
            start("b", "a", "b");
        }
    }

    private void addRootUser() throws Exception {
        assertEquals(
                200,
                ask("a", "", "POST", "/v3/auth/user/add", "{'name':'root','password':'r'}")
                        .status());
        assertEquals(
                200,
                ask("a", "", "POST", "/v3/auth/user/grant", "{'user':'root','role':'root'}")
                        .status());
    }

    private String login() throws Exception {
        return json(ask("b", "", "POST", "/v3/auth/authenticate", "{'name':'root','password':'r'}"))
                .path("token")
                .asText();
    }

    private static boolean isSettled(Answer answer) {
        return isDecided(answer) && !answer.text().contains("not_settled");
    }

    private static JsonNode json(Answer answer) throws Exception {
        return JSON.readTree(answer.body());
    }

    /** @param token empty for none */
    private Answer ask(String node, String token, String method, String path, String body) throws Exception {
        String[] headers = token.isEmpty() ? new String[0] : new String[] {"Authorization", "Bearer " + token};
        return RawHttp.ask(address(node).http(), method, path, body.replace('\'', '"'), headers);
    }
}
