package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.ResponseEvictedException;
import io.trivet.client.TrivetClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another client's responses fill the space for those of writes with an {@code Idempotency-Key}. */
@Tag("gate")
class EvictedResponseTest {
    private static final String ADD = "{\"op\":\"add\",\"key\":\"orders\",\"by\":1}";
    private static final String SHORT = "{\"then\":[" + ADD + "]}";
    private static final String LONG = "{\"then\":[" + ADD + ",{\"op\":\"get\",\"key\":\"large\"}]}";

    @Test
    void when_aWriteIsRetried_then_itIsNotAppliedAgain(@TempDir Path folder) throws Exception {
        try (TestNode node = TestNode.settled(folder);
                TrivetClient client =
                        TrivetClient.builder("http://127.0.0.1:" + node.port()).build()) {
            client.put("large", "x".repeat(1 << 20));
            String first = transact(node, SHORT, "short").body();
            String revision = header(transact(node, LONG, "long"), "Kv-Revision");
            for (int i = 0; i < 260; i++) {
                String other = LONG.replace("orders", "other");
                assertEquals(200, transact(node, other, "other-" + i).statusCode());
            }

            assertEquals(first, transact(node, SHORT, "short").body());
            HttpResponse<String> evicted = transact(node, LONG, "long");
            assertEquals(410, evicted.statusCode());
            assertEquals(revision, header(evicted, "Kv-Revision"));
            assertEquals("true", header(evicted, "Idempotency-Replayed"));
            assertTrue(evicted.body().contains("\"outcome\":\"applied\""), evicted::body);
            ResponseEvictedException applied = assertThrows(
                    ResponseEvictedException.class,
                    () -> client.transact(LONG.getBytes(StandardCharsets.UTF_8), o -> o.idempotencyKey("long")));
            assertEquals(Long.parseLong(revision), applied.revision());
            assertTrue(applied.succeeded());
            assertEquals("2", node.send("GET", "/v1/kv/orders", null).body());
        }
    }

    private static HttpResponse<String> transact(TestNode node, String body, String key) {
        return node.send("POST", "/v1/txn", body, "Idempotency-Key", key);
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }
}
