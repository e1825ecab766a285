package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code limits.rate}, as clients see it. */
class RateTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("gate")
    void when_anAddressAsksTooOften_then_itIsToldToWaitAndTheNodeCanStillBeWatched() throws Exception {
        try (TestNode node = TestNode.ready(folder, "limits.rate=2")) {
            HttpResponse<String> answer = askUntil(refused -> refused.statusCode() != 404, node, "/v1/kv/a");
            assertEquals(429, answer.statusCode());
            assertEquals("1", answer.headers().firstValue("Retry-After").orElseThrow());
            assertTrue(answer.body().contains("\"code\":\"rate_exceeded\""), answer.body());
            for (String path : List.of("/livez", "/readyz", "/metrics")) {
                for (int i = 0; i < 5; i++) {
                    assertEquals(200, node.status("GET", path, null), path);
                }
            }
            Thread.sleep(1000); // as it was told
            assertEquals(404, node.status("GET", "/v1/kv/a", null));
        }
    }

    @Test
    void when_strangersAskTooOften_then_whoHasATokenIsServed() throws Exception {
        String root = "root-token-of-the-tests";
        try (TestNode node = TestNode.ready(folder, "limits.rate=2", "auth.root_token=" + root)) {
            String[] header = {"Authorization", "Bearer " + root};
            askUntil(refused -> refused.statusCode() == 429, node, "/v1/kv/a");
            assertEquals(404, node.status("GET", "/v1/kv/a", null, header));
            askUntil(refused -> refused.statusCode() == 429, node, "/v1/kv/a", header);
        }
    }

    /** It gives up for good after every status but 200. */
    @Test
    void when_aBrowserWatchesTooOften_then_itIsToldToComeBack() throws Exception {
        try (TestNode node = TestNode.ready(folder, "limits.rate=2")) {
            HttpResponse<String> answer =
                    askUntil(refused -> refused.body().startsWith("retry: 1000"), node, "/v1/watch?until=now");
            assertEquals(200, answer.statusCode());
        }
    }

    private static HttpResponse<String> askUntil(
            Predicate<HttpResponse<String>> expected, TestNode node, String path, String... headers) {
        String[] all = Arrays.copyOf(headers, headers.length + 2);
        all[headers.length] = "Accept";
        all[headers.length + 1] = "text/event-stream";
        for (int i = 0; i < 1_000; i++) {
            HttpResponse<String> answer = node.send("GET", path, null, all);
            if (expected.test(answer)) {
                return answer;
            }
        }
        throw new AssertionError("nothing is refused");
    }
}
