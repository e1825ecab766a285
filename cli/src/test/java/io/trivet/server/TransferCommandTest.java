package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.client.KeyValue;
import io.trivet.client.Lease;
import io.trivet.client.Range;
import io.trivet.client.TrivetClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports and imports, as people and scripts use them. Each test has keys of its own. */
class TransferCommandTest {
    /** As {@code consul kv export} writes it. */
    private static final String CONSUL = """
            [
            	{
            		"key": "consul/",
            		"flags": 0,
            		"value": ""
            	},
            	{
            		"key": "consul/name",
            		"flags": 42,
            		"value": "R3LDvMOfZQ=="
            	}
            ]
            """;

    /** Written by etcdctl 3.4.23: four records, and one that has a lease. */
    private static final String ETCD = """
            {"header":{"cluster_id":2755613793311995676,"member_id":9829954754940738069,"revision":6,"raft_term":2},\
            "kvs":[\
            {"key":"Ynl0ZXMvYQ==","create_revision":5,"mod_revision":5,"version":1,"value":"AP8NCg=="},\
            {"key":"Y29uZmlnL2Ri","create_revision":2,"mod_revision":2,"version":1,"value":"cHJpbWFyeT1kYjE="},\
            {"key":"Y29uZmlnL25hbWU=","create_revision":3,"mod_revision":3,"version":1,"value":"R3LDvMOfZSDmnbHkuqw="},\
            {"key":"ZW1wdHk=","create_revision":4,"mod_revision":4,"version":1},\
            {"key":"c2VydmljZXMvd2ViL2E=","create_revision":6,"mod_revision":6,"version":1,"value":"MTAuMC4wLjc6ODA=",\
            "lease":1879587163869880842}],"count":5}
            """;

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

    private static Run run(byte[] in, String... arguments) {
        return trivet(new ByteArrayInputStream(in), new ByteArrayOutputStream(), false, Run.at(node, arguments));
    }

    private static Run run(String... arguments) {
        return run(new byte[0], arguments);
    }

    /** Imports a file that is fine; returns what is printed. */
    private static String imported(String file, String... options) {
        List<String> arguments = new ArrayList<>(List.of("import", "-"));
        arguments.addAll(List.of(options));
        Run ended = run(file.getBytes(StandardCharsets.UTF_8), arguments.toArray(String[]::new));
        ended.succeeds();
        return ended.out().strip();
    }

    private static Path file(String text) throws Exception {
        return Files.writeString(Files.createTempFile(folder, "import", ""), text);
    }

    private static String export(String prefix) {
        Run ended = run("export", prefix).succeeds();
        return ended.out();
    }

    private static KeyValue get(String key) {
        return client.get(key).orElseThrow();
    }

    @Test
    void when_recordsAreExportedAndImported_then_theyAreTheSameAndASecondTimeNothingIsWritten() {
        byte[] bytes = {0, (byte) 0xFF, '\r', '\n'};
        client.put("from/a\n\u00e9", "Grüße\n");
        client.put("from/b", bytes, o -> o.contentType("image/x"));
        client.put("from/c", "", o -> o.ttl(Duration.ofHours(1)));
        String file = export("from/");
        assertTrue(file.endsWith(",\"count\":3}\n"), file);

        String[] move = {"--strip", "from/", "--prefix", "to/"};
        assertEquals(
                "new\tto/a\\n\u00e9\nnew\tto/b\nnew\tto/c\ndry run: 3 new, 0 changed, 0 the same",
                imported(file, "--strip", "from/", "--prefix", "to/", "-n"));
        assertEquals(0, client.count(Range.prefix("to/")));
        assertEquals("3 new, 0 changed, 0 the same", imported(file, move));
        assertEquals("Grüße\n", get("to/a\n\u00e9").text());
        assertArrayEquals(bytes, get("to/b").value());
        assertEquals("image/x", get("to/b").contentType());
        Duration ttl = get("to/c").ttl();
        assertTrue(ttl != null && ttl.toMinutes() > 50 && ttl.toHours() < 1, () -> "" + ttl);

        long revision = client.list(Range.all()).revision();
        assertEquals("0 new, 0 changed, 3 the same", imported(file, move));
        assertEquals(revision, client.list(Range.all()).revision());
    }

