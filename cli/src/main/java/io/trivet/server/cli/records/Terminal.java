package io.trivet.server.cli.records;

import io.trivet.client.Keys;
import io.trivet.server.cli.process.Launcher;
import io.trivet.server.cli.process.LocaleCharset;
import io.trivet.server.cli.process.StandardOutput;
import io.trivet.server.text.Text;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * The standard streams of a command.
 *
 * @param out buffered; must be flushed to be seen
 * @param isInteractive whether the output goes to a terminal, and not to a program or file
 * @param locale the charset of text
 */
public record Terminal(InputStream in, OutputStream out, boolean isInteractive, LocaleCharset locale) {
    private static final int MAX_WIDTH = 100;

    /**
     * The streams of this process. {@code bin/trivet} reports whether there is a terminal, because Java cannot detect
     * that for a single stream.
     */
    public static Terminal ofProcess() {
        return new Terminal(
                System.in,
                new BufferedOutputStream(new StandardOutput(new FileOutputStream(Launcher.output()))),
                Boolean.getBoolean("trivet.terminal"),
                LocaleCharset.ofProcess());
    }

    public void println(String line) throws IOException {
        out.write(locale.encode(line));
        out.write('\n');
    }

    /** Writes a line of JSON. Control characters are escaped on a terminal; other output is UTF-8 in any locale (RFC 8259). */
    public void printJson(Object json) throws IOException {
        String line = json.toString();
        out.write(isInteractive ? locale.encode(Text.json(line)) : line.getBytes(StandardCharsets.UTF_8));
        out.write('\n');
    }

    /** Writes a value. Control characters are escaped on a terminal; other output gets the raw bytes. */
    public void writeValue(byte[] value) throws IOException {
        if (!isInteractive) {
            out.write(value);
            return;
        }
        String text = Text.visible(Keys.of(value), "\n\t");
        out.write(locale.encode(text));
        if (!text.endsWith("\n")) {
            out.write('\n');
        }
    }

    /** Formats a value as part of a line. On a terminal, a long one is truncated. */
    public String shortLine(byte[] value) {
        String text = Text.line(Keys.of(value));
        return isInteractive && text.codePointCount(0, text.length()) > MAX_WIDTH
                ? text.substring(0, text.offsetByCodePoints(0, MAX_WIDTH)) + "…"
                : text;
    }
}
