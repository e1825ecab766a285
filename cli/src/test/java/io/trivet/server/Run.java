package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.LocaleCharset;
import io.trivet.server.cli.records.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The exit code and the output of a command that has run in this process. */
public record Run(int code, String out, String err) {
    public static Run trivet(String... arguments) {
        return trivet(InputStream.nullInputStream(), new ByteArrayOutputStream(), false, arguments);
    }

    static Run trivet(InputStream in, ByteArrayOutputStream out, boolean isInteractive, String... arguments) {
        StringWriter err = new StringWriter();
        PrintWriter text = new PrintWriter(out, false, StandardCharsets.UTF_8);
        int code = Main.run(
                new Terminal(in, out, isInteractive, LocaleCharset.UTF_8), text, new PrintWriter(err), arguments);
        return new Run(code, out.toString(StandardCharsets.UTF_8), err.toString());
    }

    /** Runs a command whose standard output is closed. */
    public static Run withoutOutput(String... arguments) {
        PrintWriter closed = new PrintWriter(new StringWriter());
        closed.close();
        StringWriter err = new StringWriter();
        return new Run(Main.run(closed, new PrintWriter(err), arguments), "", err.toString());
    }

    /** The same arguments, with a node's endpoint after the first. */
    static String[] at(TestNode node, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(1, List.of("--endpoint", node.uri("").toString()));
        return all.toArray(String[]::new);
    }

    /** Requires exit code 0, and these texts on standard output. */
    @CanIgnoreReturnValue
    public Run succeeds(String... texts) {
        return require(0, out, texts);
    }

    /** Requires an exit code, and these texts on standard error. */
    @CanIgnoreReturnValue
    public Run fails(int expected, String... texts) {
        return require(expected, err, texts);
    }

    /** Requires an exit code, and these texts on either stream. */
    @CanIgnoreReturnValue
    public Run expect(int expected, String... texts) {
        return require(expected, all(), texts);
    }

    public String all() {
        return out + err;
    }

    private Run require(int expected, String printed, String... texts) {
        assertEquals(expected, code, this::toString);
        for (String text : texts) {
            assertTrue(printed.contains(text), () -> "no '" + text + "' in " + this);
        }
        return this;
    }
}
