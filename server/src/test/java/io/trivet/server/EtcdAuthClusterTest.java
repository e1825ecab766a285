package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authentication is on or off on all nodes at once, however far behind one is. */
@Tag("release:etcd")
class EtcdAuthClusterTest {
    private static final int ROUNDS = 10;

    @TempDir
    private Path folder;

    @Test
    void when_authIsEnabledAndDisabled_then_everyNodeGoesByIt() throws Exception {
        try (TestCluster cluster = new TestCluster(folder)) {
            requireDone(cluster, 0, "", "auth/user/add", "{\"name\":\"root\",\"password\":\"r\"}");
            requireDone(cluster, 1, "", "auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            for (int i = 0; i < ROUNDS; i++) {
                int first = i % TestCluster.MEMBERS;
                requireDone(cluster, first, "", "auth/enable", "{}");
                String root = "";
                for (int node = 0; node < TestCluster.MEMBERS; node++) {
                    assertEquals(401, cluster.ask(node, "PUT", "/v1/kv/a", "x").status());
                    assertEquals(401, cluster.ask(node, "GET", "/v1/kv/a", "").status());
                    assertEquals(401, cluster.ask(node, "POST", "/v1/txn", "{}").status());
                    assertEquals(
                            401,
                            cluster.ask(node, "POST", "/v1/leases", "{\"ttl\":\"9s\"}")
                                    .status());
                    assertEquals(
                            401, cluster.ask(node, "GET", "/v1/snapshot", "").status());
                    String answer = requireDone(
                            cluster, node, "", "auth/authenticate", "{\"name\":\"root\",\"password\":\"r\"}");
                    root = new ObjectMapper().readTree(answer).path("token").asText();
                    requireDone(cluster, node, root, "kv/put", "{\"key\":\"YQ==\"}");
                }
                requireDone(cluster, first, root, "auth/disable", "{}");
                for (int node = 0; node < TestCluster.MEMBERS; node++) {
                    assertEquals(200, cluster.ask(node, "GET", "/v1/kv/a", "").status());
                    assertEquals(204, cluster.ask(node, "PUT", "/v1/kv/a", "x").status());
                }
            }
        }
    }

    private static String requireDone(TestCluster cluster, int node, String token, String path, String body)
            throws Exception {
        RawHttp.Answer answer = token.isEmpty()
                ? cluster.ask(node, "POST", "/v3/" + path, body)
                : cluster.ask(node, "POST", "/v3/" + path, body, "Authorization", token);
        assertEquals(200, answer.status(), path + answer.text());
        return answer.text().substring(answer.text().indexOf('{'));
    }
}
