package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.LocaleCharset;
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
import org.junit.jupiter.api.AutoClose;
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

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(folder.resolve("node"));
    }

    private static Run run(InputStream in, boolean isInteractive, String... arguments) {
        return trivet(in, new ByteArrayOutputStream(), isInteractive, Run.at(node, arguments));
    }

    private static byte[] valueOf(String key) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        trivet(InputStream.nullInputStream(), out, false, Run.at(node, "get", key))
                .succeeds();
        return out.toByteArray();
    }

    private static Run run(String... arguments) {
        return run(InputStream.nullInputStream(), false, arguments);
    }

    private static String out(String... arguments) {
        Run ended = run(arguments).succeeds();
        assertEquals("", ended.err());
        return ended.out();
    }

    @Test
    void when_aValueIsPut_then_getWritesItsBytesAndNothingElse() throws Exception {
        assertEquals("", out("put", "plain/a", "Grüße"));
        assertEquals("Grüße", out("get", "plain/a"));

        byte[] bytes = {0, (byte) 0xFF, '\r', '\n', 27};
        run(new ByteArrayInputStream(bytes), false, "put", "plain/b", "-").succeeds();
        assertArrayEquals(bytes, valueOf("plain/b"));

        Path file = Files.write(folder.resolve("value"), bytes);
        assertEquals("", out("put", "plain/c", "@" + file));
        assertArrayEquals(bytes, valueOf("plain/c"));

        assertEquals("", out("put", "plain/d", "--literal", "-"));
        assertEquals("-", out("get", "plain/d"));
        assertEquals("", out("put", "plain/e", "--", "-5"));
        assertEquals("-5", out("get", "plain/e"));
    }

    @Test
    void when_aPersonGetsAValue_then_itDoesNothingToTheTerminal() {
        out("put", "person/a", "two\nlines \u001b[2J");
        Run shown = run(InputStream.nullInputStream(), true, "get", "person/a");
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
    private static Run runUnwritable(String error, boolean isBuffered, String line) {
        OutputStream out = new StandardOutput(new OutputStream() {
            @Override
            public void write(int character) throws IOException {
                throw new IOException(error);
            }
        });
        InputStream in =
                new ByteArrayInputStream("{\"key\":\"pipe/b\",\"value\":\"1\"}\n".getBytes(StandardCharsets.UTF_8));
        Terminal terminal =
                new Terminal(in, isBuffered ? new BufferedOutputStream(out) : out, false, LocaleCharset.UTF_8);
        StringWriter err = new StringWriter();
        int code = Main.run(
                terminal,
                new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8),
                new PrintWriter(err),
                (line + " --endpoint " + node.uri("")).split(" ", -1));
        return new Run(code, "", err.toString());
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
            Run closed = runUnwritable("Broken pipe", isBuffered, line);
            assertEquals(code, closed.code(), closed.err());
            assertEquals(code != 6, closed.err().isEmpty(), closed.err());
            runUnwritable("No space left on device", isBuffered, line).fails(6, "No space left");
        }
    }

    @Test
    void when_thereIsNoSuchKey_then_theCodeTellsItFromAFailure() {
        Run missing = run("get", "no/key").fails(1);
        assertEquals("trivet: there is no key no/key", missing.err().strip());
        assertEquals("", missing.out());
        assertEquals("", run("get", "no/key", "--quiet").err());

        run("get").fails(2);
        run("list", "--limit", "-1").fails(2);
        run("watch", "--limit", "0").fails(2);
        trivet("get", "a", "--config", "missing.yaml").fails(2);
        String err = trivet("get", "a", "--endpoint", "127.0.0.1:1").fails(9).err();
        assertTrue(err.startsWith("trivet: no node responds at http://127.0.0.1:1"), err);
    }

    @Test
    void when_aConditionDoesNotHold_then_nothingIsWrittenAndTheCodeSaysSo() {
        assertEquals("", out("put", "cond/a", "1", "--if-absent"));
        Run refused = run("put", "cond/a", "2", "--if-absent").fails(1);
        assertTrue(refused.err().startsWith("trivet: nothing is written"), refused.err());
        run("put", "cond/b", "2", "--if-present").fails(1);

        String revision = out("put", "cond/a", "3", "--if-present", "--json").replaceAll("[^0-9]", "");
        assertEquals("", out("put", "cond/a", "4", "--if-revision", revision));
        run("put", "cond/a", "5", "--if-revision", revision).fails(1);
        run("delete", "cond/a", "--if-revision", revision).fails(1);
        assertEquals("4", out("get", "cond/a"));
        assertEquals("3", out("get", "cond/a", "--revision", revision));
        run("put", "cond/a", "5", "--if-absent", "--if-present").fails(2);
    }

    @Test
    void when_keysAreDeleted_then_itIsToldHowMany() {
        out("put", "gone/a", "1");
        out("put", "gone/b", "1");
        out("put", "gone/c", "1");
        assertEquals("{\"deleted\":1}\n", out("delete", "gone/a", "--json"));
        assertEquals("{\"deleted\":0}\n", out("delete", "gone/a", "--json"));
        assertEquals("{\"deleted\":2}\n", out("delete", "gone/", "--prefix", "--json"));
        run("delete", "", "--prefix").fails(2);
        assertEquals("", out("list", "gone/"));
    }

    @Test
    void when_aPrefixWouldCoverItsNeighbours_then_onlyAStarDeletesThem() {
        out("put", "shop/a", "1");
        out("put", "shopping/a", "1");
        run("delete", "shop", "--prefix").fails(2, "write shop/, or 'shop*'");
        run("delete", "shop", "--prefix", "--limit", "5").fails(2, "write shop/, or 'shop*'");
        run("delete", "*", "--prefix").fails(2, "the prefix is empty");
        assertEquals(out("list", "shop"), out("list", "shop*"));
        assertTrue(out("export", "shop*").contains("shopping/a"), "a script saves what it will delete");
        assertEquals("{\"deleted\":2}\n", out("delete", "shop*", "--prefix", "--json"));
    }

    @Test
    void when_aPrefixIsTooLargeForOneCall_then_theAdvisedLimitDeletesItInParts() {
        for (int i = 10; i < 75; i++) {
            out("put", "large/" + i, "x".repeat(1 << 20));
        }
        run("delete", "large/", "--prefix").fails(9, "nothing is deleted", "--limit 5000");
        run("delete", "large/", "--prefix", "--limit", "5000").fails(9, "a lower --limit");
        run("delete", "large/", "--prefix", "--limit", "0").fails(2, "from 1 to");
        run("delete", "large/10", "--limit", "1").fails(2, "add --prefix");

        assertEquals("{\"deleted\":63}\n", out("delete", "large/", "--prefix", "--limit", "63", "--json"));
        assertEquals("large/73\nlarge/74\n", out("list", "large/", "--keys"));
        assertEquals("{\"deleted\":2}\n", out("delete", "large/", "--prefix", "--limit", "63", "--json"));
    }

    @Test
    void when_keysAreListed_then_theFormIsTheOneAskedFor() {
        out("put", "list/a/1", "one");
        out("put", "list/a/2\n", "two\tlines\n");
        out("put", "list/b", "x".repeat(200), "--ttl", "1h");
        assertEquals("list/a/1\tone\nlist/a/2\\n\ttwo\\tlines\\n\n", out("list", "list/a/"));
        Run lines = run("list", "list/", "--keys").fails(2, "list/a/2\\n has a newline; use -0");
        assertEquals("list/a/1\n", lines.out());
        assertEquals("list/b\0list/a/2\n\0", out("list", "list/", "-0", "--reverse", "--limit", "2"));
        assertEquals(
                "list/\n  a/\n    1  one\n    2\\n  two\\tlines\\n\n  b  " + "x".repeat(200) + "\n",
                out("list", "list/", "--tree"));
        String json = out("list", "list/", "--json");
        assertEquals(3, json.lines().count());
        assertTrue(json.startsWith("{\"key\":\"list/a/1\",\"value\":\"one\",\"content_type\":\"text/plain"), json);
        assertTrue(json.contains("\"ttl\":\""), json);

        Run shown = run(InputStream.nullInputStream(), true, "list", "list/b");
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
        run("put", "large", "@" + file).fails(2, "more than 16 MiB");
    }

    @Test
    void when_theCommandLineIsWrong_then_whatIsWrongStandsAtTheEnd() {
        Run missing = run("put", "mistake/a", "@nofile").fails(2);
        assertEquals(
                "cannot read nofile: there is no such file or directory\nSee trivet put --help\n",
                missing.err().replace("\r", ""));
        assertTrue(run("put", "mistake/a", "b", "--if-absnt").err().contains("--if-absent"));
    }

    @Test
    void when_aShellAsksForCompletion_then_itLearnsTheCommands() {
        String text =
                trivet("completion").succeeds("--if-absent", "complete -F").out();
        assertFalse(text.contains("+o default"), "files are not completed");
    }
}
