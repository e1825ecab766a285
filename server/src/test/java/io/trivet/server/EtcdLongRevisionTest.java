package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.trivet.etcd.CompactionRequest;
import io.trivet.etcd.CompactionResponse;
import io.trivet.etcd.Event;
import io.trivet.etcd.WatchCancelRequest;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.Poll;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A revision whose events are read from the store in parts, and are longer than all memory for responses. */
@Tag("gate")
class EtcdLongRevisionTest {
    private static final int RECORDS = 48;
    private static final String VALUE = "x".repeat(300_000);

    @AutoClose
    private TestNode node;

    private long deleted;

    @BeforeEach
    void deleteMuch(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=12MiB");
        for (int i = 0; i < RECORDS; i++) {
            assertEquals(201, node.status("PUT", "/v1/kv/a" + i, VALUE));
        }
        deleted = node.send("DELETE", "/v1/kv?prefix=a", null)
                .headers()
                .firstValueAsLong("Kv-Revision")
                .orElseThrow();
    }

    @Test
    void when_itIsWatchedAsJson_then_itIsOneMessage() throws Exception {
        try (RawWebSocket client = new RawWebSocket(node.port(), "/v3/watch")) {
            String watch = "{'create_request':{'key':'YQ==','range_end':'Yg==','start_revision':" + deleted;
            client.send(watch + "}}");
            client.message();
            assertEquals(RECORDS, client.message().at("/result/events").size(), "short events are one frame");

            client.send(watch + ",'prev_kv':true}}");
            client.message();
            JsonNode result = client.fragmentedMessage().get("result");

            assertEquals(deleted, result.at("/header/revision").asLong());
            assertEquals(RECORDS, result.get("events").size());
            result.get("events")
                    .forEach(event -> assertEquals(
                            VALUE.length() / 3 * 4,
                            event.at("/prev_kv/value").asText().length()));
        }
    }

    /** Clients of the gateway parse each chunk by itself. */
    @Test
    void when_itIsWatchedOverHttp_then_eachMessageIsOneChunk() throws Exception {
        String watch =
                "{\"create_request\":{\"key\":\"YQ==\",\"range_end\":\"Yw==\",\"prev_kv\":true,\"start_revision\":"
                        + deleted + "}}";
        try (RawHttp client = new RawHttp(node.port())) {
            client.send("POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: " + watch.length() + "\r\n\r\n" + watch);
            assertEquals(200, client.status());
            assertTrue(message(client).get("created").asBoolean());
            assertEquals(RECORDS, message(client).get("events").size());

            node.send("PUT", "/v1/kv/b", VALUE);
            assertEquals(1, message(client).get("events").size());
        }
    }

    private static JsonNode message(RawHttp client) throws Exception {
        String chunk = client.chunk();
        assertEquals(chunk.length() - 1, chunk.indexOf('\n'));
        return new ObjectMapper().readTree(chunk).get("result");
    }

    @Test
    void when_theWatchIsCancelledWithinTheMessage_then_thatIsWhole() throws Exception {
        try (RawGrpc client = new RawGrpc(node.port())) {
            int stream = beginMessage(client);
            client.send(
                    stream,
                    WatchRequest.newBuilder()
                            .setCancelRequest(WatchCancelRequest.getDefaultInstance())
                            .build());

            List<Event> events = client.next(stream).as(WatchResponse.parser()).getEventsList();

            assertEquals(RECORDS, events.size());
            events.forEach(
                    event -> assertEquals(VALUE, event.getPrevKv().getValue().toStringUtf8()));
            assertTrue(client.next(stream).as(WatchResponse.parser()).getCanceled());
        }
    }

    @Test
    void when_itIsCompactedWithinTheMessage_then_thatIsWhole() throws Exception {
        try (RawGrpc client = new RawGrpc(node.port());
                RawGrpc other = new RawGrpc(node.port())) {
            int stream = beginMessage(client);
            compact(other);

            assertEquals(RECORDS, client.next(stream).as(WatchResponse.parser()).getEventsCount());
        }
    }

    @Test
    void when_aListOfItsRecordsIsCompactedInTransit_then_thatIsWholeToo() throws Exception {
        try (RawHttp client = new RawHttp(node.port());
                RawGrpc other = new RawGrpc(node.port())) {
            client.send("GET /v1/kv?prefix=a&revision=" + (deleted - 1)
                    + " HTTP/1.1\r\nHost: x\r\nAccept: application/x-ndjson\r\n\r\n");
            assertEquals(200, client.status());
            compact(other);

            assertTrue(client.rest().contains("{\"end\":true,\"revision\":" + (deleted - 1) + ",\"count\":" + RECORDS));
        }
    }

    private void compact(RawGrpc client) throws Exception {
        node.send("PUT", "/v1/kv/b", "");
        client.call(
                "/etcdserverpb.KV/Compact",
                CompactionRequest.newBuilder().setRevision(deleted + 1).build(),
                CompactionResponse.parser());
    }

    private int beginMessage(RawGrpc client) throws Exception {
        int stream = client.begin(RawGrpc.WATCH);
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("b"))
                .setStartRevision(deleted)
                .setPrevKv(true);
        client.send(stream, WatchRequest.newBuilder().setCreateRequest(watch).build());
        assertTrue(client.next(stream).as(WatchResponse.parser()).getCreated());
        Poll.until(() -> node.send("GET", "/metrics", null)
                .body()
                .lines()
                .anyMatch(line -> line.matches("trivet_http_unread_bytes \\d{6}.*")));
        return stream;
    }
}
