package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A node with tokens, and a browser that is signed in as root. Each test begins with an empty store. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BrowserCase {
    static final ObjectMapper JSON = new ObjectMapper();
    static final String ROOT = "a-secret-of-32-characters-or-more";

    /**
     * Stands between the page and the node. It notes the idempotency keys of writes in {@code keys}, holds writes until
     * {@code gate} has resolved, and gives each the next of {@code faults}.
     */
    private static final String NETWORK = """
            const send = fetch
            Object.assign(window, { keys: [], faults: [], reads: 0 })
            window.fetch = async (url, options) => {
              if (options.method === 'GET' || options.body?.includes('"op":"list"')) {
                if (url.pathname.endsWith('/kv')) reads++
                return send(url, options)
              }
              keys.push(options.headers['Idempotency-Key'])
              await window.gate
              const fault = faults.shift()
              if (fault === 'NO_LEADER') {
                return Response.json({ title: 'No leader', code: 'no_leader', outcome: 'not_applied' }, { status: 503 })
              }
              const response = fault === 'REQUEST_LOST' || await send(url, options)
              if (fault === 'TIMED_OUT') {
                return Response.json({ title: 'Too late', code: 'outcome_unknown', outcome: 'unknown' }, { status: 504 })
              }
              if (fault === 'BAD_GATEWAY') return new Response('<html>', { status: 502 })
              if (fault === 'BODY_CUT') return new Response('{"succ', { status: 200 })
              if (fault && fault !== 'NONE') throw new TypeError('Failed to fetch')
              return response
            }""";

    /** What becomes of a write. The node applies it, except with {@code NO_LEADER} and {@code REQUEST_LOST}. */
    enum Fault {
        NONE,
        NO_LEADER,
        REQUEST_LOST,
        RESPONSE_LOST,
        TIMED_OUT,
        BAD_GATEWAY,
        BODY_CUT
    }

    @AutoClose
    TestNode node;

    @AutoClose
    Browser browser;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Assumptions.assumeTrue(
                Browser.missing().isEmpty(), () -> Browser.missing().orElse(""));
        node = TestNode.settled(directory.resolve("node"), "auth.root_token=" + ROOT);
        browser = new Browser(Files.createDirectory(directory.resolve("browser")));
    }

    @BeforeEach
    void reset() throws IOException {
        browser.open(node.uri("/ui/icon.svg"));
        browser.run("sessionStorage.setItem('trivet-token', '" + ROOT + "')");
        browser.open(URI.create("about:blank"));
        browser.use(Browser.Screen.DESK);
        while (count("") > 0) {
            call("DELETE", "/v1/kv?start=%00&limit=50000", null);
        }
    }

    void open(String view) {
        browser.open(node.uri("/ui/#" + view));
        browser.run(NETWORK);
    }

    void inject(Fault... faults) {
        browser.run("faults = " + JSON.valueToTree(faults));
    }

    void holdWrites() {
        browser.run("window.gate = new Promise(resolve => { window.release = resolve })");
    }

    void releaseWrites() {
        browser.run("release()");
    }

    /** Sends a request that must succeed, and returns the response's body. JSON may have single quotes. */
    String call(String method, String path, String body) {
        var response = node.send(
                method, path, body == null ? null : body.replace('\'', '"'), "Authorization", "Bearer " + ROOT);
        assertEquals(2, response.statusCode() / 100, response::body);
        return response.body();
    }

    void put(String key, String value) {
        call("PUT", "/v1/kv/" + key, value);
    }

    String value(String key) {
        return call("GET", "/v1/kv/" + key, null);
    }

    /** Writes the keys {@code prefix000000}, {@code prefix000001} and so on. */
    void fill(String prefix, int count) {
        for (int first = 0; first < count; first += 1000) {
            String puts = IntStream.range(first, Math.min(count, first + 1000))
                    .mapToObj(i -> "{'op':'put','key':'%s%06d','value':'v'}".formatted(prefix, i))
                    .collect(Collectors.joining(","));
            call("POST", "/v1/txn", "{'then':[" + puts + "]}");
        }
    }

    int count(String prefix) throws IOException {
        return JSON.readTree(call("GET", "/v1/kv?count_only=true&prefix=" + prefix, null))
                .path("count")
                .asInt();
    }
}
