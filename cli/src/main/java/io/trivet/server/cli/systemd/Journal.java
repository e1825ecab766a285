package io.trivet.server.cli.systemd;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prefixes each line for systemd's journal with its priority, as sd-daemon(3) describes. Logback writes an event in one
 * call, and the first level that it names applies to all its lines. So this works with an operator's own pattern too,
 * and no text in a message sets a priority.
 */
public final class Journal extends FilterOutputStream {
    private static final String ERROR = "<3>";
    private static final Map<String, String> PRIORITIES =
            Map.of("ERROR", ERROR, "WARN", "<4>", "INFO", "<6>", "DEBUG", "<7>", "TRACE", "<7>");
    private static final Pattern LEVEL = Pattern.compile("(?<![A-Z])(ERROR|WARN|INFO|DEBUG|TRACE)(?![A-Z])");

    private boolean isInLine;

    Journal(OutputStream out) {
        super(out);
    }

    /** Wraps this process's standard output and standard error, if they go to the journal. */
    public static void install() {
        if (is(1)) {
            System.setOut(new PrintStream(new Journal(System.out), false, Charset.defaultCharset()));
        }
        if (is(2)) {
            System.setErr(new PrintStream(new Journal(System.err), false, Charset.defaultCharset()));
        }
    }

    /** Prefixes a command's error message with the error priority, if standard error goes to the journal. */
    public static String error(String message) {
        return is(2) ? ERROR + message.replace("\n", "\n" + ERROR) : message;
    }

    /**
     * Whether a descriptor goes to the journal. The variable alone is no proof: processes inherit it even if their
     * output is redirected.
     */
    private static boolean is(int descriptor) {
        String stream = System.getenv("JOURNAL_STREAM");
        if (stream == null) {
            return false;
        }
        try {
            Map<String, Object> file = Files.readAttributes(Path.of("/proc/self/fd/" + descriptor), "unix:dev,ino");
            return stream.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    /**
     * Text without a level gets the error priority: it is not a log event but something unexpected, such as a stack
     * trace.
     */
    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        Matcher level = LEVEL.matcher(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
        String priority = level.find() ? PRIORITIES.getOrDefault(level.group(), ERROR) : ERROR;
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (int i = offset; i < offset + length; i++) {
            if (!isInLine) {
                lines.writeBytes(priority.getBytes(StandardCharsets.US_ASCII));
            }
            lines.write(bytes[i]);
            isInLine = bytes[i] != '\n' && bytes[i] != 0; // the journal ends a line at both
        }
        lines.writeTo(out);
    }
}
