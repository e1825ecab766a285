package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.http.page.PageHandler;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node serves the web page; {@link BrowserTest} uses it. */
class PageTest {
    private static final String BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";

    /** What one file wants of another. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?:from|import|src=|href=) ?[\"'](?:\\./)?([\\w-]+\\.\\w+)[\"']");

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder);
    }

    @Test
    void when_browserAsksForTheNode_then_itIsLedToThePage() {
        HttpResponse<String> answer = node.send("GET", "/", null, "Accept", BROWSER);
        assertEquals(302, answer.statusCode());
        assertEquals("ui/", answer.headers().firstValue("Location").orElseThrow());
        assertEquals(302, node.status("GET", "/ui", null));
    }

    @Test
    void when_programAsksForTheNode_then_thereIsNothing() {
        HttpResponse<String> answer = node.send("GET", "/", null, "Accept", "*/*");
        assertEquals(404, answer.statusCode());
        assertTrue(answer.body().contains("\"code\":\"no_such_route\""), answer::body);
        assertEquals(404, node.status("GET", "/", null));
    }

    @Test
    void when_filesNameEachOther_then_allAreServed() throws Exception {
        List<String> files = files();
        assertTrue(files.contains("index.html"), files::toString);
        for (String file : files) {
            HttpResponse<String> answer = node.send("GET", "/ui/" + file, null);
            assertEquals(200, answer.statusCode(), file);
            REFERENCE
                    .matcher(answer.body())
                    .results()
                    .forEach(wanted ->
                            assertTrue(files.contains(wanted.group(1)), () -> file + " wants " + wanted.group(1)));
        }
        assertEquals(
                node.send("GET", "/ui/index.html", null).body(),
                node.send("GET", "/ui/", null).body());
    }

    @Test
    void when_allFilesAreLoaded_then_theyHaveLessThan180Kilobytes() throws Exception {
        int bytes = files().stream()
                .mapToInt(file -> node.send("GET", "/ui/" + file, null).body().getBytes(StandardCharsets.UTF_8).length)
                .sum();
        assertTrue(bytes < 180_000, () -> bytes + " bytes");
    }

    private static List<String> files() throws Exception {
        Path index = Path.of(PageHandler.class.getResource("/ui/index.html").toURI());
        try (Stream<Path> files = Files.list(index.getParent())) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Test
    void when_pageIsServed_then_nothingElseMayRunInIt() {
        HttpResponse<String> answer = node.send("GET", "/ui/", null);
        assertEquals(
                "text/html; charset=utf-8",
                answer.headers().firstValue("Content-Type").orElseThrow());
        assertEquals("no-store", answer.headers().firstValue("Cache-Control").orElseThrow());
        String policy = answer.headers().firstValue("Content-Security-Policy").orElseThrow();
        assertTrue(policy.startsWith("default-src 'none'; script-src 'self'; "), policy);
        assertTrue(!policy.contains("unsafe"), policy);
    }

    @Test
    void when_fileIsNotOfThePage_then_itIsNotServed() {
        for (String path : List.of("/ui/x", "/ui/..%2Flogback.xml", "/ui/%2Fetc%2Fpasswd", "/ui/index.html/")) {
            assertEquals(404, node.status("GET", path, null), path);
        }
        assertEquals(405, node.status("PUT", "/ui/", "x"));
    }
}