    /** A prefix that was deleted by mistake comes back while the cluster serves. */
    @Test
    void when_aPrefixIsLost_then_aBackupHasIt_alsoAsOfAnEarlierRevision() throws Exception {
        client.put("lost/a", "first");
        long before = client.put("lost/a", "one");
        client.put("lost/b", "two");
        client.put("other", "stays out");
        String file = folder.resolve("lost.trivet").toString();
        try (OutputStream backup = Files.newOutputStream(Path.of(file))) {
            client.backup(backup);
        }
        List<String> live = export("lost/").lines().limit(2).toList();
        client.delete(Range.prefix("lost/"));

        Run exported = run("export", "lost/", "--backup", file).succeeds();
        assertEquals(live, exported.out().lines().limit(2).toList());
        assertEquals("2 new, 0 changed, 0 the same", imported(exported.out()));
        assertEquals("two", get("lost/b").text());

        Run earlier = run("export", "lost/", "--backup", file, "--revision", Long.toString(before));
        assertTrue(earlier.out().endsWith("\"count\":1}\n"), earlier.out());
        Run later = run("export", "lost/", "--backup", file, "--changed-after", Long.toString(before));
        assertTrue(later.out().startsWith(live.get(1)) && later.out().endsWith("\"count\":1}\n"), later.out());
        long newest = client.put("lost/a", "again");
        Run again = run("export", "lost/", "--changed-after", Long.toString(newest - 1));
        assertTrue(again.out().contains("again") && again.out().endsWith("\"count\":1}\n"), again.out());
        run("export", "--backup", file, "--revision", "999999").fails(2);
        run("export", "--tmp", folder.toString()).fails(2);
        run("export", "--backup", node.configFile().toString()).fails(8);
        assertEquals(0, leftOvers());
    }

    private static int leftOvers() {
        return folder.toFile().list((parent, name) -> name.startsWith(".trivet-backup-")).length;
    }

    @Test
    @Tag("gate")
    void when_thereAreManyRecords_then_allAreWrittenInFewTransactionsAndOnlyThoseThatDifferAgain() {
        StringBuilder file = new StringBuilder();
        for (int i = 0; i < 2500; i++) {
            file.append("{\"key\":\"many/")
                    .append(i)
                    .append("\",\"value\":\"")
                    .append(i)
                    .append("\"}\n");
        }
        file.append("{\"end\":true,\"count\":2500}");
        long before = client.list(Range.all()).revision();
        assertEquals("2500 new, 0 changed, 0 the same", imported(file.toString()));
        assertEquals(before + 3, client.list(Range.all()).revision());

        client.put("many/7", "other");
        client.delete("many/8");
        long untouched = get("many/9").modRevision();
        assertEquals("1 new, 0 changed, 2498 the same, 1 kept", imported(file.toString(), "--if-absent"));
        assertEquals("other", get("many/7").text());
        assertEquals("0 new, 1 changed, 2499 the same", imported(file.toString()));
        assertEquals("7", get("many/7").text());
        assertEquals(untouched, get("many/9").modRevision());

        String[] lines = export("many/").split("\n");
        assertEquals(2501, lines.length);
    }

    @Test
    void when_aKeyIsThereTwice_then_theLastCounts() {
        imported("""
                {"key":"twice","value":"1"}
                {"key":"twice","value":"2"}
                {"end":true,"count":2}
                """);
        assertEquals("2", get("twice").text());
    }

    @Test
    void when_theFileIsConsuls_then_itsRecordsAreHere() {
        assertEquals("2 new, 0 changed, 0 the same", imported(CONSUL));
        assertEquals("Grüße", get("consul/name").text());
        assertEquals("text/plain; charset=utf-8", get("consul/name").contentType());
        assertEquals("", get("consul/").text());
        assertEquals("0 new, 0 changed, 2 the same", imported(CONSUL));
        assertEquals(
                "1 new, 0 changed, 0 the same", imported(CONSUL, "--strip", "consul/")); // the folder has no name then
        assertEquals("Grüße", get("name").text());
    }

