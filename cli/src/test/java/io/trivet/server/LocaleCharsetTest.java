package io.trivet.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.LocaleCharset;
import io.trivet.server.cli.records.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In a locale without UTF-8, what a command prints names the same key in the next, or is refused. Each test has keys of its own. */
class LocaleCharsetTest {
    private static final String LATIN = "ISO-8859-1";

    @TempDir
    private static Path folder;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static TrivetClient client;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.settled(folder.resolve("node"));
        client = TrivetClient.builder(node.uri("").toString()).build();
    }

    /** The output is decoded as the JVM would decode it in an argument. */
    private static Run run(String charset, boolean isInteractive, String... arguments) {
        LocaleCharset locale = new LocaleCharset(Charset.forName(charset));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(InputStream.nullInputStream(), out, isInteractive, locale);
        int code = Main.run(terminal, locale.writer(out), locale.writer(err), Run.at(node, arguments));
        return new Run(code, out.toString(locale.charset()), err.toString(locale.charset()));
    }

    private static Run run(String charset, String... arguments) {
        return run(charset, false, arguments);
    }

    /** The bytes of the last key in GBK are valid UTF-8 too. The keys after it have a surrogate pair. */
    @ParameterizedTest
    @CsvSource({"GBK, 门", "ISO-8859-1, käse", "GBK, 东京", "GBK, 系统/状态", "UTF-8, 😀", "GB18030, 𠮷"})
    void when_aKeyIsPrinted_then_itIsWhatWasTyped(String charset, String name) {
        String key = "typed/" + name;
        run(charset, "put", key, name).succeeds();
        assertEquals(name, client.get(key).orElseThrow().text());

        assertEquals(key + "\n", run(charset, "list", key, "--keys").out());
        assertEquals(key + "\0", run(charset, "list", key, "-0").out());
        assertEquals(key + "\t" + name + "\n", run(charset, "list", key).out());
        run(charset, "list", key, "--tree").succeeds("  " + name + "\n");
        run(charset, "watch", key, "--initial", "--limit", "1").succeeds("\t" + key + "\t");
        run(charset, "usage", key).succeeds(key);
        run(charset, true, "get", key).succeeds(name);
        run(charset, true, "get", key, "--json").succeeds(key);
        run(charset, "delete", key, "--json").succeeds("\"deleted\":1");
        run(charset, "get", key).fails(1, key);
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, käse", "ISO-8859-1, 东京", "GBK, 东京", "GBK, 😀"})
    void when_dataInUtf8BecomesAnArgument_then_itIsRefused(String charset, String name) {
        String key = "data/" + name;
        client.put(key, key);
        String misread = new String(key.getBytes(UTF_8), Charset.forName(charset));
        assertEquals(misread, run(charset, "get", key).out());
        run(charset, "export", key).succeeds("{\"key\":\"" + misread + "\",");

        run(charset, "delete", misread).fails(2, "KEY seems to be in UTF-8", "LC_ALL=C.UTF-8");
        run(charset, "put", "data/copy", misread).fails(2, "VALUE seems to be in UTF-8");
        run(charset, "list", misread).fails(2, "PREFIX seems to be in UTF-8");
        run(charset, "import", misread).fails(2, "no such file");
    }

    @Test
    void when_theCharsetLacksACharacter_then_itsEscapeIsNoKey() {
        client.put("lacks/a", "");
        client.put("lacks/é😀", "东");
        String escaped = "lacks/é\\ud83d\\ude00";
        assertEquals(
                "lacks/a\t\n" + escaped + "\t\\u4e1c\n",
                run(LATIN, "list", "lacks/").out());
        run(LATIN, "delete", escaped).fails(2, "LC_ALL=C.UTF-8");
        Run keys = run(LATIN, "list", "lacks/", "--keys").fails(2, escaped, "LC_ALL=C.UTF-8");
        assertEquals("lacks/a\n", keys.out());

        run(LATIN, "put", "escapes/json", "\"\\u4e1c\"").succeeds();
        run("UTF-8", "put", "escapes/\\ud83d", "").succeeds();
    }

    /** In Latin-1, its last byte is a letter. */
    @Test
    void when_aKeyIsNoText_then_itIsNotListedAsAnotherKey() {
        client.put(Keys.of(new byte[] {'b', '/', (byte) 0xE9}), "");
        assertEquals("", run(LATIN, "list", "b/", "--keys").fails(2, "b/\\xe9").out());
        run("UTF-8", "list", "b/", "--keys").succeeds("b/");
    }

    @Test
    void when_anotherCommandPrintsAKey_then_noCharacterBecomesAQuestionMark() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintWriter writer = new LocaleCharset(Charset.forName(LATIN)).writer(out);
        writer.println("é东");
        assertTrue(out.toString(Charset.forName(LATIN)).startsWith("é\\u4e1c"), out::toString);
    }
}
