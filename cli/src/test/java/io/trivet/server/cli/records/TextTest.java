package io.trivet.server.cli.records;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.client.Keys;
import io.trivet.server.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextTest {
    @Test
    void when_aLineIsMade_then_itStaysOneLineAndCanBeToldFromOthers() {
        assertEquals("a\\tb\\nc\\\\n", Text.line("a\tb\nc\\n"));
        assertEquals("Grüße 東京 🎉", Text.line("Grüße 東京 🎉"));
    }

    @Test
    void when_aValueWouldSteerATerminal_then_itIsOnlyShown() {
        assertEquals("\\x1b[2J\\x7f\\x07", Text.line("\u001b[2J\u007f\u0007"));
        assertEquals("user\\u202efdp.exe", Text.line("user\u202efdp.exe"));
        assertEquals("\\u009b31m\\u2028", Text.line("\u009b31m\u2028"));
    }

    @Test
    void when_jsonWouldSteerATerminal_then_itIsOnlyShownAndMeansTheSame() {
        assertEquals("{\"ä\":\"\\u009b2J\\u202e\\u007f\"}", Text.json("{\"ä\":\"\u009b2J\u202e\u007f\"}"));
    }

    @Test
    void when_aValueIsNoText_then_itsBytesAreShown() {
        assertEquals("\\xff\\xfe\\x00a", Text.line(Keys.of(new byte[] {(byte) 0xFF, (byte) 0xFE, 0, 'a'})));
    }

    @Test
    void when_linesMayStay_then_onlyTheRestIsEscaped() {
        String text = Keys.of("a\n\tb\\\r\u001b".getBytes(StandardCharsets.UTF_8));
        assertEquals("a\n\tb\\\\r\\x1b", Text.visible(text, "\n\t"));
    }

    @Test
    void when_keysHaveFolders_then_eachIsNamedOnce() {
        Tree tree = new Tree();
        assertEquals(
                List.of("app/", "  db/", "    host"),
                tree.lines("app/db/host", "").toList());
        assertEquals(List.of("    port"), tree.lines("app/db/port", "").toList());
        assertEquals(List.of("  name"), tree.lines("app/name", "").toList());
        assertEquals(List.of("app2/", "  name"), tree.lines("app2/name", "").toList());
        assertEquals(List.of("top"), tree.lines("top", "").toList());
        assertEquals(List.of("top/", "  /", "    "), tree.lines("top//", "").toList());
        assertEquals(
                "/", tree.lines("/".repeat(128 << 10), "").findFirst().orElseThrow(), "all lines would take 16 GiB");
    }
}
