package io.trivet.server;

import static io.trivet.testing.Utf8.base64;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.statemachine.command.Level;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client begins its next page at the last key and a zero byte, which is longer than a key can be. */
@Tag("gate")
class LongestKeyTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FIRST = "a".repeat(4096);
    private static final String SECOND = "b".repeat(4096);

    private static JsonNode send(TestNode node, String path, String body) throws IOException {
        HttpResponse<String> response =
                body == null ? node.send("GET", path, null) : node.send("POST", path, body.replace('\'', '"'));
        assertEquals(200, response.statusCode(), response.body());
        return JSON.readTree(response.body());
    }

    @Test
    void when_aRangeBeginsAfterTheLongestKey_then_everyCallTakesIt(@TempDir Path folder) throws Exception {
        try (TestNode node = new TestNode(folder)) {
            node.awaitLevel(Level.NEWEST);
            node.send("PUT", "/v1/kv/" + FIRST, "1");
            node.send("PUT", "/v1/kv/" + SECOND, "2");

            String list = "/v1/kv?start=" + FIRST + "%00&end=" + SECOND + "%00";
            assertEquals(SECOND, send(node, list, null).findPath("key").asText());
            String cursor =
                    send(node, "/v1/kv?limit=1&prefix=", null).path("cursor").asText();
            assertEquals(
                    SECOND,
                    send(node, "/v1/kv?cursor=" + cursor, null).findPath("key").asText());

            String key = "'key':'" + base64(FIRST + "\0") + "'";
            String range = "{" + key + ",'range_end':'" + base64(SECOND + "\0") + "'}";
            assertEquals(
                    base64(SECOND),
                    send(node, "/v3/kv/range", range).at("/kvs/0/key").asText());
            String transaction = "{'compare':[" + range + "],'failure':[{'request_range':" + range + "}]}";
            assertEquals(
                    base64(SECOND),
                    send(node, "/v3/kv/txn", transaction).findPath("key").asText());
            assertEquals(
                    1, send(node, "/v3/kv/deleterange", range).path("deleted").asInt());

            HttpResponse<String> put = node.send("POST", "/v3/kv/put", ("{" + key + "}").replace('\'', '"'));
            assertTrue(put.body().contains("too large"), put.body());
        }
    }
}
