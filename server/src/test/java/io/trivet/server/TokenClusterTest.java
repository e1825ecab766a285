package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens are the same on all nodes at once, however far behind one is. */
class TokenClusterTest {
    private static final int ROUNDS = 10;
    private static final String ROOT = "root-token-of-the-tests";
    private static final String TOKENS = "/v1/auth/tokens";

    @TempDir
    private Path folder;

    @Test
    @Tag("gate")
    void when_tokenIsMadeAndRevoked_then_everyNodeGoesByIt() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, ROOT)) {
            for (int i = 0; i < ROUNDS; i++) {
                int maker = i % TestCluster.MEMBERS;
                JsonNode made = new ObjectMapper()
                        .readTree(ask(
                                        cluster,
                                        maker,
                                        ROOT,
                                        "POST",
                                        TOKENS,
                                        "{\"allow\":[{\"access\":\"write\",\"prefix\":\"a/\"}]}")
                                .body());
                String secret = made.get("token").textValue();
                for (int node = 0; node < TestCluster.MEMBERS; node++) {
                    assertEquals(
                            404,
                            ask(cluster, node, secret, "GET", "/v1/kv/a/none", "")
                                    .status());
                    assertEquals(
                            2,
                            ask(cluster, node, secret, "PUT", "/v1/kv/a/1", "x").status() / 100);
                }
                String path = TOKENS + "/" + made.get("id").textValue();
                String more = "{\"allow\":[{\"access\":\"write\",\"prefix\":\"\"}]}";
                assertEquals(200, ask(cluster, maker, ROOT, "PUT", path, more).status());
                for (int node = 0; node < TestCluster.MEMBERS; node++) {
                    assertEquals(
                            404,
                            ask(cluster, node, secret, "GET", "/v1/kv/none", "").status());
                    assertEquals(
                            2,
                            ask(cluster, node, secret, "POST", "/set", "{\"key\":\"b\",\"value\":\"x\"}")
                                            .status()
                                    / 100);
                }
                assertEquals(204, ask(cluster, maker, ROOT, "DELETE", path, "").status());
                for (int node = 0; node < TestCluster.MEMBERS; node++) {
                    assertEquals(
                            401,
                            ask(cluster, node, secret, "GET", "/v1/kv/none", "").status());
                    assertEquals(
                            401,
                            ask(cluster, node, secret, "PUT", "/v1/kv/a/1", "x").status());
                    assertEquals(
                            401,
                            ask(cluster, node, secret, "GET", "/v1/kv/a/1", "").status());
                    assertEquals(
                            401,
                            ask(cluster, node, secret, "POST", "/v1/txn", "{}").status());
                }
            }
        }
    }

    private static RawHttp.Answer ask(
            TestCluster cluster, int node, String token, String method, String path, String body) throws Exception {
        return cluster.ask(node, method, path, body, "Authorization", "Bearer " + token);
    }
}
