package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.RawHttp.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A page whose name resolves to the node is of the node's own site for its browser. */
class RebindingTest {
    private static final String PAGE = "evil.example:8080";

    @TempDir
    Path folder;

    /** Always in plaintext, as the node has no certificate for a page's name. */
    private static Answer ask(TestNode node, String call, String host, String more) throws IOException {
        try (RawHttp http = new RawHttp(new Socket(InetAddress.getLoopbackAddress(), node.port()))) {
            http.send(call + " HTTP/1.1\r\nHost: " + host + "\r\nOrigin: http://" + host + "\r\n" + more
                    + "Content-Length: 0\r\n\r\n");
            return http.read();
        }
    }

    @Test
    void when_tokensAreOff_then_aForeignNameGetsOnlyProbes() throws Exception {
        try (TestNode node = TestNode.ready(folder, "http.allowed_hosts=kv.example.com")) {
            assertEquals(201, ask(node, "PUT /v1/kv/a", "kv.example.com", "").status());
            for (String call : List.of(
                    "GET /v1/kv/a",
                    "GET /get?key=a",
                    "DELETE /v1/kv?prefix=a",
                    "GET /v1/watch?key=a",
                    "GET /v1/snapshot",
                    "GET /v1/cluster",
                    "POST /v1/cluster/takeover",
                    "POST /v3/kv/deleterange",
                    "POST /v3beta/kv/range",
                    "POST /v3/cluster/member/list")) {
                Answer refused = ask(node, call, PAGE, "Authorization: Bearer any\r\n");
                assertEquals(call.contains("/v3") ? 400 : 403, refused.status(), call);
                assertTrue(refused.text().contains("http.allowed_hosts"), refused::text);
            }
            String webSocket = """
                    Upgrade: websocket\r
                    Connection: Upgrade\r
                    Sec-WebSocket-Version: 13\r
                    Sec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r
                    """;
            assertTrue(ask(node, "GET /v3/watch", PAGE, webSocket).text().contains("http.allowed_hosts"));

            for (String probe : List.of("/livez", "/readyz", "/health", "/metrics")) {
                assertEquals(200, ask(node, "GET " + probe, PAGE, "").status(), probe);
            }
            assertEquals(200, RawHttp.status(node.port(), "GET /v1/kv/a HTTP/1.0\r\n\r\n"));
        }
    }

    @Test
    void when_tokensAreOn_then_everyNameIsServed() throws Exception {
        try (TestNode node = TestNode.ready(folder, "auth.root_token=secret")) {
            assertEquals(401, ask(node, "GET /v1/kv/a", PAGE, "").status());
            assertEquals(
                    404,
                    ask(node, "GET /v1/kv/a", PAGE, "Authorization: Bearer secret\r\n")
                            .status());
            assertEquals(200, ask(node, "GET /version", PAGE, "").status());
        }
    }
}
