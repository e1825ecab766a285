package io.trivet.server.cli.changes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.github.difflib.UnifiedDiffUtils;
import io.trivet.client.Keys;
import io.trivet.server.cli.records.Terminal;
import io.trivet.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Prints changes in Git's format for patches, which can also add and delete empty files. Lines are compared and printed as bytes: each
 * character of a line is one byte.
 */
final class UnifiedDiff {
    private static final int CONTEXT_LINES = 3;

    /** A line takes about 200 bytes of memory, however short it is. */
    private static final int MAX_LINES = 250_000;

    private static final String NO_FILE = "/dev/null";

    private final Terminal terminal;

    UnifiedDiff(Terminal terminal) {
        this.terminal = terminal;
    }

    void print(Change change) throws IOException {
        Entry before = change.before();
        Entry after = change.after();
        if (before != null && after != null && change.changesType()) { // patch and Git skip such a line
            println("Content type of " + quoted(change.key()) + ": " + Text.line(before.contentType()) + " -> "
                    + Text.line(after.contentType()));
        }
        if (change.keepsValue()) {
            return;
        }
        String oldName = quoted("a/" + change.key());
        String newName = quoted("b/" + change.key());
        println("diff --git " + oldName + " " + newName);
        if (before == null || after == null) {
            println((before == null ? "new" : "deleted") + " file mode 100644");
        }
        if (before != null && after == null && before.value().length == 0) {
            println("index e69de29..0000000"); // Git's hash of no bytes; without it, patch keeps the file
        }
        printValues(before == null ? NO_FILE : oldName, after == null ? NO_FILE : newName, lines(before), lines(after));
    }

    private void printValues(
            String oldName, String newName, @Nullable List<String> before, @Nullable List<String> after)
            throws IOException {
        if (before == null || after == null) {
            println("Binary files " + oldName + " and " + newName + " differ");
            return;
        } else if (before.isEmpty() && after.isEmpty()) {
            return;
        }
        println("--- " + oldName);
        println("+++ " + newName);
        List<String> diff =
                UnifiedDiffUtils.generateUnifiedDiff("", "", before, LineEdits.between(before, after), CONTEXT_LINES);
        for (String line : diff.subList(2, diff.size())) { // without the names
            String end = line.startsWith("@@") ? "\n" : line.endsWith("\n") ? "" : "\n\\ No newline at end of file\n";
            terminal.writeValue((line + end).getBytes(ISO_8859_1));
        }
    }

    private void println(String line) throws IOException {
        terminal.writeValue(Keys.bytes(line + "\n"));
    }

    /** Splits a value after each newline. Returns null if it has too many lines, or a NUL, which makes it binary for Git too. */
    private static @Nullable List<String> lines(@Nullable Entry entry) {
        String text = entry == null ? "" : new String(entry.value(), ISO_8859_1);
        List<String> lines = new ArrayList<>();
        int start = 0;
        while (start < text.length() && lines.size() < MAX_LINES) {
            int newline = text.indexOf('\n', start);
            int end = newline < 0 ? text.length() : newline + 1;
            lines.add(text.substring(start, end));
            start = end;
        }
        return start < text.length() || text.indexOf('\0') >= 0 ? null : lines;
    }

    /** Quotes a name as C does, if it has a character that would end it or control a terminal. */
    private static String quoted(String name) {
        if (Text.line(name).equals(name) && !name.contains(" ") && !name.contains("\"")) {
            return name;
        }
        StringBuilder quoted = new StringBuilder("\"");
        for (byte octet : Keys.bytes(name)) {
            if (octet < ' ' || octet == 0x7F) {
                quoted.append(String.format(Locale.ROOT, "\\%03o", octet & 0xFF));
            } else {
                quoted.append(octet == '"' || octet == '\\' ? "\\" : "").append((char) octet);
            }
        }
        return quoted.append('"').toString();
    }
}
