package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.RawHttp.Answer;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What browsers send for web pages: the node's own, those of a site that is configured, and any other. */
class OriginTest {
    private static final String ALLOWED = "https://app.example.com";

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder, "http.allowed_origins=HTTPS://App.example.com:443/, http://localhost:3000");
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:8001, 127.0.0.1:8001",
        "http://[::1]:8001, [::1]:8001",
        "http://kv.example.com, kv.example.com",
        "http://kv.example.com, KV.example.com:80",
        // through a proxy that speaks TLS
        "https://kv.example.com, kv.example.com",
        "https://kv.example.com, kv.example.com:443",
        "https://kv.example.com:8443, kv.example.com:8443",
        // configured
        "https://app.example.com, 127.0.0.1:8001",
        "http://localhost:3000, 127.0.0.1:8001",
    })
    void when_pageIsOfThisSiteOrAllowed_then_itIsServed(String origin, String host) throws Exception {
        assertEquals(200, ask("GET", "/livez", origin, host).status());
    }

    @ParameterizedTest
    @CsvSource({
        "https://evil.example, 127.0.0.1:8001",
        "null, 127.0.0.1:8001",
        "'', 127.0.0.1:8001",
        "file://, 127.0.0.1:8001",
        "app://127.0.0.1:8001, 127.0.0.1:8001",
        "127.0.0.1:8001, 127.0.0.1:8001",
        // another port is another site, and so is another name of the same machine
        "http://127.0.0.1:3000, 127.0.0.1:8001",
        "http://127.0.0.1, 127.0.0.1:8001",
        "http://127.0.0.1:8001, 127.0.0.1",
        "http://localhost:8001, 127.0.0.1:8001",
        "https://kv.example.com, kv.example.com:80",
        "http://kv.example.com.evil.example, kv.example.com",
        "http://evil.example/kv.example.com, kv.example.com",
        // nearly configured
        "http://app.example.com, 127.0.0.1:8001",
        "https://app.example.com:8443, 127.0.0.1:8001",
        "'https://app.example.com, https://evil.example', 127.0.0.1:8001",
    })
    void when_pageIsOfAnotherSite_then_itIsRefused(String origin, String host) throws Exception {
        Answer refused = ask("GET", "/livez", origin, host);
        assertEquals(403, refused.status());
        assertTrue(refused.text().contains("\"code\":\"foreign_origin\""), refused.text());
        assertNull(refused.header("Access-Control-Allow-Origin"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"PUT /v1/kv/foreign", "POST /set", "DELETE /v1/kv/foreign", "POST /v1/cluster/leader", "GET /x"})
    void when_anyCallComesFromAnotherSite_then_nothingHappens(String call) throws Exception {
        String[] parts = call.split(" ");
        Answer refused = ask(parts[0], parts[1], "https://evil.example", "x");
        assertEquals(403, refused.status());
        assertEquals(!parts[0].equals("GET"), refused.text().contains("\"outcome\":\"not_applied\""));
        assertEquals(404, ask("GET", "/v1/kv/foreign", null, "x").status());
    }

    @Test
    void when_pageIsAllowed_then_itMayReadAllHeaders() throws Exception {
        assertEquals(201, ask("PUT", "/v1/kv/allowed", ALLOWED, "x").status());
        for (Answer answer :
                List.of(ask("GET", "/v1/kv/allowed", ALLOWED, "x"), ask("HEAD", "/v1/kv/allowed", ALLOWED, "x"))) {
            assertEquals(200, answer.status());
            assertEquals(ALLOWED, answer.header("Access-Control-Allow-Origin"));
            assertEquals("Origin", answer.header("Vary"));
            List<String> readable =
                    Arrays.asList(answer.header("Access-Control-Expose-Headers").split(", "));
            assertTrue(readable.containsAll(List.of("ETag", "Kv-Revision", "Kv-Create-Revision")), readable::toString);
        }
        Answer missing = ask("GET", "/v1/kv/nobody", ALLOWED, "x");
        assertEquals(404, missing.status());
        assertEquals(ALLOWED, missing.header("Access-Control-Allow-Origin"), "problems are readable too");
        Answer other = ask("GET", "/v1/kv/allowed", null, "x");
        assertNull(other.header("Access-Control-Allow-Origin"));
        assertEquals("Origin", other.header("Vary"), "a cache must not give this to the page");
    }

    @Test
    void when_browserAsksFirst_then_itIsToldWhatThePageMayDo() throws Exception {
        String wants = "Access-Control-Request-Method: PUT\r\nAccess-Control-Request-Headers: if-match,kv-ttl\r\n";
        for (String path : List.of("/v1/kv/a?timeout=2s", "/set", "/v1/still/to/come")) {
            Answer yes = ask("OPTIONS", path, ALLOWED, "x", wants);
            assertEquals(204, yes.status());
            assertEquals(ALLOWED, yes.header("Access-Control-Allow-Origin"));
            assertEquals("GET, HEAD, PUT, POST, DELETE", yes.header("Access-Control-Allow-Methods"));
            assertEquals("if-match,kv-ttl", yes.header("Access-Control-Allow-Headers"));
            assertEquals(
                    403,
                    ask("OPTIONS", path, "https://evil.example", "x", wants).status());
        }
        assertEquals(405, ask("OPTIONS", "/v1/kv/a", null, "x").status(), "nobody asks for a page");
    }

    @Test
    void when_http2IsSpoken_then_theAuthorityIsTheHost() throws Exception {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build();
        client.send(HttpRequest.newBuilder(node.uri("/livez")).build(), BodyHandlers.discarding());
        String own = "http://127.0.0.1:" + node.port();
        assertEquals(201, put(client, "/v1/kv/h2", own));
        assertEquals(403, put(client, "/v1/kv/h2", "http://127.0.0.1:1"));
    }

    private static int put(HttpClient client, String path, String origin) throws Exception {
        HttpResponse<Void> answer = client.send(
                HttpRequest.newBuilder(node.uri(path))
                        .header("Origin", origin)
                        .PUT(BodyPublishers.ofString("x"))
                        .build(),
                BodyHandlers.discarding());
        assertEquals(HttpClient.Version.HTTP_2, answer.version());
        return answer.statusCode();
    }

    /** @param headers further ones, each with its line's end */
    private static Answer ask(String method, String path, String origin, String host, String... headers)
            throws Exception {
        return RawHttp.exchange(
                node.port(),
                method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n"
                        + (origin == null ? "" : "Origin: " + origin + "\r\n") + String.join("", headers)
                        + (method.startsWith("P") ? "Content-Length: 2\r\n\r\n{}" : "\r\n"));
    }
}
