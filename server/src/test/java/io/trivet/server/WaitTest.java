package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.RawHttp.Answer;
import io.trivet.testing.RawHttp2;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code GET /v1/kv/{key}?wait=30s}: answers that are held back until they change. */
class WaitTest {
    private static final String END = " HTTP/1.1\r\nHost: x\r\n";
    private static final String OLD = "If-None-Match: \"%s\"\r\n";
    private static final int MAX_WAITS = 1_000;
    private static final AtomicInteger KEYS = new AtomicInteger();

    @AutoClose
    private static TestNode node;

    private final String path = "/v1/kv/key" + KEYS.incrementAndGet();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "limits.max_waits=" + MAX_WAITS, "http.idle_timeout=10m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "&consistency=stale", "&timeout=1ms&consistency=stale"})
    void when_recordChanges_then_readThatHasTheOldOneIsAnswered(String options) throws Exception {
        String revision = put("one");
        try (RawHttp waiting = begin(options, OLD.formatted(revision))) {
            awaitWaits(1);
            put("two");
            Answer answer = waiting.read();
            assertEquals(200, answer.status());
            assertEquals("two", answer.text());
            assertEquals("no-store", answer.header("Cache-Control"));
        }
        awaitWaits(0);
    }

    @Test
    void when_recordIsCreated_then_readThatFoundNoneIsAnswered() throws Exception {
        try (RawHttp waiting = begin("", "")) {
            awaitWaits(1);
            ask("PUT", path + "x", "Content-Length: 0\r\n");
            put("new");
            assertEquals("new", waiting.read().text());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE %s", "DELETE /v1/kv?prefix=%s"})
    void when_recordIsDeleted_then_readIs404(String deletion) throws Exception {
        String revision = put("one");
        try (RawHttp waiting = begin("", OLD.formatted(revision))) {
            awaitWaits(1);
            String[] call = deletion.formatted(deletion.contains("prefix") ? path.substring("/v1/kv/".length()) : path)
                    .split(" ");
            assertEquals(204, ask(call[0], call[1], "").status());
            assertEquals(404, waiting.read().status());
        }
    }

    @Test
    void when_timeIsUp_then_theAnswerIsWhatWasHeldBack() throws Exception {
        assertEquals(
                404,
                ask("GET", path + "?wait=100ms&timeout=50ms&consistency=stale", "")
                        .status());
        String revision = put("one");
        Answer unchanged = ask("GET", path + "?wait=100ms", OLD.formatted(revision));
        assertEquals(304, unchanged.status());
        assertEquals("\"" + revision + "\"", unchanged.header("ETag"));
        assertEquals("no-store", unchanged.header("Cache-Control"));
        assertEquals(
                304, ask("HEAD", path + "?wait=0s", OLD.formatted(revision)).status());
    }

    /** Were one held back, the test would take a minute, and the client no longer wait for it. */
    @Test
    void when_answerIsNoneOfThose_then_itComesAtOnce() throws Exception {
        assertEquals(404, ask("GET", path + "?wait=60s", OLD.formatted(7)).status());
        String revision = put("one");
        assertEquals(200, ask("GET", path + "?wait=60s", "").status());
        assertEquals(200, ask("GET", path + "?wait=60s", OLD.formatted(7)).status());
        assertEquals(
                412,
                ask("GET", path + "?wait=60s", "If-Match: \"7\"\r\n" + OLD.formatted(revision))
                        .status());
    }

    @ParameterizedTest
    @CsvSource({
        "/v1/kv/a?wait=61s, invalid_parameter",
        "/v1/kv/a?wait=-1s, invalid_parameter",
        "/v1/kv/a?wait=, invalid_parameter",
        "/v1/kv/a?wait=1s&revision=1, conflicting_parameters",
        "/get?key=a&wait=1s, unknown_parameter",
    })
    void when_waitIsMalformed_then_itIs400(String target, String code) throws Exception {
        Answer refused = ask("GET", target, "");
        assertEquals(400, refused.status());
        assertTrue(refused.text().contains(code), refused.text());
    }

    @Test
    @Tag("gate")
    void when_thousandWait_then_oneMoreIsRefusedAndOneWriteAnswersAll() throws Exception {
        List<RawHttp> waiting = new ArrayList<>();
        try {
            int threads = Thread.activeCount();
            // On a busy machine, so many TLS handshakes take longer than a read may wait.
            for (int i = 0; i < MAX_WAITS; i++) {
                RawHttp http = new RawHttp(node.port());
                waiting.add(http);
                http.send("GET /livez" + END + "\r\n");
                assertEquals(200, http.read().status());
            }
            for (RawHttp http : waiting) {
                begin(http, "", "");
            }
            awaitWaits(MAX_WAITS);
            // Nodes of other classes start some too.
            assertTrue(Thread.activeCount() < threads + MAX_WAITS / 2, "a wait has no thread");
            Answer refused = ask("GET", path + "?wait=60s", "");
            assertEquals(503, refused.status());
            assertTrue(refused.text().contains("\"code\":\"overloaded\""), refused.text());
            put("for all");
            for (RawHttp http : waiting) {
                assertEquals("for all", http.read().text());
            }
        } finally {
            for (RawHttp http : waiting) {
                http.close();
            }
        }
        awaitWaits(0);
    }

    @Test
    void when_clientLeaves_then_nothingWaitsForIt() throws Exception {
        RawHttp left = begin("", "");
        awaitWaits(1);
        left.close();
        awaitWaits(0);
        node.awaitMetric("trivet_http_requests_in_flight 1.0"); // which is this question
        try (RawHttp2 waiting = new RawHttp2(TestTls.connect(node.port()))) {
            waiting.get(path + "?wait=60s");
            awaitWaits(1);
            waiting.reset();
            awaitWaits(0);
            node.awaitMetric("trivet_http_requests_in_flight 1.0");
        }
        try (RawHttp2 waiting = new RawHttp2(TestTls.connect(node.port()))) {
            waiting.get(path + "?wait=60s");
            awaitWaits(1);
        }
        awaitWaits(0);
    }

    @Test
    void when_clientHasNothingMoreToSend_then_itIsAnsweredAtOnce() throws Exception {
        try (RawHttp waiting = begin("", "")) {
            awaitWaits(1);
            waiting.endRequests();
            assertEquals(404, waiting.read().status());
        }
    }

    @Test
    void when_furtherRequestsFollow_then_allAreAnsweredInOrder() throws Exception {
        try (RawHttp waiting = begin("", "")) {
            awaitWaits(1);
            waiting.send("GET /livez" + END + "\r\nGET " + path + END + "\r\n");
            put("now");
            assertEquals("now", waiting.read().text());
            assertEquals("alive\n", waiting.read().text());
            assertEquals("now", waiting.read().text());
        }
    }

    @Test
    void when_nodeStops_then_waitsEndInOrder(@TempDir Path other) throws Exception {
        TestNode stopped = TestNode.ready(other);
        try (RawHttp waiting = new RawHttp(stopped.port())) {
            waiting.send("GET " + path + "?wait=60s" + END + "\r\n");
            stopped.awaitMetric("trivet_reads_waiting 1.0");
            stopped.close();
            Answer answer = waiting.read();
            assertEquals(503, answer.status());
            assertTrue(answer.text().contains("\"code\":\"stopping\""), answer.text());
            assertEquals("1", answer.header("Retry-After"));
        }
    }

    private RawHttp begin(String options, String headers) throws Exception {
        return begin(new RawHttp(node.port()), options, headers);
    }

    private RawHttp begin(RawHttp http, String options, String headers) throws Exception {
        http.send("GET " + path + "?wait=60s" + options + END + headers + "\r\n");
        return http;
    }

    /** @return the revision */
    private String put(String value) throws Exception {
        return ask("PUT", path, "Content-Length: " + value.length() + "\r\n", value)
                .header("Kv-Revision");
    }

    private static Answer ask(String method, String target, String headers, String... body) throws Exception {
        return RawHttp.exchange(
                node.port(),
                method + " " + target + END + headers + "Connection: close\r\n\r\n" + String.join("", body));
    }

    private static void awaitWaits(int waits) throws Exception {
        node.awaitMetric("trivet_reads_waiting " + waits + ".0");
    }
}
