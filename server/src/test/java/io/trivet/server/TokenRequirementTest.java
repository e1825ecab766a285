package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.RawHttp.Answer;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster stores that it requires tokens, so that a member without a root token does not open it. */
@Tag("gate")
class TokenRequirementTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PATH = "/v1/auth/requirement";
    private static final List<String> WITH_ROOT = List.of("auth.root_token=secret");
    private static final List<String> WITHOUT_ROOT = List.of("auth.root_token=none");
    private static final String[] ROOT = bearer("secret");

    @TempDir
    private Path folder;

    @AutoClose
    private TestCluster cluster;

    @Test
    void when_aMemberLosesItsRootToken_then_itStillRequiresTokens_evenAlone() throws Exception {
        cluster = new TestCluster(folder, "secret");
        assertEquals(201, cluster.ask(0, "PUT", "/v1/kv/k", "v", ROOT).status());
        String[] admin = admin(0);
        awaitRequirement(2, "stored");

        restart(2, WITHOUT_ROOT);

        assertClosed(2);
        assertEquals("v", cluster.ask(2, "GET", "/v1/kv/k", "", admin).text());
        Answer asRoot = cluster.ask(2, "GET", "/v1/kv/k", "", ROOT);
        assertTrue(asRoot.text().contains("This node has no root token"), asRoot.text());
        assertEquals("[\"n2\"]", auth(0).path("without_root_token").toString());

        cluster.close();
        cluster.begin(2, WITHOUT_ROOT.get(0)).get();
        int alone = cluster.ask(2, "GET", "/v1/kv/k?consistency=stale", "").status();
        assertTrue(alone == 401 || alone == 503, "status " + alone);
    }

    @Test
    void when_tokensAreEnabledOneNodeAtATime_then_theOthersStayOpenUntilTheLast() throws Exception {
        cluster = new TestCluster(folder);
        restart(0, WITH_ROOT);
        restart(1, WITH_ROOT);
        assertEquals(201, cluster.ask(2, "PUT", "/v1/kv/k", "v").status());
        assertEquals("none", auth(0).path("requirement").asText());
        assertEquals(403, cluster.ask(2, "PUT", PATH, "").status(), "nobody is root where tokens are off");

        restart(2, WITH_ROOT);

        awaitRequirement(0, "stored");
    }

    @Test
    void when_theRootTokenClearsIt_then_itIsStoredAgainOnlyAfterAMemberHasRunWithoutOne() throws Exception {
        cluster = new TestCluster(folder, "secret");
        awaitRequirement(0, "stored");
        assertEquals(403, cluster.ask(0, "DELETE", PATH, "", admin(0)).status());

        assertEquals(204, cluster.ask(0, "DELETE", PATH, "", ROOT).status());
        cluster.restartAll();
        assertEquals("cleared", auth(0).path("requirement").asText());

        restart(2, WITHOUT_ROOT);
        assertEquals(201, cluster.ask(2, "PUT", "/v1/kv/k", "v").status());
        awaitRequirement(0, "none");

        restart(2, WITH_ROOT);
        awaitRequirement(0, "stored");
    }

    @Test
    void when_theRootTokenStoresIt_then_openMembersClose_andUsersNeitherWorkNorUndoIt() throws Exception {
        cluster = new TestCluster(folder);
        String login = "{\"name\":\"root\",\"password\":\"r\"}";
        cluster.ask(2, "POST", "/v3/auth/user/add", login);
        cluster.ask(2, "POST", "/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        restart(0, WITH_ROOT);

        assertEquals(204, cluster.ask(0, "PUT", PATH, "", ROOT).status());

        assertEquals(401, cluster.ask(2, "PUT", "/v1/kv/k", "v").status());
        assertEquals(401, cluster.ask(1, "GET", "/v1/kv/k", "").status());
        assertTrue(json(cluster.ask(2, "POST", "/v3/auth/status", "{}"))
                .path("enabled")
                .asBoolean());
        assertEquals(400, cluster.ask(2, "POST", "/v3/auth/authenticate", login).status());

        assertEquals(200, cluster.ask(0, "POST", "/v3/auth/enable", "{}", ROOT).status());
        String[] user = bearer(json(cluster.ask(2, "POST", "/v3/auth/authenticate", login))
                .required("token")
                .asText());
        assertEquals(403, cluster.ask(0, "DELETE", PATH, "", user).status());
        Answer disabled = cluster.ask(2, "POST", "/v3/auth/disable", "{}", user);
        assertTrue(disabled.text().contains("trivet auth clear"), disabled.text());
        assertClosed(2);
    }

    @Test
    void when_aNewClusterAcknowledgesItsFirstWrite_then_theRequirementIsStored() throws Exception {
        try (TestNode node = TestNode.ready(folder, WITH_ROOT.get(0))) {
            assertEquals(201, node.status("PUT", "/v1/kv/k", "v", ROOT));
            node.restartWith(WITHOUT_ROOT.get(0));
            node.awaitReady();

            assertEquals(401, node.status("GET", "/v1/kv/k", ""));
        }
    }

    private void assertClosed(int node) throws Exception {
        assertEquals(401, cluster.ask(node, "GET", "/v1/kv/k", "").status());
        assertEquals(
                401, cluster.ask(node, "GET", "/v1/kv/k?consistency=stale", "").status());
        assertEquals(401, cluster.ask(node, "PUT", "/v1/kv/k", "x").status());
        assertEquals(401, cluster.ask(node, "GET", "/v1/snapshot", "").status());
        assertEquals(401, cluster.ask(node, "DELETE", PATH, "").status());
    }

    private void restart(int node, List<String> settings) throws Exception {
        cluster.stop(node);
        cluster.restart(node, settings);
    }

    private String[] admin(int node) throws Exception {
        Answer created = cluster.ask(node, "POST", "/v1/auth/tokens", "{\"allow\":[{\"access\":\"admin\"}]}", ROOT);
        return bearer(json(created).required("token").asText());
    }

    private void awaitRequirement(int node, String word) throws Exception {
        Poll.until(() -> auth(node).path("requirement").asText().equals(word));
    }

    private JsonNode auth(int node) throws Exception {
        return json(cluster.ask(node, "GET", "/v1/cluster", "", ROOT)).required("auth");
    }

    private static JsonNode json(Answer answer) throws Exception {
        return JSON.readTree(answer.text());
    }

    private static String[] bearer(String secret) {
        return new String[] {"Authorization", "Bearer " + secret};
    }
}
