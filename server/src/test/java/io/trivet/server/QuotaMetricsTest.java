package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which quotas {@code GET /metrics} shows to whom. */
@Tag("gate")
class QuotaMetricsTest {
    private static final String[] ROOT = {"Authorization", "Bearer secret"};

    @TempDir
    private Path directory;

    @Test
    void when_metricsAreOpen_then_theyNameNoPrefix_butHaveTheFullestRatio() throws Exception {
        try (TestNode node = TestNode.settled(directory)) {
            assertEquals(List.of("trivet_quota_fullest_ratio 0.0"), series(node));
            assertEquals(201, node.status("PUT", "/v1/kv/merger/a", "12"));
            limit(node, "merger/", "{\"max_bytes\":100,\"max_keys\":4}");
            limit(node, "merger/a", "{\"max_keys\":0}");

            assertEquals(List.of("trivet_quota_fullest_ratio 0.25"), series(node));
            assertFalse(node.send("GET", "/metrics", null).body().contains("merger"));
        }
    }

    @Test
    void when_metricsNeedAToken_then_itGetsTheQuotasThatItMayRead_whileTheyExist() throws Exception {
        try (TestNode node = TestNode.settled(directory, "auth.root_token=secret", "auth.open_metrics=false")) {
            String allow = "{\"allow\":[{\"access\":\"read\",\"prefix\":\"ml/\"}]}";
            String token = new ObjectMapper()
                    .readTree(node.send("POST", "/v1/auth/tokens", allow, ROOT).body())
                    .path("token")
                    .asText();
            String[] ml = {"Authorization", "Bearer " + token};
            node.send("PUT", "/v1/kv/ml/a", "123456", ROOT);
            limit(node, "", "{\"max_bytes\":20}");
            limit(node, "ml/", "{\"max_bytes\":100,\"max_keys\":4}");
            limit(node, "ml/%22%0A%FF", "{\"max_keys\":7}");

            assertEquals(
                    List.of(
                            "trivet_quota_fullest_ratio 0.5",
                            "trivet_quota_limit_bytes{prefix=\"ml/\"} 100.0",
                            "trivet_quota_limit_keys{prefix=\"ml/\"} 4.0",
                            "trivet_quota_limit_keys{prefix=\"ml/%22%0A%FF\"} 7.0",
                            "trivet_quota_used_bytes{prefix=\"ml/\"} 10.0",
                            "trivet_quota_used_bytes{prefix=\"ml/%22%0A%FF\"} 0.0",
                            "trivet_quota_used_keys{prefix=\"ml/\"} 1.0",
                            "trivet_quota_used_keys{prefix=\"ml/%22%0A%FF\"} 0.0"),
                    series(node, ml));

            node.send("DELETE", "/v1/quotas?prefix=ml/", null, ROOT);
            node.send("DELETE", "/v1/quotas?prefix=ml/%22%0A%FF", null, ROOT);
            assertEquals(
                    List.of(
                            "trivet_quota_fullest_ratio 0.5",
                            "trivet_quota_limit_bytes{prefix=\"\"} 20.0",
                            "trivet_quota_used_bytes{prefix=\"\"} 10.0",
                            "trivet_quota_used_keys{prefix=\"\"} 1.0"),
                    series(node, ROOT));
        }
    }

    private static void limit(TestNode node, String prefix, String limits) {
        assertEquals(
                200,
                node.send("PUT", "/v1/quotas?prefix=" + prefix, limits, ROOT).statusCode());
    }

    private static List<String> series(TestNode node, String... headers) {
        return node.send("GET", "/metrics", null, headers)
                .body()
                .lines()
                .filter(line -> line.startsWith("trivet_quota_"))
                .toList();
    }
}
