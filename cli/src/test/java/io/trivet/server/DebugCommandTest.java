package io.trivet.server;

import static io.trivet.server.Run.trivet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code trivet debug}. */
class DebugCommandTest {
    private static final String ROOT = "root-token-of-the-tests";

    @TempDir
    private Path folder;

    private static final String SLOW =
            "WARN  SlowRequests - GET /v1/kv/{key} took 1200 ms: barrier 1200 ms; status 504, client ::1, ";

    @Test
    @Tag("gate")
    void when_aNodeIsInTrouble_then_oneFileHasWhatHelps_andNothingThatUsersStored() throws Exception {
        Path token = Files.writeString(folder.resolve("token"), ROOT);
        Path log = Files.writeString(
                folder.resolve("log"), SLOW + "{\"token_name\":\"t\",\"key\":\"private-key\"}\nthe last line\n");
        Path file = folder.resolve("debug.zip");
        try (TestNode node = new TestNode(folder.resolve("node"), "auth.root_token=" + ROOT)) {
            node.awaitReady();
            assertEquals(
                    201,
                    node.send("PUT", "/v1/kv/private-key", "private-value", "Authorization", "Bearer " + ROOT)
                            .statusCode());
            Files.writeString(
                    node.configFile(), Files.readString(node.configFile()) + "auth: {root_token: " + ROOT + "}\n");
            String[] arguments = {
                "debug",
                file.toString(),
                "--config",
                node.configFile().toString(),
                "--token-file",
                token.toString(),
                "--log",
                log.toString()
            };
            trivet(arguments).succeeds();
            trivet(arguments).fails(2); // it replaces no file

            Map<String, String> parts = unzip(file);
            String name = "127.0.0.1_" + node.port();
            assertTrue(parts.get(name + "/v1/cluster.txt").contains("\"leader\":\"solo\""), parts::toString);
            assertTrue(parts.get(name + "/metrics.txt").contains("trivet_raft_leading 1"), parts::toString);
            assertTrue(parts.get("configuration.txt").contains("auth.root_token: hidden"), parts::toString);
            assertTrue(parts.get("files.txt").contains("\tstore/CURRENT\n"), parts::toString);
            assertEquals(SLOW + "{...}\nthe last line\n", parts.get("log.txt"));
            assertTrue(parts.get("threads.txt").contains("trivet-raft-timer"), parts.get("threads.txt"));
            String all = parts.toString();
            assertFalse(all.contains("private-key") || all.contains("private-value") || all.contains(ROOT));
        }
    }

    @Test
    void when_noNodeAnswers_then_theFileSaysSo() throws Exception {
        Path file = folder.resolve("debug.zip");
        String nobody = "127.0.0.1:" + FreePorts.one();
        trivet("debug", file.toString(), "--endpoint", nobody).succeeds();
        String status = unzip(file).get(nobody.replace(':', '_') + "/v1/cluster.txt");
        assertTrue(status.startsWith("not available: "), status);
    }

    private static Map<String, String> unzip(Path file) throws Exception {
        Map<String, String> parts = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                parts.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return parts;
    }
}
