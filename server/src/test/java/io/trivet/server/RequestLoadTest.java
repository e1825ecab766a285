package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.testing.Poll;
import io.trivet.testing.RecordedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node says about slow requests, and about the clients that send the most. */
class RequestLoadTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LOGGER = "io.trivet.server.http.load.SlowRequests";

    /** No store has it, so a read waits for it until its timeout. */
    private static final String[] FUTURE = {"Kv-Min-Revision", "999999999"};

    @TempDir
    private static Path folder;

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.ready(folder.resolve("node"), "http.slow_request=20ms");
    }

    /** What a client does, which is slow. */
    @FunctionalInterface
    private interface Client {
        void ask() throws Exception;
    }

    /**
     * The line about a request, which is sent again if the log had enough lines in that second.
     *
     * @param about a pattern that no request of another test has in its line: all nodes of a process log to the same place
     */
    private static String line(String about, Client client) throws Exception {
        AtomicReference<String> line = new AtomicReference<>();
        try (RecordedLog log = new RecordedLog(LOGGER)) {
            Poll.until(() -> {
                client.ask();
                log.events().stream()
                        .map(ILoggingEvent::getFormattedMessage)
                        .filter(text -> text.matches(".*" + about + ".*"))
                        .forEach(line::set);
                return line.get() != null;
            });
        }
        return line.get();
    }

    private static void requireLine(String pattern, String line) {
        assertTrue(line.matches(pattern), line);
    }

    @Test
    void when_aReadWaitsForItsBarrier_then_theLineSaysSo() throws Exception {
        String line = line(
                "late",
                () -> assertEquals(
                        504, node.status("GET", "/v1/kv/late%0Aline%22%E2%80%AE?timeout=50ms", null, FUTURE)));
        requireLine(
                "GET /v1/kv/\\{key} took \\d+ ms: .*barrier \\d+ ms.*; status 504, client 127\\.0\\.0\\.1, \\{.*}",
                line);
        assertTrue(line.endsWith("{\"key\":\"late\\nline\\\"\\u202E\"}"), line);
    }

    @Test
    @Tag("gate")
    void when_aClientDoesNotSendItsBody_then_theLineNamesTheClient() throws Exception {
        try (TestNode impatient =
                new TestNode(folder.resolve("impatient"), "http.slow_request=20ms", "http.request_body_timeout=1s")) {
            String line = line("half", () -> {
                try (RawHttp http = new RawHttp(impatient.port())) {
                    http.send("PUT /v1/kv/half HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nhello");
                    assertEquals(408, http.read().status());
                    assertTrue(http.isClosed());
                }
            });
            requireLine("PUT /v1/kv/\\{key} took \\d+ ms: client \\d{3,} ms.*; status 408, .*", line);
        }
    }

    @Test
    @Tag("gate")
    void when_aListIsLarge_then_theLineNamesTheStore() throws Exception {
        for (int i = 0; i < 12; i++) {
            String page = "listed/" + i + "/";
            String puts = IntStream.range(0, 1000)
                    .mapToObj(
                            k -> "{\"op\":\"put\",\"key\":\"" + page + k + "\",\"value\":\"" + "v".repeat(500) + "\"}")
                    .collect(Collectors.joining(","));
            assertEquals(200, node.status("POST", "/v1/txn", "{\"then\":[" + puts + "]}"));
        }
        String lines = line(
                "GET /v1/kv took.*listed/",
                () -> node.send("GET", "/v1/kv?prefix=listed/&limit=100000", null, "Accept", "application/x-ndjson"));
        requireLine("GET /v1/kv took \\d+ ms: .*store \\d+ ms.*\"prefix\":\"listed/\".*", lines);

        RangeRequest range = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("listed/"))
                .setRangeEnd(ByteString.copyFromUtf8("listed0"))
                .build();
        String answer = line("KV/Range.*listed/", () -> {
            try (RawGrpc grpc = new RawGrpc(node.port())) {
                assertEquals(
                        12_000,
                        grpc.call(RawGrpc.RANGE, range, RangeResponse.parser()).getKvsCount());
            }
        });
        requireLine("POST /etcdserverpb.KV/Range took \\d+ ms: .*store \\d+ ms.*\"prefix\":\"listed/\".*", answer);
    }

    /** The client has asked for that. */
    @Test
    void when_aReadWaitsForAChange_then_itIsNotSlow() throws Exception {
        try (RecordedLog log = new RecordedLog(LOGGER)) {
            line("next", () -> {
                assertEquals(404, node.status("GET", "/v1/kv/awaited?wait=60ms", null));
                node.send("GET", "/v1/kv/next?timeout=50ms", null, FUTURE);
            });
            assertFalse(log.events().toString().contains("awaited"), log.events()::toString);
        }
    }

    @Test
    @Tag("gate")
    void when_aPrefixHasManyRequests_then_itIsTheFirst() throws Exception {
        for (int i = 0; i < 300; i++) {
            node.send("GET", "/v1/kv/busy/one/" + i, null);
        }
        JsonNode load = JSON.readTree(node.send("GET", "/v1/load", null).body());
        assertEquals("solo", load.path("node").textValue());
        assertEquals("127.0.0.1", load.at("/clients/0/address").textValue(), load::toString);
        assertEquals("busy/one/", load.at("/prefixes/0/prefix").textValue(), load::toString);
        assertEquals(5, load.at("/prefixes/0/requests_per_second").doubleValue(), 1.5, load::toString);
    }

    @Test
    void when_aClientIsRefused_then_theLoadNamesIt(@TempDir Path own) throws Exception {
        try (TestNode limited = TestNode.ready(own, "limits.rate=5")) {
            assertEquals(
                    "[]",
                    JSON.readTree(limited.send("GET", "/v1/load", null).body())
                            .path("refused_clients")
                            .toString());
            for (int refused = 0; refused < 20; ) {
                refused += limited.status("GET", "/v1/kv/a?consistency=stale", null) == 429 ? 1 : 0;
            }
            Poll.until(() -> limited.send("GET", "/v1/load", null)
                    .body()
                    .contains("\"refused_clients\":[{\"address\":\"127.0.0.1\""));
        }
    }

    @Tag("gate:raft")
    @Test
    void when_thereIsNoMajority_then_theLineNamesTheLeader() throws Exception {
        Path data = Files.createDirectory(folder.resolve("cluster"));
        try (TestCluster cluster = new TestCluster(data, null, "raft.election_timeout=1s")) {
            for (int stopped : List.of(1, 2)) {
                cluster.stop(stopped);
            }
            Poll.until(() -> cluster.ask(0, "GET", "/v1/cluster", "").text().contains("\"leader\":null"));
            String line = line(
                    "alone",
                    () -> assertEquals(
                            503, cluster.ask(0, "PUT", "/v1/kv/alone", "v").status()));
            requireLine("PUT /v1/kv/\\{key} took \\d+ ms: leader \\d{4} ms.*; status 503, .*", line);
        }
    }
}
