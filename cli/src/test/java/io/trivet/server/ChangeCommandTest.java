package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.trivet.client.KeyValue;
import io.trivet.client.Lease;
import io.trivet.client.Lock;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import io.trivet.client.admin.Permission;
import io.trivet.server.cli.Main;
import io.trivet.server.cli.process.LocaleCharset;
import io.trivet.server.cli.process.StandardOutput;
import io.trivet.server.cli.records.Terminal;
import io.trivet.testing.Poll;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code trivet apply}, {@code diff}, {@code rollback} and {@code history}. Each test has a prefix of its own. */
@Tag("gate")
class ChangeCommandTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static TrivetClient client;

    private Path directory;

    /** Without its final slash. */
    private String prefix;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        node = TestNode.settled(home, "limits.max_key=128B", "limits.max_value=64KiB", "limits.max_transaction=256KiB");
        client = TrivetClient.builder(node.uri("").toString()).build();
    }

    @BeforeEach
    void choosePrefix(@TempDir Path own) {
        directory = own;
        prefix = own.getFileName().toString();
    }

    private static Run run(String... arguments) {
        return trivet(Run.at(node, arguments));
    }

    private Run apply(String... options) {
        return run(Stream.concat(Stream.of("apply", directory.toString(), prefix), Stream.of(options))
                .toArray(String[]::new));
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    private String key(String name) {
        return prefix + "/" + name;
    }

    private KeyValue get(String name) {
        return client.get(key(name)).orElseThrow();
    }

    private List<String> records() {
        return client.stream(Range.prefix(key("")))
                .map(record -> record.key().substring(key("").length()) + "=" + record.text())
                .toList();
    }

    private String revision() {
        return String.valueOf(client.list(Range.prefix(key(""))).revision());
    }

    @Test
    void when_aDirectoryIsApplied_then_itIsOneRevision_andASecondApplyWritesNothing() throws IOException {
        byte[] bytes = {0, (byte) 0xFF, '\r', '\n'};
        Files.write(directory.resolve("binary"), bytes);
        write("text", "a\r\n");
        client.put(key("json"), "{}", options -> options.contentType("application/json"));
        write("json", "[]");
        long same = client.put(key("same"), "s".getBytes(UTF_8));
        write("same", "s");
        client.put(key("extra"), "e");

        String diff = apply("--dry-run")
                .expect(0, "dry run: 2 added, 1 changed, 0 deleted", "-{}", "+[]")
                .out();
        assertEquals(List.of("extra=e", "json={}", "same=s"), records());
        assertEquals(diff, apply().expect(0, "2 added, 1 changed, 0 deleted").out());

        assertArrayEquals(bytes, get("binary").value());
        assertEquals("a\r\n", get("text").text());
        assertEquals(
                List.of("application/octet-stream", "text/plain; charset=utf-8", "application/json"),
                Stream.of("binary", "text", "json")
                        .map(name -> get(name).contentType())
                        .toList());
        assertEquals(get("binary").modRevision(), get("json").modRevision());
        assertEquals(same, get("same").modRevision());
        assertEquals("e", get("extra").text());
        String revision = revision();
        assertEquals(new Run(0, "", "trivet: nothing to change\n"), apply());
        assertEquals(revision, revision());
    }

    @Test
    void when_itPrunes_then_neighboursAndWhatExpiresStay() throws IOException {
        List.of(prefix, prefix + "ping/a", key("old")).forEach(key -> client.put(key, "1"));
        client.put(key("ttl"), "1", options -> options.ttl(HOUR));
        write("new", "2");
        try (Lease lease = client.lease(HOUR);
                Lock lock = client.lock(key("lock"), options -> options.value("1"))) {
            client.put(key("leased"), "1", options -> options.lease(lease));

            apply("--prune").expect(0, "1 added, 0 changed, 1 deleted");
            assertEquals(List.of("leased=1", "lock=1", "new=2", "ttl=1"), records());
            assertEquals(6, client.count(Range.prefix(prefix)));

            write("new", "3");
            for (String name : List.of("ttl", "lock", "leased")) {
                write(name, "1");
                apply().fails(1, key(name) + " is a lock, or has a lease or a TTL");
            }
            assertEquals("2", get("new").text());
            assertEquals(lock.token(), get("lock").modRevision());
        }
    }

    @Test
    void when_anArgumentLooksLikeAnAccident_then_nothingIsDeleted() throws IOException {
        client.put(key("a"), "1");
        Files.createDirectories(directory.resolve(".git"));
        write(".git/HEAD", "main");
        apply("--prune").fails(2, "has no files");
        write("b", "2");
        for (String unset : List.of("", "/")) {
            run("apply", directory.toString(), unset, "--prune").fails(2, "is a shell variable unset?");
            run("rollback", unset, "--revision", "1").fails(2, "is a shell variable unset?");
        }
        run("rollback", prefix).fails(2, "--at", "--revision");
        run("rollback", prefix, "--at", "2999-01-01 00:00 UTC").fails(2, "in the future");
        run("rollback", prefix, "--revision", "999999").fails(9, "does not exist yet");
        run("rollback", key("a"), "--revision", "1").fails(1, "no key begins with " + key("a/"));
        assertEquals(List.of("a=1"), records());
    }

    @Test
    void when_aThousandFilesChange_then_theyFit_andOneMoreNamesTheSetting() throws IOException {
        String empty = String.valueOf(client.put(prefix, ""));
        for (int i = 0; i <= 1000; i++) {
            write("f" + i, "1");
        }
        apply().fails(9, "1001 keys change", "limits.max_operations");
        Files.delete(directory.resolve("f0"));
        apply().expect(0, "1000 added");
        write("f0", "1");
        apply().expect(0, "1 added");
        write("f999", "2");
        apply().expect(0, "0 added, 1 changed"); // on the second page

        assertEquals(
                1002,
                run("history", prefix, "--prefix").succeeds().out().lines().count());
        assertEquals(
                1001,
                run("history", prefix, "--prefix", "--limit=1001")
                        .succeeds()
                        .out()
                        .lines()
                        .count());
        run("rollback", prefix, "--revision", empty).fails(9, "limits.max_operations");
    }

    @Test
    void when_aNodeFindsItTooLarge_then_theMessageNamesTheSetting() throws IOException {
        write("a", "x".repeat(70_000));
        apply().fails(9, key("a") + " has 70000 bytes", "limits.max_value");
        for (String name : List.of("a", "b", "c", "d", "e")) {
            write(name, "x".repeat(60_000));
        }
        apply().fails(9, "limits.max_transaction");
        write("a", "");
        write("b", "");
        write("k".repeat(128), "");
        apply().fails(9, "kkk has", "limits.max_key");
        assertEquals(List.of(), records());
    }

    /**
     * Runs a command through a relay.
     *
     * @param beforeTransaction returns whether the client gets the transaction's response
     */
    private static Run relayed(BooleanSupplier beforeTransaction, String... arguments) throws IOException {
        HttpServer relay = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        relay.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                boolean responds = body.isEmpty() || beforeTransaction.getAsBoolean();
                String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
                String path = exchange.getRequestURI().toString();
                String response = body.isEmpty()
                        ? node.send("GET", path, null).body()
                        : client.transact(body.getBytes(UTF_8), options -> options.idempotencyKey(key));
                if (responds) {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(response.getBytes(UTF_8));
                }
            }
        });
        relay.start();
        try {
            String endpoint =
                    "--endpoint=http://127.0.0.1:" + relay.getAddress().getPort();
            return trivet(
                    Stream.concat(Stream.of(arguments), Stream.of(endpoint)).toArray(String[]::new));
        } finally {
            relay.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"written", "created", "deleted"})
    void when_anyKeyChangesMeanwhile_then_nothingIsWritten(String how) throws IOException {
        String past = String.valueOf(client.put(key("other"), "1"));
        client.put(key("a"), "1");
        write("a", "2");
        BooleanSupplier change = () -> how.equals("deleted")
                ? client.delete(key("other"))
                : client.put(key(how.equals("written") ? "other" : "new"), "1") > 0;

        Run applied = relayed(change, "apply", directory.toString(), prefix);
        client.put(key("other"), "1");
        client.delete(key("new"));
        Run rolledBack = relayed(change, "rollback", prefix, "--revision", past);

        assertEquals(
                "",
                applied.fails(1, "nothing is written", "run the command again").out());
        assertEquals(
                "",
                rolledBack
                        .fails(1, "nothing is written", "run the command again")
                        .out());
        assertEquals("1", get("a").text());
    }

    @Test
    void when_responsesAreLost_then_theOutcomeIsUnknown_unlessARetryLearnsIt() throws IOException {
        write("a", "1");
        Run unknown = relayed(() -> false, "apply", directory.toString(), prefix, "--timeout=2s");
        assertEquals("", unknown.fails(10, "the outcome is unknown").out());
        assertFalse(unknown.err().contains("nothing is written"));

        write("a", "2");
        relayed(() -> records().contains("a=2"), "apply", directory.toString(), prefix)
                .expect(0, "revision ", "+2");
    }

    @Test
    void when_theReaderHasClosedThePipe_then_theChangeIsStillMade() throws IOException {
        write("a", "1");
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (StandardOutput out = new StandardOutput(Channels.newOutputStream(pipe.sink()));
                Pipe.SinkChannel _ = pipe.sink()) {
            StringWriter err = new StringWriter();
            int code = Main.run(
                    new Terminal(InputStream.nullInputStream(), out, false, LocaleCharset.UTF_8),
                    new PrintWriter(new StringWriter()),
                    new PrintWriter(err),
                    Run.at(node, "apply", directory.toString(), prefix));
            new Run(code, "", err.toString()).expect(0, "1 added");
        }
        assertEquals(List.of("a=1"), records());
    }

    @Test
    void when_itRollsBack_then_valuesTypesAndKeysAreAsTheyWere_atANewRevision() {
        client.put(key("changed"), "1\n");
        client.put(key("deleted"), "{}\n", options -> options.contentType("application/json"));
        client.put(key("type"), "1", options -> options.contentType("text/csv"));
        long same = client.put(key("same"), "1");
        List<String> before = records();
        Instant time = get("same").modified();
        Poll.until(() -> Instant.now().isAfter(time.plusMillis(10)));
        client.put(key("changed"), "2\n");
        client.delete(key("deleted"));
        client.put(key("type"), "1");
        client.put(key("added"), "3\n");
        long last = client.put(prefix + "ping/a", "1");

        assertEquals(
                """
                diff --git a/P/added b/P/added
                new file mode 100644
                --- /dev/null
                +++ b/P/added
                @@ -0,0 +1,1 @@
                +3
                diff --git a/P/changed b/P/changed
                --- a/P/changed
                +++ b/P/changed
                @@ -1,1 +1,1 @@
                -1
                +2
                diff --git a/P/deleted b/P/deleted
                deleted file mode 100644
                --- a/P/deleted
                +++ /dev/null
                @@ -1,1 +0,0 @@
                -{}
                Content type of P/type: text/csv -> text/plain; charset=utf-8
                """, run("diff", prefix, "--revision=" + same).succeeds().out().replace(prefix, "P"));
        run("rollback", prefix, "--at=" + time.plusMillis(5), "--dry-run").expect(0, "--revision " + same, "-2\n+1\n");
        run("rollback", prefix, "--revision=" + same)
                .expect(0, "revision " + (last + 1) + ": 1 added, 2 changed, 1 deleted");

        assertEquals(before, records());
        assertEquals("application/json", get("deleted").contentType());
        assertEquals("text/csv", get("type").contentType());
        assertEquals(same, get("same").modRevision());
        assertEquals(1, client.count(Range.prefix(prefix + "ping/")));
        assertEquals(new Run(0, "", ""), run("diff", prefix, "--revision=" + same));
    }

    @Test
    void when_recordsExpire_thenOrNow_then_aRollbackLeavesThemAlone() {
        client.put(key("config"), "1");
        client.put(key("now-ttl"), "1");
        List.of("gone", "was-ttl").forEach(name -> client.put(key(name), "1", options -> options.ttl(HOUR)));
        String past;
        try (Lease lease = client.lease(HOUR);
                Lock _ = client.lock(key("old-lock"))) {
            client.put(key("old-leased"), "1", options -> options.lease(lease));
            past = revision();
        }
        client.delete(key("gone"));
        client.put(key("config"), "2");
        client.put(key("was-ttl"), "2");
        client.put(key("now-ttl"), "2", options -> options.ttl(HOUR));
        try (Lock _ = client.lock(key("lock"), options -> options.value("2"))) {
            run("diff", prefix, "--revision", past).expect(0, "now-ttl is permanent in", "was-ttl is", "of which 4");
            for (String name : List.of("now-ttl", "was-ttl")) {
                run("rollback", prefix, "--revision", past).fails(1, "nothing is written", name + " is permanent in");
                client.delete(key(name));
            }
            run("rollback", prefix, "--revision", past).expect(0, "1 added, 1 changed, 0 deleted", "of which 5");

            assertEquals(List.of("config=1", "lock=2", "now-ttl=1"), records());
        }
    }

    @Test
    void when_thePrefixHadNoKeysThen_then_aRollbackNeedsTheRevision() {
        String past = revision();
        client.put(key("a"), "1");

        run("rollback", prefix, "--at=24h ago").fails(1, "give that revision");
        run("rollback", key("a"), "--revision", past).fails(1, "not a key");
        assertEquals(List.of("a=1"), records());
        run("rollback", prefix, "--revision", past).succeeds();
        assertEquals(List.of(), records());
    }

    @Test
    void when_historyIsListed_then_itIsNewestFirst() throws IOException {
        long first = client.put(key("a"), "1\n");
        client.delete(key("a"));
        client.put(key("ab"), "2");
        client.put(prefix + "ping/a", "3");

        Run history = run("history", key("a")).succeeds();
        assertEquals(
                "T\t" + (first + 1) + "\t-\tdelete\t" + key("a") + "\nT\t" + first + "\t-\tput\t" + key("a")
                        + "\t1\\n\n",
                history.all().replaceAll("(?m)^20[0-9T:.-]+Z", "T"));
        assertEquals(
                3, run("history", prefix, "--prefix").succeeds().out().lines().count());
        assertEquals(
                1,
                run("history", key("a"), "--revision=" + first)
                        .succeeds()
                        .out()
                        .lines()
                        .count());
        ObjectMapper json = new ObjectMapper();
        JsonNode items = json.readTree(
                        node.send("GET", "/v1/history?key=" + key("a"), null).body())
                .path("items");
        String lines = run("history", key("a"), "--json").succeeds().out().strip();
        assertEquals(items, json.readTree("[" + lines.replace('\n', ',') + "]"));
        run("history", prefix).fails(1, "add --prefix");
    }

    @Test
    void when_aNodeHasSmallPages_then_theCommandsReadThemAll(@TempDir Path home) throws Exception {
        try (TestNode small = TestNode.settled(home, "limits.max_page=2")) {
            for (String name : List.of("a", "b", "c")) {
                write(name, name);
            }
            trivet(Run.at(small, "apply", directory.toString(), "shop")).succeeds("+c");

            for (String command : List.of("list shop/", "history shop/ --prefix")) {
                assertEquals(
                        3,
                        trivet(Run.at(small, command.split(" ")))
                                .succeeds()
                                .out()
                                .lines()
                                .count());
            }
            assertEquals(
                    2,
                    new ObjectMapper()
                            .readTree(
                                    small.send("GET", "/v1/kv?limit=1000", null).body())
                            .get("items")
                            .size());
        }
    }

    @Test
    void when_thePastIsCompacted_then_theCommandsSayWhereHistoryBegins(@TempDir Path home) throws Exception {
        try (TestNode small =
                TestNode.settled(home, "retention.revisions=2", "retention.min_age=0ms", "retention.interval=10ms")) {
            IntStream.range(0, 9).forEach(i -> small.send("PUT", "/v1/kv/shop/a", "v" + i));
            Poll.until(() -> small.status("GET", "/v1/kv?revision=2", null) == 410);

            trivet(Run.at(small, "rollback", "shop", "--revision=2"))
                    .fails(9, "the oldest that can be read is ", "retention.min_age");
            trivet(Run.at(small, "diff", "shop", "--at=1h ago")).fails(9, "begins", "retention.min_age");
            trivet(Run.at(small, "history", "shop/a")).succeeds("v8").fails(0, "history is compacted up to revision ");
        }
    }

    @Test
    void when_aTeamHasATokenAndAQuota_then_historyNamesIt_andRefusalsWriteNothing(@TempDir Path home) throws Exception {
        try (TestNode guarded = TestNode.settled(home.resolve("node"), "auth.root_token=secret");
                TrivetClient root = TrivetClient.builder(guarded.uri("").toString())
                        .token("secret")
                        .build()) {
            String writer = tokenOption(home, root, "ci", Permission.writePrefix("shop/"));
            String reader = tokenOption(home, root, "review", Permission.readPrefix("shop/"));
            String partial = tokenOption(home, root, "db", Permission.writeKey("shop/a"));
            root.setQuota("shop/", null, 1L);
            String files = directory.toString();
            write("a", "1");

            trivet(Run.at(guarded, "apply", files, "shop", reader, "--dry-run")).succeeds("+1");
            trivet(Run.at(guarded, "apply", files, "shop", reader)).fails(9, "shop/");
            trivet(Run.at(guarded, "apply", files, "shop", partial)).fails(9, "shop/");
            trivet(Run.at(guarded, "apply", files, "shop", writer)).succeeds("+1");
            write("b", "2");
            assertEquals(
                    "",
                    trivet(Run.at(guarded, "apply", files, "shop", writer))
                            .fails(9, "quota", "shop/")
                            .out());
            trivet(Run.at(guarded, "history", "shop/a", reader)).succeeds("\tci\tput\t");
            trivet(Run.at(guarded, "history", "ml", "--prefix", reader)).fails(9, "ml/");
            assertEquals(1, root.count(Range.prefix("shop/")));
        }
    }

    private static String tokenOption(Path home, TrivetClient root, String name, Permission allow) throws IOException {
        return "--token-file="
                + Files.writeString(
                        home.resolve(name), root.createToken(name, allow).secret());
    }
}
