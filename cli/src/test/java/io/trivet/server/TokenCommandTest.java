package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Permission;
import io.trivet.client.admin.Token;
import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.LocaleCharset;
import io.trivet.server.cli.process.StandardOutput;
import io.trivet.server.cli.records.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code trivet token}. */
@Tag("gate")
class TokenCommandTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static TrivetClient root;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.ready(directory.resolve("node"), "auth.root_token=secret");
        root = TrivetClient.builder(node.uri("").toString()).token("secret").build();
        Files.writeString(directory.resolve("root"), "secret");
    }

    private static String[] as(String tokenFile, String... arguments) {
        Stream<String> options =
                Stream.of("--endpoint=" + node.uri(""), "--token-file=" + directory.resolve(tokenFile));
        return Stream.concat(Stream.of(arguments), options).toArray(String[]::new);
    }

    private static Run token(String line) {
        return Run.trivet(as("root", ("token " + line).split(" ", -1)));
    }

    private static List<Token> named(String name) {
        return root.tokens().stream().filter(token -> token.name().equals(name)).toList();
    }

    @Test
    void when_theOutputGoesToAFile_then_itIsATokenFile_forThatPrefixOnly() throws Exception {
        Run created = token("create shop --write shop/ --ttl 90d").expect(0, "write shop/; expires in 90d");
        Files.writeString(directory.resolve("shop"), created.out());

        assertEquals(1, created.out().lines().count());
        assertFalse(created.err().contains(created.out().strip()));
        Run.trivet(as("shop", "put", "shop/a", "1")).succeeds();
        Run.trivet(as("shop", "put", "shopping/a", "1")).fails(9);
        Run.trivet(as("shop", "token", "list")).fails(9, "admin", "--token-file");
        assertEquals(
                89,
                Objects.requireNonNull(named("shop").getFirst().ttl())
                        .minusMillis(1)
                        .toDays());

        token("revoke shop").succeeds("revoked the token shop");
        Run.trivet(as("shop", "get", "shop/a")).fails(9);
        token("revoke shop").fails(1, "token list");
    }

    @Test
    void when_permissionsAreCombined_then_theTokenHasEach() throws Exception {
        Run created = token("create all --read a/ --read b/* --read a/ --write c-* --read-key d --write-key e"
                + " --read-all --write-all --backup --operate --admin --json");

        Token token = named("all").getFirst();
        assertEquals(token.id(), JSON.readTree(created.out()).path("id").asText());
        assertEquals(
                List.of(
                        Permission.readPrefix("a/"),
                        Permission.readPrefix("b/"),
                        Permission.writePrefix("c-"),
                        Permission.readKey("d"),
                        Permission.writeKey("e"),
                        Permission.readPrefix(""),
                        Permission.writePrefix(""),
                        Permission.backup(),
                        Permission.operate(),
                        Permission.admin()),
                token.allow());
        token("list")
                .succeeds("read a/, read b/, write c-*, read key d, write key e, read (all keys), write (all keys),"
                        + " backup, operate, admin");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            create unsafe --write=              | the prefix is empty
            create unsafe --read=*              | the prefix is empty
            create unsafe --write --ttl 1d      | Expected parameter
            create unsafe --write shop          | write shop/, or 'shop*'
            create unsafe --write-key=          | --write-key is empty
            create unsafe                       | say what the token allows
            create unsafe --read a/ --ttl 90    | 90s
            create  --read a/                   | NAME is empty
            revoke  --timeout=9s                | NAME is empty
            """)
    void when_aCommandLineIsAmbiguous_then_itIsRefused(String line, String message) {
        token(line).fails(2, message);
        assertEquals(List.of(), named("unsafe"));
    }

    @Test
    void when_tokensShareAName_then_onlyAnIdRevokesOne() {
        String old = root.createToken("ci", Permission.backup()).id();
        token("create ci --backup").expect(0, "still valid under the same name: " + old);
        root.createToken(old, Permission.backup());

        token("revoke ci").fails(2, "2 tokens have this name", old);
        token("revoke " + old).succeeds("token ci");

        assertEquals(1, named("ci").size());
        assertEquals(1, named(old).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"No space left on device", "Broken pipe"})
    void when_theSecretCannotBeWritten_then_noTokenRemains(String reason) {
        OutputStream failing = new StandardOutput(new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                throw new IOException(reason);
            }
        });
        StringWriter err = new StringWriter();
        int code = Main.run(
                new Terminal(InputStream.nullInputStream(), failing, false, LocaleCharset.UTF_8),
                new PrintWriter(Writer.nullWriter()),
                new PrintWriter(err),
                as("root", "token", "create", reason, "--admin"));

        new Run(code, "", err.toString()).fails(6, reason, "the new token is revoked");
        assertEquals(1, err.toString().lines().count());
        assertEquals(List.of(), named(reason));
    }

    @Test
    void when_namesAndPrefixesHaveControlCharacters_then_theTableEscapesThem_andJsonKeepsThem() throws Exception {
        String prefix = Keys.of(new byte[] {0x1b, (byte) 0xFF, '/'});
        String id = root.createToken("a\u202eb", Duration.ofHours(1), Permission.readPrefix(prefix))
                .id();

        token("list").succeeds("a\\u202eb", "read \\x1b\\xff/");
        JsonNode json = JSON.readTree(token("list --json")
                .out()
                .lines()
                .filter(line -> line.contains(id))
                .findFirst()
                .orElseThrow());
        assertEquals("a\u202eb", json.path("name").asText());
        assertEquals("G/8v", json.at("/allow/0/prefix_base64").asText());
        assertTrue(json.path("remaining").asText().endsWith("ms"));
    }

    @Test
    void when_theResponseToACreationIsLost_then_theOutcomeIsUnknown() {
        try (PlayedNodes played = new PlayedNodes()) {
            String endpoint = played.start(
                    request -> new PlayedNodes.Answer(request.getRequestMethod().equalToString("GET") ? 200 : 0, "{}"));
            Run run = Run.trivet("token", "create", "a", "--backup", "--endpoint", endpoint);
            assertEquals("", run.fails(10, "its secret is lost").out());
        }
    }

    @Test
    void when_tokensAreOff_then_theMessageNamesTheSetting() throws Exception {
        try (TestNode open = TestNode.ready(directory.resolve("open"))) {
            Run.trivet("token", "create", "a", "--backup", "--endpoint=" + open.uri(""))
                    .fails(9, "Tokens are off", "auth.root_token_file");
        }
    }
}