    @Test
    void when_theFileIsEtcds_then_itsRecordsAreHereWithoutThoseOfLeases() {
        assertEquals("4 new, 0 changed, 0 the same, 1 left out", imported(ETCD, "--prefix", "etcd/"));
        assertArrayEquals(
                new byte[] {0, (byte) 0xFF, '\r', '\n'}, get("etcd/bytes/a").value());
        assertEquals("Grüße 東京", get("etcd/config/name").text());
        assertEquals("", get("etcd/empty").text());
        assertEquals(4, client.count(Range.prefix("etcd/")));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "UTF-16LE, false"})
    void when_windowsHasSavedTheFile_then_itMeansTheSame(String charset, boolean hasMark) throws Exception {
        String prefix = "windows/" + charset + hasMark + "/";
        String export = """
                {"key":"a","value":"Grüße 東京"}

                {"key":"b","value":"two\\nlines"}
                {"end":true,"count":2}
                """;
        for (String text : List.of(export, CONSUL, ETCD)) {
            String saved = (hasMark ? "\uFEFF" : "") + text.replace("\n", "\r\n");
            Path file = Files.write(folder.resolve("windows"), saved.getBytes(Charset.forName(charset)));
            run("import", file.toString(), "--prefix", prefix).succeeds();
        }
        assertEquals("Grüße 東京", get(prefix + "a").text());
        assertEquals("two\nlines", get(prefix + "b").text());
        assertEquals("Grüße", get(prefix + "consul/name").text());
        assertEquals("primary=db1", get(prefix + "config/db").text());
    }

    /** Whatever is wrong, a file is read to its end before anything is written. YmFkLzE= is bad/1. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"key":"bad/1","value":""}                                 | line 1: the file is truncated, after 1 record: an export has a last line
            {"key":"bad/1","value":""}\\n{"key":"ba                     | line 2: the file is truncated, after 1 record
            {"key":"bad/1","value":""}\\n{"key":"bad/2",                | line 2: the file is truncated, after 1 record
            {"key":"bad/1","value":""}\\n{"end":true,"count":2}         | line 2: there should be 2 records
            {"header":{},"kvs":[{"key":"YmFkLzE=","value":""}],"more":true} | line 1: the list has only the first records
            {"header":{},"more":true,"kvs":[{"key":"YmFkLzE=","value":""}]} | line 1: the list has only the first records
            """)
    void when_aFileIsIncomplete_then_nothingIsWritten(String text, String why) throws Exception {
        assertRefused(text, why);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"key":"bad/1","value":""}\\n\\n{"key":"bad/2"}              | line 3 (bad/2): there is no value
            {"key":"bad/1","value":""}\\n{"key":"bad/2","value":7}      | line 2 (bad/2): value is no text
            {"key":"bad/1","value":""}\\nx\u009b2J                      | line 2: this is no JSON: Unrecognized token 'x\\u009b2J'
            {"key":"bad/1","value":""}\\nkey=value                      | line 2: this is no JSON
            {"key":"bad/1","value":"a","value":"b"}                    | line 1 (bad/1): value is there twice
            {"key":"bad/1","value":"a","value_base64":"Yg=="}          | line 1 (bad/1): there is both value and value_base64
            {"key":"bad/1","value":"","content_type":"a\\u0000"}        | line 1 (bad/1): content_type
            {"key":"bad/1","value":"","ttl":"soon"}                    | line 1 (bad/1): the ttl
            [{"key":"bad/1","flags":0,"value":""}                      | line 1: the file is truncated, after 1 record
            [\\n{"key":"bad/1","flags":0,"value":"%"}]                  | line 2, record 1 (bad/1): value is no base64
            [{"key":"bad/1","flags":0,"value":"some text"}]            | (bad/1): value is no base64
            [{"key":"bad/1","flags":0}]                                | (bad/1): there is no value
            [{"key":"bad/1","value":null}]                             | line 1, record 1 (bad/1): no record has a value
            {"header":{},"kvs":[{"key":"YmFkLzE="}]}                   | line 1, record 1 (YmFkLzE=): no record has a value
            {"kvs":[{"key":"YmFkLzE=","value":"YQ=="}]}\\n{"kvs":[{"key":"YmFkLzI="}]} | line 2, record 2 (YmFkLzI=): no record has a value
            trivet-backup 1                                            | trivet restore makes a cluster of it
            key,value                                                  | line 1: this is no JSON
            "text"                                                     | line 1: this is no record
            ["bad/1"]                                                  | line 1, record 1: this is no record
            {"items":[{"key":"bad/1","value":""}]}                     | line 1: there is no key, and no list of records
            {"header":{},"responses":[{"kvs":[{"key":"YmFkLzE="}]}]}   | line 1: there is no key, and no list of records
            {"header":{},"count":5}                                    | line 1: there is no key, and no list of records
            {"header":{}}                                              | has no records
            []                                                         | has no records
            ` `                                                        | has no records
            """)
    void when_aFileCannotBeImported_then_oneSentenceSaysWhyAndNothingIsWritten(String text, String why)
            throws Exception {
        assertRefused(text, why);
        assertRefused(text, why, "--partial");
    }

    private static void assertRefused(String text, String why, String... options) throws Exception {
        long revision = client.list(Range.all()).revision();
        Path file = file(text.replace("\\n", "\n"));
        List<String> arguments = new ArrayList<>(List.of("import", file.toString()));
        arguments.addAll(List.of(options));
        Run refused = run(arguments.toArray(String[]::new)).fails(8, why);
        assertTrue(refused.err().startsWith("trivet: " + file), refused.err());
        assertTrue(refused.err().endsWith("Nothing is written\n"), refused.err());
        assertEquals(revision, client.list(Range.all()).revision());
    }

    /** What jq makes of the files of etcd, Consul and Trivet. Each has the record k = blue. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd   | {"key":"aw==","create_revision":2,"mod_revision":2,"version":1,"value":"Ymx1ZQ=="}
            etcd   | {"key":"aw==","mod_revision":2,"value":"Ymx1ZQ=="}{"end":true,"count":1}
            etcd   | {"key":"aw==","value":"Ymx1ZQ=="}
            etcd   | {"key":"aw==","value":"Ymx1ZQ=="}{"end":true,"count":7}
            etcd   | [{"key":"aw==","mod_revision":2,"value":"Ymx1ZQ=="}]
            etcd   | [{"key":"aw==","value":"Ymx1ZQ=="}]
            etcd   | {"key":"ZW1wdHk=","value":null}{"key":"aw==","value":"Ymx1ZQ=="}
            consul | {"key":"k","flags":0,"value":"Ymx1ZQ=="}
            consul | {"LockIndex":0,"Key":"k","Flags":0,"Value":"Ymx1ZQ=="}
            consul | {"key":"k","value":"Ymx1ZQ=="}
            trivet | {"key":"k","value":"blue"}
            trivet | {"key":"k","mod_revision":2,"value":"blue"}
            trivet | [{"key":"k","value":"blue"}]
            trivet | [{"key":"a/secret","value":"aGVsbG8gd29ybGQ="},{"key":"k","value":"blue"}]
            """)
    void when_aFileDoesNotShowItsFormat_then_theUserMustSayIt(String format, String text) throws Exception {
        assertRefused(text, "--format " + format);
        assertRefused(text, "--format " + format, "--partial");
        client.delete("said/k");
        imported(text, "--format", format, "--partial", "--prefix", "said/");
        assertEquals("blue", get("said/k").text());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[{\"key\":\"k\",\"value\":\"Ymx1ZQ==\"},{\"key\":\"bytes\",\"value\":\"AP8=\"}]",
                "[{\"Key\":\"k\",\"Value\":\"Ymx1\\nZQ==\"},{\"Key\":\"folder/\",\"Value\":null}]",
                "[{\"key\":\"k\",\"value\":\"blue\",\"content_type\":\"text/plain\"}]",
                "{\"key\":\"k\",\"value\":\"blue\"}{\"end\":true,\"count\":1}",
                "{\"header\":{}}{\"kvs\":[{\"key\":\"aw==\",\"value\":\"Ymx1ZQ==\"}]}"
            })
    void when_aFileShowsItsFormat_then_noOptionIsNeeded(String text) {
        client.delete("shown/k");
        imported(text, "--prefix", "shown/");
        assertEquals("blue", get("shown/k").text());
    }

    @Test
    void when_theOptionContradictsTheFile_then_nothingIsWritten() throws Exception {
        assertRefused(ETCD, "has the format etcd", "--format", "trivet");
        assertRefused(
                "{\"key\":\"k\",\"value\":\"blue\",\"content_type\":\"\"}",
                "has the format trivet",
                "--format",
                "consul");
        assertRefused("{\"key\":\"aw==\"}", "no record has a value", "--format", "etcd");
    }

    @Test
    void when_anExportIsEmpty_then_soIsItsImport() {
        assertEquals("0 new, 0 changed, 0 the same", imported(export("nothing/")));
    }

    /** The last flags are those of a lock, as jq 1.6 prints them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"Session\":\"adf4238a-882b-9ddc-4a9d-5b6758e4159e\"",
                "\"LockIndex\":1",
                "\"flags\":3304740253564472344",
                "\"flags\":16210313421097356768",
                "\"flags\":3304740253564472300"
            })
    void when_consulHasALock_then_itIsFreeHere(String mark) {
        String file = "[{\"key\":\"consul-lock\",\"value\":\"bWU=\"," + mark + "}]";
        assertEquals("0 new, 0 changed, 0 the same, 1 left out", imported(file));
        assertFalse(client.get("consul-lock").isPresent());
    }

    @Test
    void when_aPipeHasAnErrorAfterTheFirstBatch_then_nothingIsWritten(@TempDir Path temporary) {
        String lines = IntStream.range(0, 1500)
                .mapToObj(i -> "{\"key\":\"stream/" + i + "\",\"value\":\"a value\"}\n")
                .collect(Collectors.joining());
        byte[] cut = lines.getBytes(StandardCharsets.UTF_8);
        run(cut, "import", "-", "--tmp", temporary.toString())
                .fails(8, "line 1500: the file is truncated, after 1500 records", "Nothing is written");
        run(cut, "import", "-", "--partial", "--tmp", temporary + "/missing").fails(6, "--tmp");
        assertEquals(0, client.count(Range.prefix("stream/")));
        assertEquals("1500 new, 0 changed, 0 the same", imported(lines, "--partial", "--tmp", temporary.toString()));
        assertArrayEquals(new String[0], temporary.toFile().list());
    }

    @Test
    void when_itIsADryRun_then_theKeysThatDifferAreNamed() throws Exception {
        client.put("dry/same", "1");
        client.put("dry/other", "2");
        String file = """
                {"key":"dry/lock","value":"1","lock":true}
                {"key":"dry/new","value":"1"}
                {"key":"dry/other","value":"1"}
                {"key":"dry/same","value":"1"}
                {"end":true,"count":4}
                """;
        assertEquals(
                "left out\tdry/lock\nnew\tdry/new\nchanged\tdry/other\ndry run: 1 new, 1 changed, 1 the same, 1 left out",
                imported(file, "--dry-run"));
        JsonNode json = new ObjectMapper().readTree(imported(file, "--dry-run", "--json", "--if-absent"));
        assertEquals(List.of("dry/lock", "dry/new", "dry/other"), json.findValuesAsText("key"));
        assertEquals(List.of("left_out", "new", "kept"), json.findValuesAsText("outcome"));
        assertEquals(1, json.get("same").asInt());
        assertEquals("2", get("dry/other").text());
    }

    @Test
    void when_theClusterRefusesAValue_then_itIsNamedAndTheOthersAreWritten() {
        String large = Base64.getEncoder().encodeToString(new byte[2 << 20]);
        String file = "[{\"key\":\"size/1\",\"flags\":0,\"value\":\"\"},{\"key\":\"size/2\",\"flags\":0,\"value\":\""
                + large + "\"},{\"key\":\"size/3\",\"flags\":0,\"value\":\"\"}]";
        byte[] bytes = file.getBytes(StandardCharsets.UTF_8);
        Run tried = run(bytes, "import", "-", "--dry-run");
        assertTrue(tried.err().startsWith("trivet: size/2: its value has more than 1.5 MiB"), tried.err());

        Run ended = run(bytes, "import", "-", "--json").fails(9);
        assertTrue(ended.err().startsWith("trivet: size/2: it is refused"), ended.err());
        assertEquals(
                "{\"dry_run\":false,\"new\":2,\"changed\":0,\"same\":0,\"kept\":0,\"left_out\":0,\"refused\":1}\n",
                ended.out());
        assertEquals(2, client.count(Range.prefix("size/")));
    }

    @Test
    void when_whatIsReplacedIsTooLargeForOneAnswer_then_itIsComparedInParts() {
        String value = "\u0001".repeat(1_000_000); // six bytes stand for each of these in JSON
        StringBuilder file = new StringBuilder();
        for (int i = 0; i < 3; i++) {
            client.put("large/" + i, value);
            file.append("{\"key\":\"large/").append(i).append("\",\"value\":\"\"}\n");
        }
        assertEquals("0 new, 3 changed, 0 the same", imported(file.toString(), "--partial"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "\"0\"", "null"})
    void when_aDumpSpellsOutThatThereIsNoLease_then_theRecordIsImported(String none) {
        String dump =
                "{\"header\":{},\"kvs\":[{\"key\":\"aw==\",\"value\":\"dg==\",\"lease\":" + none + "}],\"more\":false}";
        assertEquals("1 new, 0 changed, 0 the same", imported(dump, "--prefix", "unleased" + none.length() + "/"));
    }

    @Test
    void when_aRecordHasALease_then_itIsLeftToItsOwner() {
        try (Lease lease = client.lease(Duration.ofSeconds(30))) {
            client.put("leased/a", "1", o -> o.lease(lease));
            String file = export("leased/");
            assertEquals("0 new, 0 changed, 0 the same, 1 left out", imported(file, "--prefix", "copy/"));
            assertFalse(client.get("copy/leased/a").isPresent());
        }
    }

    @Test
    void when_aPrefixWithALockIsRecovered_then_theLockIsFree() throws Exception {
        client.put("locked/session", "", o -> o.ttl(Duration.ofHours(1)));
        node.send("POST", "/v1/locks/locked/job", "{\"ttl\":\"1h\"}");
        String before = Long.toString(client.put("locked/job", "a long value".repeat(200), o -> o.keepTtl()));
        String backup = folder.resolve("locked.trivet").toString();
        try (OutputStream out = Files.newOutputStream(Path.of(backup))) {
            client.backup(out);
        }
        String live = export("locked/");
        client.delete(Range.prefix("locked/"));

        for (String file : List.of(
                live,
                run("export", "locked/", "--revision", before).out(),
                run("export", "locked/", "--backup", backup).out())) {
            assertEquals("1 new, 0 changed, 0 the same, 1 left out", imported(file));
            assertEquals(
                    200,
                    node.send("POST", "/v1/locks/locked/job", "{\"ttl\":\"1h\"}")
                            .statusCode());
            client.delete(Range.prefix("locked/"));
        }
    }

    @Test
    void when_aKeyIsALockByNow_then_theImportNamesIt_andWritesTheOthers() throws Exception {
        client.put("taken/job", "1");
        client.put("taken/other", "1");
        Path file = Files.writeString(folder.resolve("taken.ndjson"), export("taken/"));
        client.delete(Range.prefix("taken/"));
        node.send("POST", "/v1/locks/taken/job", "{\"ttl\":\"1h\"}");

        run("import", file.toString()).fails(9, "taken/job", "the key is a lock");
        assertEquals("1", client.get("taken/other").orElseThrow().text());
    }

    @Test
    void when_anOlderExportMayHaveLocks_then_theImportSaysHowToSkipThem() throws Exception {
        String old = """
                {"key":"unmarked/job","value":"","ttl":"3600000ms"}
                {"key":"unmarked/price","value":"7"}
                {"end":true,"revision":9,"count":2}
                """;
        assertTrue(run("import", file(old).toString(), "--dry-run").err().contains("--skip-ttl"));
        assertEquals("1 new, 0 changed, 0 the same, 1 left out", imported(old, "--skip-ttl"));
        assertFalse(client.get("unmarked/job").isPresent());
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing-file", "."})
    void when_thereIsNoSuchFile_then_itIsAMistakeInTheCommand(String name) {
        run("import", name).fails(2);
    }
}
