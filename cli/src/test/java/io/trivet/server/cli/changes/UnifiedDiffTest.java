package io.trivet.server.cli.changes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trivet.client.Keys;
import io.trivet.server.cli.process.LocaleCharset;
import io.trivet.server.cli.records.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated("its process has the ports of all nodes for a moment, so none could listen again")
class UnifiedDiffTest {
    private static Entry entry(String key, String value) {
        return value == null ? null : new Entry(key, Keys.bytes(value), "text/plain", false);
    }

    private static Change change(String key, String before, String after) {
        return new Change(key, entry(key, before), entry(key, after));
    }

    private static String diff(boolean isInteractive, Change... changes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(InputStream.nullInputStream(), out, isInteractive, LocaleCharset.UTF_8);
        for (Change change : changes) {
            new UnifiedDiff(terminal).print(change);
        }
        return Keys.of(out.toByteArray());
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n"));
    }

    @ParameterizedTest
    @Tag("gate")
    @ValueSource(strings = {"git apply", "patch -p1 --binary --batch -i"})
    void when_aToolAppliesTheDiff_then_theFilesHaveTheNewBytes(String tool, @TempDir Path home) throws Exception {
        List<Change> changes = List.of(
                change("added", null, "a\nb"),
                change("added empty", null, ""),
                new Change("type", entry("type", "a"), new Entry("type", Keys.bytes("a"), "text/csv", false)),
                change("deleted", "a\n", null),
                change("deleted-empty", "", null),
                change("emptied", "a\n", ""),
                change("filled", "", "a\n"),
                change("newline/gained", "a\nb", "a\nb\n"),
                change("newline/lost", "a\nb\n", "a\nb"),
                change("newline/never", "a\nb", "c\nb"),
                change("windows", "a\r\nb\r\n", "a\r\nc\r\n"),
                change("latin", "\uDCE4\n", "\uDCF6\n"),
                change("a \"b\"\t\\\n", "-- a\n@@\n", "++ b\n@@\n"),
                change("hunks", lines(50, i -> "n" + i), lines(50, i -> (i % 20 == 0 ? "m" : "n") + i)),
                change("rewritten", lines(900, i -> "n" + i), lines(999, i -> (i < 9 ? "n" : "m") + i)));
        Path files = Files.createDirectories(home.resolve("files/newline")).getParent();
        for (Change change : changes) {
            if (change.before() != null) {
                Files.write(files.resolve(change.key()), change.before().value());
            }
        }
        Files.write(home.resolve("patch"), Keys.bytes(diff(false, changes.toArray(Change[]::new))));

        ProcessBuilder builder = new ProcessBuilder((tool + " ../patch").split(" ", -1));
        builder.environment().put("GIT_CEILING_DIRECTORIES", home.toString());
        Process process =
                builder.directory(files.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, process.waitFor(), output);
        for (Change change : changes) {
            Path file = files.resolve(change.key());
            if (change.after() == null) {
                assertFalse(Files.exists(file), change.key());
            } else {
                assertArrayEquals(change.after().value(), Files.readAllBytes(file), change.key());
            }
        }
    }

    @Test
    void when_theOutputIsATerminal_then_noKeyOrValueControlsIt() throws IOException {
        assertEquals("""
                diff --git "a/k\\033" "b/k\\033"
                --- "a/k\\033"
                +++ "b/k\\033"
                @@ -1,1 +1,1 @@
                -grün\\r
                +\\x1b[2J\\xff\\u202e
                \\ No newline at end of file
                """, diff(true, change("k\u001b", "grün\r\n", "\u001b[2J\uDCFF\u202e")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\0", "\n"})
    void when_aValueIsBinary_orHasMillionsOfLines_then_itIsOnlyNamed(String character) throws IOException {
        assertEquals(
                "diff --git a/k b/k\nBinary files a/k and b/k differ\n",
                diff(false, change("k", "a", character.repeat(2_000_000))));
    }

    @Test
    void when_aLongValueHasFewEdits_then_eachIsAHunk_andManyBecomeOne() throws IOException {
        String before = lines(50_000, i -> "n" + i);
        String few = diff(false, change("k", before, lines(50_000, i -> (i % 500 == 9 ? "m" : "n") + i)));
        String many = diff(false, change("k", before, lines(50_000, i -> (i % 10 == 5 ? "m" : "n") + i)));

        assertEquals(100, few.lines().filter(line -> line.startsWith("@@")).count());
        assertEquals(
                List.of("@@ -3,49997 +3,49997 @@"),
                many.lines().filter(line -> line.startsWith("@@")).toList());
    }
}
