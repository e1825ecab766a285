package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.client.Keys;
import io.trivet.client.TrivetClient;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet usage}, and with it the Java client and {@code GET /v1/usage}. */
@Tag("gate")
class UsageCommandTest {
    private static final ObjectMapper JSON = new ObjectMapper();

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
        client.put("/registry/pods/a", "x".repeat(2032));
        client.put("/registry/pods/a", "x".repeat(2032));
        client.put("/registry/events/a", "x".repeat(82));
        client.delete("/registry/events/a");
        client.put(Keys.of(new byte[] {0x1b, (byte) 0xFF, '/'}), "1234567");
        client.put("motd\u202e", "hi");
    }

    private static Run runAt(String endpoint, String... arguments) {
        List<String> all = new ArrayList<>(List.of("usage", "--endpoint", endpoint));
        all.addAll(List.of(arguments));
        return trivet(all.toArray(String[]::new));
    }

    private static Run run(String... arguments) {
        return runAt(node.uri("").toString(), arguments);
    }

    @Test
    void when_thereAreNoOptions_then_twoLevelsAreShown_withTheirHistory() {
        assertEquals("""
                     TOTAL    CURRENT    HISTORY       KEYS  PREFIX
                   4.1 KiB    2.0 KiB    2.1 KiB          3  (all keys)
                   4.1 KiB    2.0 KiB    2.1 KiB          1    /registry/
                   4.0 KiB    2.0 KiB    2.0 KiB          1      /registry/pods/
                     100 B        0 B      100 B          0      /registry/events/
                      10 B       10 B        0 B          1    \\x1b\\xff/
                       9 B        9 B        0 B          1    (the rest)

                     TOTAL    CURRENT    HISTORY       KEYS  LARGEST RECORDS
                   4.0 KiB    2.0 KiB    2.0 KiB          1  /registry/pods/a
                     100 B        0 B      100 B          0  /registry/events/a
                      10 B       10 B        0 B          1  \\x1b\\xff/
                       9 B        9 B        0 B          1  motd\\u202e

                These are the sizes of keys and values at revision 7.
                The store's files take N of 1.0 TiB (limits.max_store) on the node that responded.
                The last of this history goes after 99998 more revisions (retention.revisions), once it is 5m old (retention.min_age).
                It goes sooner if space is short. To compact it now: etcdctl compaction 6
                """, run().out().replaceAll("take .* of", "take N of"));
    }

    @Test
    void when_jsonIsWanted_then_itIsThatOfTheApi_andABackupHasTheSameSizes() throws Exception {
        ObjectNode api = (ObjectNode) JSON.readTree(
                node.send("GET", "/v1/usage?prefix=/reg&depth=3&limit=2", null).body());
        assertEquals(100, api.at("/prefixes/0/rest/history_bytes").asInt(), api::toString);
        ObjectNode printed = (ObjectNode) JSON.readTree(
                run("/reg", "--depth=3", "--limit=2", "--json", "--stale").out());
        assertEquals(api.without("files"), printed.without("files"));

        Path file = folder.resolve("backup.trivet");
        try (OutputStream backup = Files.newOutputStream(file)) {
            client.backup(backup);
        }
        Run saved = run("/reg", "--depth=3", "--limit=2", "--json", "--backup", file.toString());
        assertEquals(api.without("retention"), JSON.readTree(saved.out()), saved.err());
    }

    @Test
    void when_theLastWriteMadeHistory_andTheTokenIsLimited_then_theNotesSayBoth() {
        String usage = """
                {"revision":7,"prefix":"","keys":1,"bytes":2,"history_bytes":2,"prefixes":[],"records":[],
                 "history_revision":7,"retention":{"revisions_left":0,"min_age":"300000ms"}}""";
        try (PlayedNodes played = new PlayedNodes()) {
            String out = runAt(played.start(request -> new PlayedNodes.Answer(200, usage)))
                    .out();
            assertTrue(out.contains("only the keys that this token may read"), out);
            assertTrue(out.endsWith("all but the last write's now: etcdctl compaction 7\n"), out);
        }
    }

    @Test
    void when_inputIsWrong_then_itIsRefused() {
        for (String option : List.of("--depth=21", "--limit=0", "--tmp=x")) {
            assertEquals(2, run(option).code(), option);
        }
        run("--backup", node.configFile().toString()).fails(8);
        for (String query : List.of("depth=21", "depth=-1", "limit=201", "revision=1")) {
            assertEquals(400, node.send("GET", "/v1/usage?" + query, null).statusCode(), query);
        }
    }
}
