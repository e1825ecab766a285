package io.trivet.server;

import static io.trivet.testing.Utf8.base64;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.RawWebSocket.Frame;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The streams of etcd's gateway over WebSocket. */
@Tag("gate")
class EtcdWebSocketTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ROOT = "root-token-of-this-test-0123456789";
    private static final String AS_ROOT = "Authorization: Bearer " + ROOT;
    private static final String WATCH = "/v3/watch";
    private static final String LARGE = "x".repeat(1 << 20);

    @TempDir
    private static Path folder;

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = start("node", "limits.max_watches=3", "audit.file=" + folder.resolve("audit.log"));
    }

    private static TestNode start(String name, String... settings) throws Exception {
        Stream<String> all = Stream.concat(Stream.of("auth.root_token=" + ROOT), Stream.of(settings));
        return TestNode.ready(folder.resolve(name), all.toArray(String[]::new));
    }

    /** However a test's clients have left. */
    @AfterEach
    void nothingStays() throws Exception {
        awaitNoCall(node);
    }

    private static void awaitNoCall(TestNode of) throws Exception {
        Poll.until(() -> {
            String metrics =
                    RawHttp.exchange(of.port(), "GET /metrics HTTP/1.0\r\n\r\n").text();
            return metrics.contains("\ntrivet_watches 0.0")
                    && metrics.contains("\ntrivet_http_requests_in_flight 1.0"); // this one
        });
    }

    private static JsonNode call(TestNode of, String method, String path, String body) throws IOException {
        HttpResponse<String> answer = of.send(method, path, body.replace('\'', '"'), "Authorization", "Bearer " + ROOT);
        assertTrue(answer.statusCode() < 300, answer.body());
        return JSON.readTree(answer.body());
    }

    private static void put(TestNode of, String key, String value) throws IOException {
        call(of, "POST", "/v3/kv/put", "{'key':'" + base64(key) + "','value':'" + base64(value) + "'}");
    }

    private static String create(String key, int id) {
        return "{'create_request':{'key':'" + base64(key) + "','watch_id':" + id + "}}";
    }

    private static RawWebSocket watch(TestNode of, String key, String header) throws IOException {
        RawWebSocket client = new RawWebSocket(of.port(), WATCH, header);
        assertEquals(101, client.status(), client.head());
        client.send(create(key, 1));
        assertTrue(isCreated(client.message()));
        return client;
    }

    private static boolean isCreated(JsonNode message) {
        return message.at("/result/created").asBoolean()
                && !message.at("/result/canceled").asBoolean();
    }

    private static void assertChange(String value, JsonNode message) {
        assertEquals(base64(value), message.at("/result/events/0/kv/value").asText());
    }

    private static int status(String path, String... headers) throws IOException {
        try (RawWebSocket client = new RawWebSocket(node.port(), path, headers)) {
            return client.status();
        }
    }

    @Test
    void when_aClientAddsAndCancelsWatches_then_eachAnswerIsOneFrame() throws Exception {
        try (RawWebSocket client = watch(node, "first", AS_ROOT)) {
            assertTrue(client.head().contains("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo="), client.head());
            client.send(RawWebSocket.BINARY, create("second", 2).replace('\'', '"'));
            assertTrue(isCreated(client.message()));

            put(node, "second", LARGE);
            JsonNode change = client.message();
            assertChange(LARGE, change);
            assertEquals(2, change.at("/result/watch_id").asInt());

            client.send("{'progress_request':{}}");
            assertEquals(-1, client.message().at("/result/watch_id").asInt());
            client.send(RawWebSocket.PING, "there?");
            assertEquals(new Frame(RawWebSocket.PONG, "there?"), client.next());
            client.send("{'cancel_request':{'watch_id':2}}");
            assertTrue(client.message().at("/result/canceled").asBoolean());

            client.send(RawWebSocket.CLOSE, "");
            assertEquals(RawWebSocket.CLOSE, client.next().type());
            client.awaitEnd();
        }
    }

    @Test
    void when_aClientLeavesWithoutAWord_then_itsWatchesEnd() throws Exception {
        watch(node, "closed", AS_ROOT).close();
        watch(node, "reset", AS_ROOT).reset();
        awaitNoCall(node);
    }

    @Test
    void when_aRequestIsNoHandshake_then_itIsRefusedWhateverItsMethod() throws Exception {
        for (String method : new String[] {"GET", "WebSocket"}) {
            String request =
                    method + " " + WATCH + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" + AS_ROOT + "\r\n\r\n";
            RawHttp.Answer answer = RawHttp.exchange(node.port(), request);
            assertTrue(answer.status() >= 400 && answer.text().contains("POST"), answer::text);
        }
    }

    @Test
    void when_aWebSocketHasManyWatches_then_theyKeepOneConnection() throws Exception {
        try (TestNode small = start("few", "http.max_connections=5", "limits.max_watches=100");
                RawWebSocket client = watch(small, "k", AS_ROOT)) {
            for (int id = 2; id < 10; id++) {
                client.send(create("k", id));
                assertTrue(isCreated(client.message()));
            }
        }
    }

    @Test
    void when_theHandshakeIsNotAllowed_then_itIsRefusedAsAnyRequest() throws Exception {
        assertEquals(101, status(WATCH, AS_ROOT, "Origin: http://node"));
        assertEquals(400, status(WATCH, AS_ROOT, "Origin: http://elsewhere.example"));
        assertEquals(400, status(WATCH), "as etcd answers a call without a user");
        assertEquals(401, status(WATCH, "Sec-WebSocket-Protocol: Bearer, wrong"));
        assertEquals(400, status("/v3/auth/disable", AS_ROOT), "it is no stream");
        assertEquals(400, RawHttp.status(node.port(), "GET " + WATCH + " HTTP/1.0\r\n" + AS_ROOT + "\r\n\r\n"));
    }

    /** A browser can set no other header. */
    @Test
    void when_theTokenIsASubprotocol_then_itAllowsWhatItDoesElsewhere_untilItIsDeleted() throws Exception {
        JsonNode token =
                call(node, "POST", "/v1/auth/tokens", "{'name':'page','allow':[{'access':'read','prefix':'own'}]}");
        String header = "Sec-WebSocket-Protocol: Bearer, " + token.path("token").asText();
        try (RawWebSocket client = watch(node, "own", header)) {
            assertTrue(client.head().contains("Sec-WebSocket-Protocol: Bearer\r\n"), client.head());
            client.send(create("other", 2));
            assertEquals(
                    "etcdserver: permission denied",
                    client.message().at("/result/cancel_reason").asText());

            call(node, "DELETE", "/v1/auth/tokens/" + token.path("id").asText(), "");
            JsonNode end = client.message();
            assertTrue(end.has("error"), end::toString);
            assertEquals(RawWebSocket.CLOSE, client.next().type());
        }
    }

    @Test
    void when_thereAreTooManyWatches_then_noFurtherOneBegins() throws Exception {
        try (RawWebSocket client = watch(node, "many", AS_ROOT)) {
            for (int id = 2; id <= 4; id++) {
                client.send(create("many", id));
                assertEquals(id <= 3, isCreated(client.message()));
            }
        }
    }

    @Test
    void when_aMessageIsNoJsonOrTooLong_then_theCallEnds() throws Exception {
        try (RawWebSocket client = watch(node, "wrong", AS_ROOT)) {
            client.send("{'create_request':");
            assertEquals(3, client.message().at("/error/grpc_code").asInt());
            assertEquals(RawWebSocket.CLOSE, client.next().type());
            awaitNoCall(node); // although the client does not answer that
        }
        int limit = 136 << 10;
        String progress = "{\"progress_request\":{}}";
        String longest = " ".repeat(limit - progress.length()) + progress;
        for (int type : new int[] {RawWebSocket.TEXT, RawWebSocket.BINARY}) {
            try (RawWebSocket client = watch(node, "long", AS_ROOT)) {
                client.send(type, longest);
                assertTrue(client.message().has("result"));

                client.send(type, " " + longest); // the node closes at its last byte, so the write cannot fail
                RawWebSocket.Frame close = client.next();
                assertEquals(RawWebSocket.CLOSE, close.type());
                assertTrue(close.text().endsWith("a message has at most " + limit + " bytes"), close.text());
                awaitNoCall(node);
            }
        }
    }

    @Test
    void when_leasesAreRenewed_then_eachMessageIsAnswered_andTheAuditLogHasTheCall() throws Exception {
        call(node, "POST", "/v3/lease/grant", "{'ID':7,'TTL':600}");
        try (RawWebSocket client = new RawWebSocket(node.port(), "/v3/lease/keepalive", AS_ROOT)) {
            for (int i = 0; i < 2; i++) {
                client.send("{'ID':7}");
                assertEquals(600, client.message().at("/result/TTL").asDouble(), 10);
            }
        }
        Poll.until(() -> Files.readString(folder.resolve("audit.log")).contains("/v3/lease/keepalive"));
    }

    @Test
    void when_theNodeStops_then_theClientIsToldToAskAnother() throws Exception {
        try (RawWebSocket client = watch(node, "stop", AS_ROOT)) {
            node.restart();
            node.awaitReady();
            assertEquals(14, client.message().at("/error/grpc_code").asInt());
            assertEquals(RawWebSocket.CLOSE, client.next().type());
        }
    }

    @Test
    void when_theIdleTimeoutIsOver_then_aQuietWatchGoesOn_andOneThatIsNotReadIsCutOff() throws Exception {
        try (TestNode impatient = start("impatient", "http.idle_timeout=2s", "http.slow_request=0ms");
                RawWebSocket client = watch(impatient, "quiet", AS_ROOT)) {
            try (RawHttp idle = new RawHttp(impatient.port())) {
                assertTrue(idle.isClosed());
            }
            put(impatient, "quiet", "still");
            assertChange("still", client.message());

            for (int i = 0; i < 16; i++) { // more than sockets hold
                put(impatient, "quiet", LARGE);
            }
            awaitNoCall(impatient);
        }
    }

    @Test
    void when_aClientReadsLate_then_itGetsAllChangesInOrder() throws Exception {
        try (RawWebSocket client = watch(node, "late", AS_ROOT)) {
            int changes = 6; // more than sockets hold
            for (int i = 0; i < changes; i++) {
                put(node, "late", i + LARGE);
            }
            for (int i = 0; i < changes; ) {
                JsonNode events = client.message().at("/result/events");
                assertFalse(events.isEmpty());
                for (JsonNode event : events) {
                    assertEquals(base64(i++ + LARGE), event.at("/kv/value").asText());
                }
            }
        }
    }

    @Test
    void when_theHandshakeIsOfAnotherVersion_then_theResponseNamesThisOne() throws Exception {
        RawHttp.Answer answer = RawHttp.exchange(
                node.port(),
                "GET " + WATCH + " HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: upgrade, close\r\n"
                        + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 8\r\n\r\n");

        assertEquals(426, answer.status());
        assertEquals("13", answer.header("Sec-WebSocket-Version"));
    }

    @Test
    void when_theRestOfAMessageDoesNotCome_then_theCallEnds_andAQuietOneGoesOn() throws Exception {
        try (TestNode impatient = start("unfinished", "http.request_body_timeout=500ms");
                RawWebSocket quiet = watch(impatient, "k", AS_ROOT);
                RawWebSocket slow = watch(impatient, "k", AS_ROOT);
                RawHttp2 grpc = new RawHttp2(TestTls.connect(impatient.port()))) {
            slow.sendUnfinished(RawWebSocket.TEXT, 1_000);
            grpc.post(1, "/etcdserverpb.Watch/Watch", "content-type", "application/grpc", "token", ROOT);
            grpc.send(0, 0, 1, "\0\0\0\1\0half");

            assertTrue(slow.next().text().endsWith("was not sent in time"));
            while ((grpc.await(1, 1).flags() & 1) == 0) {
                // until the trailers end the stream
            }
            put(impatient, "k", "still");
            assertChange("still", quiet.message());
        }
    }

    @Test
    void when_unfinishedMessagesTakeTheMemory_then_theyAreCutOff_andWritesGoOn() throws Exception {
        try (TestNode small = start(
                        "small",
                        "limits.max_inflight_bytes=40KiB",
                        "limits.max_value=1KiB",
                        "limits.max_transaction=4KiB",
                        "http.request_body_timeout=10m");
                RawWebSocket one = watch(small, "k", AS_ROOT);
                RawWebSocket other = watch(small, "k", AS_ROOT)) {
            one.sendUnfinished(RawWebSocket.BINARY, 24_000);
            other.sendUnfinished(RawWebSocket.TEXT, 24_000);

            Poll.until(() -> RawHttp.exchange(small.port(), "GET /metrics HTTP/1.0\r\n\r\n")
                    .text()
                    .contains("\ntrivet_watches 1.0"));
            Poll.until(() ->
                    small.status("PUT", "/v1/kv/long", "x".repeat(1_000), "Authorization", "Bearer " + ROOT) < 300);
        }
    }
}
