package io.trivet.server;

import static io.trivet.testing.Utf8.base64;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.etcd.WatchResponse;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keys of the default limit, whose bytes must all be percent-encoded. */
@Tag("gate")
class LongestKeyTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FIRST = "ä".repeat(16 << 10);
    private static final String SECOND = "ö".repeat(16 << 10);

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder);
    }

    @BeforeEach
    void write() {
        node.send("DELETE", "/v1/kv?start=%00", null);
        assertEquals(201, node.status("PUT", "/v1/kv/" + encoded(FIRST), "1"));
        assertEquals(201, node.status("PUT", "/v1/kv/" + encoded(SECOND), "2"));
    }

    private static String encoded(String key) {
        return URLEncoder.encode(key, StandardCharsets.UTF_8);
    }

    private static JsonNode send(String path, String body) throws IOException {
        HttpResponse<String> response =
                body == null ? node.send("GET", path, null) : node.send("POST", path, body.replace('\'', '"'));
        assertEquals(200, response.statusCode(), response.body());
        return JSON.readTree(response.body());
    }

    /** A client begins its next page at the last key and a zero byte, which is longer than a key can be. */
    @Test
    void when_aRangeBeginsAfterTheLongestKey_then_everyCallTakesIt() throws Exception {
        String list = "/v1/kv?start=" + encoded(FIRST) + "%00&end=" + encoded(SECOND) + "%00";
        assertEquals(SECOND, send(list, null).findPath("key").asText());
        String cursor = send("/v1/kv?limit=1&end=" + encoded(SECOND) + "%00", null)
                .path("cursor")
                .asText();
        assertEquals(
                SECOND, send("/v1/kv?cursor=" + cursor, null).findPath("key").asText());

        String key = "'key':'" + base64(FIRST + "\0") + "'";
        String range = "{" + key + ",'range_end':'" + base64(SECOND + "\0") + "'}";
        assertEquals(
                base64(SECOND), send("/v3/kv/range", range).at("/kvs/0/key").asText());
        String transaction = "{'compare':[" + range + "],'failure':[{'request_range':" + range + "}]}";
        assertEquals(
                base64(SECOND), send("/v3/kv/txn", transaction).findPath("key").asText());
        assertEquals(1, send("/v3/kv/deleterange", range).path("deleted").asInt());

        HttpResponse<String> put = node.send("POST", "/v3/kv/put", ("{" + key + "}").replace('\'', '"'));
        assertTrue(put.body().contains("too large"), put.body());
    }

    @Test
    void when_aKeyIsAboveTheLimit_then_etcdsReadsFindNothing() throws Exception {
        String key = "{'key':'" + base64("k".repeat(1 << 20)) + "'}";
        assertFalse(send("/v3/kv/range", key).has("kvs"));
        assertFalse(send("/v3/kv/deleterange", key).has("deleted"));
        assertTrue(send("/v3/kv/txn", "{'compare':[" + key + "]}")
                .path("succeeded")
                .asBoolean());

        String lock = "{\"name\":\"" + base64(FIRST) + "\"}";
        assertTrue(node.send("POST", "/v3/lock/lock", lock).body().contains("too large"), "it could not be released");
    }

    @Test
    void when_itIsWatched_then_bothApisSendItsChanges() throws Exception {
        try (RawGrpc client = new RawGrpc(node.port())) {
            int stream = client.begin(RawGrpc.WATCH);
            client.send(stream, RawGrpc.watchOf(FIRST));
            assertTrue(client.next(stream).as(WatchResponse.parser()).getCreated());
            long revision = client.put(RawGrpc.putOf(FIRST, "3"));

            WatchResponse event = client.next(stream).as(WatchResponse.parser());
            assertEquals(FIRST, event.getEvents(0).getKv().getKey().toStringUtf8());
            String watch = "/v1/watch?until=now&from=" + revision + "&key=" + encoded(FIRST);
            assertTrue(node.send("GET", watch, null).body().contains("\"value\":\"3\""));
        }
    }

    /** Over HTTP/2 the path spans several frames, and so does the location of a new key. */
    @ParameterizedTest
    @EnumSource
    void when_aPathHasIt_then_eachProtocolServesIt(HttpClient.Version version) throws Exception {
        HttpClient http = HttpClient.newBuilder()
                .version(version)
                .sslContext(TestTls.client().sslContext())
                .build();
        http.send(HttpRequest.newBuilder(node.uri("/livez")).build(), HttpResponse.BodyHandlers.discarding());

        HttpResponse<String> created = http.send(
                HttpRequest.newBuilder(node.uri("/v1/kv/" + encoded(FIRST.substring(11)) + "-/"))
                        .POST(HttpRequest.BodyPublishers.ofString("new"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        String location = created.headers().firstValue("Location").orElseThrow();
        HttpResponse<String> read =
                http.send(HttpRequest.newBuilder(node.uri(location)).build(), HttpResponse.BodyHandlers.ofString());

        assertEquals(version, read.version());
        assertEquals("new", read.body());
    }
}
