package io.trivet.server.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.server.cli.process.LocaleCharset;
import java.io.InputStream;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

class TerminalTest {
    private final Terminal terminal =
            new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), true, LocaleCharset.UTF_8);

    @Test
    void when_aValueHasSurrogatePairs_then_onlyATruncatedOneEndsWithAnEllipsis() {
        String widest = "😀".repeat(100);

        assertEquals(widest, terminal.shortLine(widest.getBytes(UTF_8)));
        assertEquals(widest + "…", terminal.shortLine((widest + "😀").getBytes(UTF_8)));
    }
}
