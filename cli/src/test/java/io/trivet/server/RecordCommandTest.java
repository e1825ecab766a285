package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.StandardOutput;
import io.trivet.server.cli.records.Terminal;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for records, as people and scripts use them. Each test has keys of its own. */
class RecordCommandTest {
    @TempDir
    private static Path folder;

    private static TestNode node;

    private record Ended(int code, byte[] bytes, String err) {
        String out() {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(folder.resolve("node"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Ended run(InputStream in, boolean isInteractive, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(1, List.of("--endpoint", node.uri("").toString()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        int code = Main.run(
                new Terminal(in, out, isInteractive),
                new PrintWriter(err),
                new PrintWriter(err),
                all.toArray(String[]::new));
        return new Ended(code, out.toByteArray(), err.toString());
    }

    private static Ended run(String... arguments) {
        return run(InputStream.nullInputStream(), false, arguments);
    }

    private static String out(String... arguments) {
        Ended ended = run(arguments);
        assertEquals(0, ended.code, ended.err);
        assertEquals("", ended.err);
        return ended.out();
    }

    @Test
    void when_aValueIsPut_then_getWritesItsBytesAndNothingElse() throws Exception {
        assertEquals("", out("put", "plain/a", "Grüße"));
        assertEquals("Grüße", out("get", "plain/a"));

        byte[] bytes = {0, (byte) 0xFF, '\r', '\n', 27};
        assertEquals(0, run(new ByteArrayInputStream(bytes), false, "put", "plain/b", "-").code);
        assertArrayEquals(bytes, run("get", "plain/b").bytes);

        Path file = Files.write(folder.resolve("value"), bytes);
        assertEquals("", out("put", "plain/c", "@" + file));
        assertArrayEquals(bytes, run("get", "plain/c").bytes);

        assertEquals("", out("put", "plain/d", "--literal", "-"));
        assertEquals("-", out("get", "plain/d"));
        assertEquals("", out("put", "plain/e", "--", "-5"));
        assertEquals("-5", out("get", "plain/e"));
    }

    @Test
    void when_aPersonGetsAValue_then_itDoesNothingToTheTerminal() {
        out("put", "person/a", "two\nlines \u001b[2J");
        Ended shown = run(InputStream.nullInputStream(), true, "get", "person/a");
        assertEquals("two\nlines \\x1b[2J\n", shown.out());

        out("put", "person/b", "\u009b2J");
        String get = "{\"then\":[{\"op\":\"get\",\"key\":\"person/b\"}]}";
        for (String[] command : new String[][] {
            {"get", "person/b", "--json"},
            {"list", "person/b", "--json"},
            {"export", "person/b"},
            {"txn", "--json", get},
            {"watch", "person/b", "--initial", "--limit", "1", "--json"}
        }) {
            String json = run(InputStream.nullInputStream(), true, command).out();
            assertTrue(json.contains("\"value\":\"\\u009b2J\""), json);
            assertFalse(json.contains("\n\n"), "an empty line is no JSON: " + json);
        }
    }

    /** Without a buffer, the first write fails, as it does for long output. */
    private static Ended runUnwritable(String error, boolean isBuffered, String line) {
        OutputStream out = new StandardOutput(new OutputStream() {
            @Override
            public void write(int character) throws IOException {
                throw new IOException(error);
            }
        });
        InputStream in =
                new ByteArrayInputStream("{\"key\":\"pipe/b\",\"value\":\"1\"}\n".getBytes(StandardCharsets.UTF_8));
        Terminal terminal = new Terminal(in, isBuffered ? new BufferedOutputStream(out) : out, false);
        StringWriter err = new StringWriter();
        int code = Main.run(
                terminal,
                new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8),
                new PrintWriter(err),
                (line + " --endpoint " + node.uri("")).split(" ", -1));
        return new Ended(code, new byte[0], err.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | status
            0 | member list
            0 | get --help
            0 | get pipe/a
            0 | put pipe/a 2 --json
            0 | delete pipe/b --json
            0 | list pipe/
            0 | watch pipe/ --initial
            0 | usage pipe/
            0 | import - --partial
            0 | txn {}
            1 | txn {"compare":[{"key":"pipe/none","exists":true}]}
            6 | export pipe/
            """)
    void when_theReaderHasLeft_then_onlyAnExportFails_butAFullDiskFailsAll(int code, String line) {
        run("put", "pipe/a", "1");
        for (boolean isBuffered : new boolean[] {false, true}) {
            Ended closed = runUnwritable("Broken pipe", isBuffered, line);
            assertEquals(code, closed.code, closed.err);
            assertEquals(code != 6, closed.err.isEmpty(), closed.err);
            Ended full = runUnwritable("No space left on device", isBuffered, line);
            assertEquals(6, full.code);
            assertTrue(full.err.contains("No space left"), full.err);
        }
    }

    @Test
    void when_thereIsNoSuchKey_then_theCodeTellsItFromAFailure() {
        Ended missing = run("get", "no/key");
        assertEquals(1, missing.code);
        assertEquals("trivet: there is no key no/key", missing.err.strip());
        assertEquals(0, missing.bytes.length);
        assertEquals("", run("get", "no/key", "--quiet").err);

        assertEquals(2, run("get").code);
        assertEquals(2, run("list", "--limit", "-1").code);
        assertEquals(2, run("watch", "--limit", "0").code);
        StringWriter err = new StringWriter();
        assertEquals(2, Main.run(new PrintWriter(err), new PrintWriter(err), "get", "a", "--config", "missing.yaml"));
        err.getBuffer().setLength(0);
        int code = Main.run(new PrintWriter(err), new PrintWriter(err), "get", "a", "--endpoint", "127.0.0.1:1");
        assertEquals(9, code, err::toString);
        assertTrue(err.toString().startsWith("trivet: no node answers at http://127.0.0.1:1"), err::toString);
    }

    @Test
    void when_aConditionDoesNotHold_then_nothingIsWrittenAndTheCodeSaysSo() {
        assertEquals("", out("put", "cond/a", "1", "--if-absent"));
        Ended refused = run("put", "cond/a", "2", "--if-absent");
        assertEquals(1, refused.code);
        assertTrue(refused.err.startsWith("trivet: nothing is written"), refused.err);
        assertEquals(1, run("put", "cond/b", "2", "--if-present").code);

        String revision = out("put", "cond/a", "3", "--if-present", "--json").replaceAll("[^0-9]", "");
        assertEquals("", out("put", "cond/a", "4", "--if-revision", revision));
        assertEquals(1, run("put", "cond/a", "5", "--if-revision", revision).code);
        assertEquals(1, run("delete", "cond/a", "--if-revision", revision).code);
        assertEquals("4", out("get", "cond/a"));
        assertEquals("3", out("get", "cond/a", "--revision", revision));
        assertEquals(2, run("put", "cond/a", "5", "--if-absent", "--if-present").code);
    }

    @Test
    void when_keysAreDeleted_then_itIsToldHowMany() {
        out("put", "gone/a", "1");
        out("put", "gone/b", "1");
        out("put", "gone/c", "1");
        assertEquals("{\"deleted\":1}\n", out("delete", "gone/a", "--json"));
        assertEquals("{\"deleted\":0}\n", out("delete", "gone/a", "--json"));
        assertEquals("{\"deleted\":2}\n", out("delete", "gone/", "--prefix", "--json"));
        assertEquals(2, run("delete", "", "--prefix").code);
        assertEquals("", out("list", "gone/"));
    }

    @Test
    void when_keysAreListed_then_theFormIsTheOneAskedFor() {
        out("put", "list/a/1", "one");
        out("put", "list/a/2\n", "two\tlines\n");
        out("put", "list/b", "x".repeat(200), "--ttl", "1h");
        assertEquals("list/a/1\tone\nlist/a/2\\n\ttwo\\tlines\\n\n", out("list", "list/a/"));
        assertEquals("list/a/1\nlist/a/2\n\nlist/b\n", out("list", "list/", "--keys"));
        assertEquals("list/b\0list/a/2\n\0", out("list", "list/", "-0", "--reverse", "--limit", "2"));
        assertEquals(
                "list/\n  a/\n    1  one\n    2\\n  two\\tlines\\n\n  b  " + "x".repeat(200) + "\n",
                out("list", "list/", "--tree"));
        String json = out("list", "list/", "--json");
        assertEquals(3, json.lines().count());
        assertTrue(json.startsWith("{\"key\":\"list/a/1\",\"value\":\"one\",\"content_type\":\"text/plain"), json);
        assertTrue(json.contains("\"ttl\":\""), json);

        Ended shown = run(InputStream.nullInputStream(), true, "list", "list/b");
        assertEquals("list/b\t" + "x".repeat(100) + "…\n", shown.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"käse/東京", "a b+c%2F?&#", "dots/../x", "//", "ß\u0301"})
    void when_aKeyIsUnusual_then_everyCommandMeansTheSameOne(String name) {
        String key = "odd/" + name;
        out("put", key, "v");
        assertEquals("v", out("get", key));
        assertEquals(key + "\n", out("list", key, "--keys"));
        assertEquals("{\"deleted\":1}\n", out("delete", key, "--json"));
    }

    @Test
    void when_theFileIsTooLargeForAnyValue_then_itIsRefusedAtOnce() throws Exception {
        Path file = folder.resolve("large");
        try (RandomAccessFile large = new RandomAccessFile(file.toFile(), "rw")) {
            large.setLength(10L << 30);
        }
        Ended refused = run("put", "large", "@" + file);
        assertEquals(2, refused.code);
        assertTrue(refused.err.contains("more than 16 MiB"), refused.err);
    }

    @Test
    void when_theCommandLineIsWrong_then_whatIsWrongStandsAtTheEnd() {
        Ended missing = run("put", "mistake/a", "@nofile");
        assertEquals(2, missing.code);
        assertEquals(
                "cannot read nofile: there is no such file or folder\nSee trivet put --help\n",
                missing.err.replace("\r", ""));
        assertTrue(run("put", "mistake/a", "b", "--if-absnt").err.contains("--if-absent"));
    }

    @Test
    void when_aShellAsksForCompletion_then_itLearnsTheCommands() {
        StringWriter script = new StringWriter();
        PrintWriter out = new PrintWriter(script);
        assertEquals(0, Main.run(out, out, "completion"));
        String text = script.toString();
        assertTrue(text.contains("--if-absent") && text.contains("complete -F"), text);
        assertFalse(text.contains("+o default"), "files are not completed");
    }
}
