package io.trivet.server.cli.records;

import io.trivet.client.Keys;
import io.trivet.server.cli.process.Launcher;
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
 * @param isInteractive whether a person looks at what is written, and not a program
 */
public record Terminal(InputStream in, OutputStream out, boolean isInteractive) {
    private static final int MAX_WIDTH = 100;

    /** Those of this process. {@code bin/trivet} knows whether there is a terminal, as Java cannot tell for one stream alone. */
    public static Terminal ofProcess() {
        return new Terminal(
                System.in,
                new BufferedOutputStream(new StandardOutput(new FileOutputStream(Launcher.output()))),
                Boolean.getBoolean("trivet.terminal"));
    }

    public void println(String line) throws IOException {
        out.write(line.getBytes(StandardCharsets.UTF_8));
        out.write('\n');
    }

    /** Writes a line of JSON: to a program as it is, to a person such that it does nothing to the terminal. */
    public void printJson(Object json) throws IOException {
        println(isInteractive ? Text.json(json.toString()) : json.toString());
    }

    /** Writes a value: to a program as it is, to a person such that it does nothing to the terminal. */
    void writeValue(byte[] value) throws IOException {
        if (!isInteractive) {
            out.write(value);
            return;
        }
        String text = Text.visible(Keys.of(value), "\n\t");
        out.write(text.getBytes(StandardCharsets.UTF_8));
        if (!text.endsWith("\n")) {
            out.write('\n');
        }
    }

    /** A value as a part of a line; for a person a long one is cut off. */
    String shortLine(byte[] value) {
        String text = Text.line(Keys.of(value));
        return isInteractive && text.length() > MAX_WIDTH
                ? text.substring(
                                0,
                                text.offsetByCodePoints(0, Math.min(MAX_WIDTH, text.codePointCount(0, text.length()))))
                        + "…"
                : text;
    }
}
