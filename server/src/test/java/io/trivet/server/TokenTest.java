package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.failure.ExitCode;
import io.trivet.server.failure.Refusal;
import io.trivet.testing.Poll;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of tokens, and those of the configuration. */
class TokenTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROOT = "root-token-of-the-tests";
    private static final String TOKENS = "/v1/auth/tokens";

    @TempDir
    private Path folder;

    private static HttpResponse<String> send(TestNode node, String token, String method, String path, String body) {
        return node.send(
                method, path, body.isEmpty() ? null : body.replace('\'', '"'), "Authorization", "Bearer " + token);
    }

    private static JsonNode created(TestNode node, String body) throws Exception {
        HttpResponse<String> made = send(node, ROOT, "POST", TOKENS, body);
        assertEquals(201, made.statusCode(), made.body());
        return JSON.readTree(made.body());
    }

    @Test
    void when_tokenIsMade_then_onlyItsHolderKnowsTheSecret() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT)) {
            JsonNode made = created(
                    node,
                    "{'name':'Büro','allow':[{'access':'write','prefix':'a/'},{'access':'read','key_base64':'/w=='}],'ttl':'720h'}");
            String id = made.get("id").textValue();
            String secret = made.get("token").textValue();
            String expected = "{\"id\":\"" + id
                    + "\",\"name\":\"Büro\",\"allow\":[{\"access\":\"write\",\"prefix\":\"a/\"},{\"access\":\"read\",\"key_base64\":\"/w==\"}],\"ttl\":\"720h\",\"remaining\":";
            for (String path : new String[] {TOKENS, TOKENS + "/" + id}) {
                String told = send(node, ROOT, "GET", path, "").body();
                assertTrue(told.contains(expected), told);
                assertFalse(told.contains(secret), told);
            }
            assertTrue(send(node, secret, "GET", TOKENS + "/self", "").body().startsWith(expected));
            assertEquals(
                    "{\"id\":\"root\",\"name\":\"root\",\"allow\":[{\"access\":\"admin\"}]}",
                    send(node, ROOT, "GET", TOKENS + "/self", "").body().strip());
            String backup = send(node, ROOT, "GET", "/v1/snapshot", "").body();
            assertTrue(backup.startsWith("trivet-backup"));
            assertFalse(backup.contains(secret.substring(24)) || backup.contains(ROOT));
            node.restart();
            node.awaitReady();
            assertEquals(201, send(node, secret, "PUT", "/v1/kv/a/1", "x").statusCode());
        }
    }

    @Test
    void when_aCreationIsRetried_then_thereIsOneToken_andNoSecondSecret() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT)) {
            String body = "{\"name\":\"once\",\"allow\":[{\"access\":\"backup\"}]}";
            String[] headers = {"Authorization", "Bearer " + ROOT, "Idempotency-Key", "k"};
            JsonNode first =
                    JSON.readTree(node.send("POST", TOKENS, body, headers).body());

            HttpResponse<String> retry = node.send("POST", TOKENS, body, headers);
            assertEquals(410, retry.statusCode(), retry::body);
            assertEquals("applied", JSON.readTree(retry.body()).path("outcome").asText());
            assertFalse(retry.body().contains("trivet_"), retry::body);
            assertEquals(422, node.status("POST", TOKENS, body.replace("backup", "admin"), headers));
            JsonNode all = JSON.readTree(send(node, ROOT, "GET", TOKENS, "").body());
            assertEquals(List.of(first.get("id").asText()), all.findValuesAsText("id"));
            assertEquals(
                    200,
                    send(node, first.get("token").asText(), "GET", TOKENS + "/self", "")
                            .statusCode());
        }
    }

    @Test
    void when_tokenIsChangedOrDeleted_then_thatCountsAtOnce() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT)) {
            JsonNode made = created(node, "{'allow':[{'access':'write','prefix':'a/'}]}");
            String path = TOKENS + "/" + made.get("id").textValue();
            String secret = made.get("token").textValue();
            WatchClient watch = new WatchClient(node.port(), "prefix=a/", "Authorization", "Bearer " + secret);
            watch.next();
            assertEquals(201, send(node, secret, "PUT", "/v1/kv/a/1", "x").statusCode());

            WatchClient.Event change = watch.next();
            assertTrue(change.data().contains("a/1"), change::toString);
            assertEquals(
                    200,
                    send(node, ROOT, "PUT", path, "{'allow':[{'access':'read','key':'b'}]}")
                            .statusCode());
            assertEquals(403, send(node, secret, "PUT", "/v1/kv/a/1", "x").statusCode());
            assertEquals(404, send(node, secret, "GET", "/v1/kv/b", "").statusCode());
            WatchClient.Event end = watch.next();
            assertTrue(end.type().equals("problem") && end.data().contains("unauthenticated"), end::toString);
            assertNull(watch.next());

            assertEquals(204, send(node, ROOT, "DELETE", path, "").statusCode());
            assertEquals(401, send(node, secret, "GET", "/v1/kv/b", "").statusCode());
            for (String method : new String[] {"GET", "DELETE"}) {
                assertEquals(404, send(node, ROOT, method, path, "").statusCode());
            }
        }
    }

    /** It is decided anew, as this node may not have heard yet that the token was changed. */
    @Test
    void when_somethingIsForbidden_then_itCountsOnceForTheRate() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT, "limits.rate=2")) {
            for (String path : new String[] {"/v1/kv/b", "/v1/kv?prefix=b"}) { // refused before and by the handler
                String secret = created(node, "{'allow':[{'access':'read','key':'a'}]}")
                        .get("token")
                        .textValue();
                for (int i = 0; i < 2; i++) {
                    assertEquals(403, send(node, secret, "GET", path, "").statusCode());
                }
            }
        }
    }

    /** They wait for long, and must neither get anything nor tell when something happens. */
    @Test
    void when_tokenIsRevoked_then_requestsThatWaitEnd() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT)) {
            JsonNode made = created(node, "{'allow':[{'access':'write','prefix':'a/'}]}");
            String secret = made.get("token").textValue();
            HttpResponse<String> held = send(node, ROOT, "POST", "/v1/locks/a/lock", "{'ttl':'60s'}");
            String lock = "/v1/locks/a/lock?token=" + JSON.readTree(held.body()).get("token");
            List<CompletableFuture<HttpResponse<String>>> waiting = List.of(
                    OwnThread.call(() -> send(node, secret, "POST", "/v1/locks/a/lock", "{'ttl':'60s','wait':'50s'}")),
                    OwnThread.call(() -> send(node, secret, "GET", "/v1/kv/a/none?wait=50s", "")));
            awaitMetric(node, "trivet_locks_waiting 1");
            awaitMetric(node, "trivet_reads_waiting 1");
            send(node, ROOT, "PUT", "/v1/kv/after", "x"); // so the log knows who waits

            String path = TOKENS + "/" + made.get("id").textValue();
            assertEquals(204, send(node, ROOT, "DELETE", path, "").statusCode());
            assertEquals(204, send(node, ROOT, "DELETE", lock, "").statusCode());
            assertEquals(404, send(node, ROOT, "GET", "/v1/kv/a/lock", "").statusCode(), "it was handed over");
            for (CompletableFuture<HttpResponse<String>> ended : waiting) {
                assertEquals(401, ended.get(20, TimeUnit.SECONDS).statusCode());
            }
        }
    }

    @Test
    void when_leaseGetsKeysOfOthers_then_aLockThatWaitsWithItIsRefused() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT)) {
            String secret = created(node, "{'allow':[{'access':'write','prefix':'a/'}]}")
                    .get("token")
                    .textValue();
            String lease = JSON.readTree(send(node, secret, "POST", "/v1/leases", "{'ttl':'60s'}")
                            .body())
                    .get("id")
                    .textValue();
            assertEquals(
                    200,
                    send(node, ROOT, "POST", "/v1/locks/a/lock", "{'ttl':'1h'}").statusCode());
            CompletableFuture<HttpResponse<String>> waiting = OwnThread.call(
                    () -> send(node, secret, "POST", "/v1/locks/a/lock", "{'lease':'" + lease + "','wait':'50s'}"));
            awaitMetric(node, "trivet_locks_waiting 1");
            send(node, ROOT, "PUT", "/v1/kv/after", "x");
            assertEquals(
                    201, node.status("PUT", "/v1/kv/b", "x", "Authorization", "Bearer " + ROOT, "Kv-Lease", lease));
            assertEquals(204, send(node, ROOT, "DELETE", "/v1/kv/a/lock", "").statusCode());
            assertEquals(403, waiting.get(20, TimeUnit.SECONDS).statusCode());
        }
    }

    private static void awaitMetric(TestNode node, String line) throws Exception {
        Poll.until(() -> send(node, ROOT, "GET", "/metrics", "").body().contains(line));
    }

    @Test
    void when_itsTimeIsOver_then_aTokenEndsAndIsRemoved() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=" + ROOT)) {
            JsonNode lasting = created(node, "{'allow':[{'access':'admin'}],'ttl':'1h'}");
            JsonNode ending = created(node, "{'allow':[{'access':'admin'}],'ttl':'1ms'}");
            Poll.until(() -> status(node, ending) == 401);
            assertEquals(404, status(node, lasting));
            Poll.until(() -> !send(node, ROOT, "GET", TOKENS, "")
                    .body()
                    .contains(ending.get("id").textValue()));
        }
    }

    /** What a read with a token that was just made is answered. */
    private static int status(TestNode node, JsonNode made) {
        return send(node, made.get("token").textValue(), "GET", "/v1/kv/a", "").statusCode();
    }

    /** As editors save it; and replaced while the node runs. */
    @Test
    @Tag("gate")
    void when_rootTokenIsInAFile_then_itIsReadAgain() throws Exception {
        Path file = folder.resolve("root");
        Files.writeString(file, "\uFEFFfirst-token-of-the-file\r\n");
        try (TestNode node = TestNode.ready(folder, "auth.root_token_file=" + file)) {
            assertEquals(
                    404,
                    send(node, "first-token-of-the-file", "GET", "/v1/kv/a", "").statusCode());
            Files.writeString(file, ""); // half written
            Thread.sleep(1_200);
            assertEquals(
                    404,
                    send(node, "first-token-of-the-file", "GET", "/v1/kv/a", "").statusCode());
            Files.writeString(file, "second-token-of-the-file\n");
            Poll.until(() -> send(node, "second-token-of-the-file", "GET", "/v1/kv/a", "")
                            .statusCode()
                    == 404);
            assertEquals(
                    401,
                    send(node, "first-token-of-the-file", "GET", "/v1/kv/a", "").statusCode());
        }
    }

    /** It would refuse all clients. */
    @Test
    void when_theRootTokenCannotBeRead_then_theNodeDoesNotStart() {
        Path file = folder.resolve("missing");
        Refusal refusal = assertThrows(Refusal.class, () -> new TestNode(folder, "auth.root_token_file=" + file));
        assertEquals(ExitCode.CONFIGURATION, refusal.exitCode());
        assertTrue(refusal.getMessage()
                .endsWith("cannot read the root token in " + file + ": there is no such file or directory"));
    }

    /** As a script leaves it whose variable is not set, or whose {@code jq -r} has found nothing. */
    @Test
    void when_theRootTokensFileHasAPlaceholder_then_theNodeDoesNotStart() throws Exception {
        for (String text : List.of("", "\n", "null\n", "none", "${ROOT_TOKEN}")) {
            Path file = Files.writeString(folder.resolve("root"), text);
            Refusal refusal = assertThrows(Refusal.class, () -> new TestNode(folder, "auth.root_token_file=" + file));
            assertTrue(refusal.getMessage().contains("it must have one token"), refusal.getMessage());
        }
    }

    @Test
    void when_theRootTokenIsGivenAsItsFile_then_theRefusalDoesNotRepeatIt() {
        for (String secret : List.of("c0ffee5ec4e7c0ffee5ec4e7", "k3Jx+9a/Qe0Zr7LmW2pYg==")) {
            Refusal refusal = assertThrows(Refusal.class, () -> new TestNode(folder, "auth.root_token_file=" + secret));
            assertFalse(refusal.getMessage().contains(secret), refusal.getMessage());
        }
    }

    @Test
    void when_tokensAreOff_then_theyAreIgnoredAndNoneCanBeMade() throws Exception {
        try (TestNode node = TestNode.ready(folder)) {
            assertEquals(201, send(node, "anything", "PUT", "/v1/kv/a", "x").statusCode());
            HttpResponse<String> refused = send(node, "anything", "POST", TOKENS, "{'allow':[{'access':'admin'}]}");
            assertEquals(404, refused.statusCode());
            assertTrue(refused.body().contains("tokens_off"), refused.body());
        }
    }
}
