package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node writes and says is for machines, and the same everywhere: Egypt has other digits, Turkey an i without a dot. */
@Isolated("it changes the default locale")
class LocaleTest {
    private static final String END = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";
    private static final int VALUES = 10;
    private static final String VALUE = "v".repeat(1_000_000);

    private final Locale before = Locale.getDefault();

    @TempDir
    private Path folder;

    @AfterEach
    void restoreLocale() {
        Locale.setDefault(before);
    }

    @ParameterizedTest
    @Tag("gate")
    @ValueSource(strings = {"ar-EG", "tr-TR"})
    void when_theLocaleChanges_then_whatWasWrittenIsThere(String tag) throws Exception {
        Locale.setDefault(Locale.forLanguageTag(tag));
        try (TestNode node = new TestNode(folder)) {
            node.awaitReady();
            for (int i = 0; i < VALUES; i++) { // more than a file of the log takes
                String put = "PUT /v1/kv/" + i + END + "Content-Length: " + VALUE.length() + "\r\n\r\n" + VALUE;
                assertEquals(201, RawHttp.status(node.port(), put));
            }
            assertIsAscii(get(node, "/metrics").text());
            assertIsAscii(get(node, "/v1/cluster").text());
            assertIsAscii(get(node, "/v1/kv/1").headers().toString());
            Path saved = folder.resolve("saved");
            assertIsAscii(run("snapshot", "save", saved.toString(), "--endpoint", "http://127.0.0.1:" + node.port()));
            assertIsAscii(run("snapshot", "inspect", saved.toString()));
            assertIsAscii(run("status", "--endpoint", "http://127.0.0.1:" + node.port()));
            try (Stream<Path> files = Files.walk(folder)) {
                List<Path> all = files.toList();
                assertIsAscii(all.toString());
            }
            Locale.setDefault(Locale.ROOT);
            node.crashAndRestart();
            node.awaitReady();
            for (int i = 0; i < VALUES; i++) {
                assertEquals(VALUE, get(node, "/v1/kv/" + i).text());
            }
        }
    }

    private static RawHttp.Answer get(TestNode node, String path) throws Exception {
        RawHttp.Answer answer = RawHttp.exchange(node.port(), "GET " + path + END + "\r\n");
        assertEquals(200, answer.status(), path);
        return answer;
    }

    /** What a command prints. */
    private static String run(String... arguments) {
        return trivet(arguments).succeeds().all();
    }

    private static void assertIsAscii(String text) {
        assertTrue(StandardCharsets.US_ASCII.newEncoder().canEncode(text), text);
    }
}
