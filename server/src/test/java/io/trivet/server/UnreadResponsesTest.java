package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients leave responses unread until they fill their memory. They speak HTTP/2, so that no socket's buffer takes them. */
class UnreadResponsesTest {
    private static final int MIB = 1 << 20;
    private static final int LIMIT_MIB = 16;

    /** A client that reads nothing for this long has stalled. */
    private static final Duration STALLED = Duration.ofSeconds(6);

    private TestNode node;
    private final List<RawHttp2> stalled = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        node = TestNode.ready(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=" + LIMIT_MIB + "MiB");
        put("large", MIB);
    }

    @AfterEach
    void stop() throws IOException {
        for (RawHttp2 client : stalled) {
            client.close();
        }
        node.close();
    }

    @Test
    void when_largeResponsesAreUnread_then_aShortOneIsSent() throws Exception {
        put("short", 20_000);
        fill();
        assertEquals(200, node.status("GET", "/v1/kv/short", null));
    }

    @Test
    void when_oneResultOfAWriteIsFarAboveTheLimit_then_itIsSent(@TempDir Path other) throws Exception {
        try (TestNode small = TestNode.ready(other, "limits.max_value=64KiB", "limits.max_inflight_bytes=1MiB")) {
            assertEquals(201, small.status("PUT", "/v1/kv/v", "x".repeat(60_000)));
            String gets = ",{\"op\":\"get\",\"key\":\"v\"}".repeat(40);

            HttpResponse<String> write =
                    small.send("POST", "/v1/txn", "{\"then\":[{\"op\":\"delete\",\"key\":\"k\"}" + gets + "]}");

            assertEquals(200, write.statusCode(), write::body);
            assertTrue(write.body().length() > 2 * MIB);
        }
    }

    /** The transaction succeeds if the stalled clients are gone in time. */
    @Test
    @Tag("gate")
    void when_thereIsNoRoomForWhatATransactionReturns_then_itsOutcomeIsKnown() throws Exception {
        String get = "{\"op\":\"get\",\"key\":\"large\"}";
        fill();
        int read = node.status("POST", "/v1/txn", "{\"then\":[" + get + "]}");
        HttpResponse<String> write =
                node.send("POST", "/v1/txn", "{\"then\":[{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}," + get + "]}");

        assertTrue(read == 200 || read == 503, "status " + read);
        boolean isApplied = node.status("GET", "/v1/kv/k", null) == 200;
        assertEquals(isApplied ? 200 : 503, write.statusCode());
    }

    @Test
    @Tag("gate")
    void when_aReadNeedsTheMemoryOfUnreadOnes_then_theyAreCutOff_andItIsServed() throws Exception {
        fill();

        assertEquals(
                MIB, node.send("GET", "/v1/kv/large?timeout=30s", null).body().length());
        Poll.until(this::hasReset);
    }

    /** Each takes buffers, however short it is. */
    @Test
    @Tag("gate")
    void when_manyTinyResponsesAreUnread_then_othersAreServed() throws Exception {
        put("tiny", 3_000);
        RawHttp2 client = connect();
        for (int i = 0; i < 2_000; i++) {
            client.request("GET", "/v1/kv/tiny", 0);
        }
        Poll.until(() -> node.metric("trivet_http_unread_bytes") > LIMIT_MIB * MIB / 3.0);

        assertEquals(200, node.status("GET", "/v1/kv/large", null));
    }

    /** The connection is a proxy's, and other clients of the proxy go on. */
    @Test
    @Tag("gate")
    void when_aConnectionHasStalledWithLargeResponses_then_itsSmallRequestsAreServed() throws Exception {
        RawHttp2 proxy = connect();
        for (int i = 0; i < 2 * LIMIT_MIB; i++) {
            proxy.request("GET", "/v1/kv/large", 0);
        }
        Poll.pause(STALLED);

        int stream = proxy.request("PUT", "/v1/kv/tiny", 1);
        proxy.send(RawHttp2.DATA, RawHttp2.END_STREAM, stream, "v");

        RawHttp2.Frame frame = proxy.next();
        while (frame.stream() != stream || frame.type() == RawHttp2.WINDOW_UPDATE) {
            frame = proxy.next();
        }
        assertEquals(RawHttp2.HEADERS, frame.type());
        assertEquals("v", node.send("GET", "/v1/kv/tiny", null).body());
    }

    @Test
    @Tag("gate")
    void when_aClientPausesInAList_whileUploadsWait_then_itsListCompletes() throws Exception {
        put("larger", MIB);
        try (RawGrpc reader = new RawGrpc(node.port());
                RawHttp uploading = new RawHttp(node.port());
                RawHttp waiting = new RawHttp(node.port())) {
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("l"))
                    .setRangeEnd(ByteString.copyFromUtf8("m"))
                    .build();
            int list = reader.request(RawGrpc.RANGE, all);
            reader.awaitBeginning(list);
            String head = "POST /v1/txn HTTP/1.1\r\nHost: x\r\nContent-Length: " + 8 * MIB + "\r\n\r\n";
            uploading.send(head);
            Poll.until(() -> node.metric("trivet_http_request_memory_bytes") > 8 * MIB);
            waiting.send(head);
            for (int i = 0; i < 100; i++) {
                uploading.send(" ".repeat(16_000));
                Poll.pause(STALLED.dividedBy(100));
            }

            assertEquals(2, reader.next(list).as(RangeResponse.parser()).getKvsCount());
        }
    }

    @Test
    @Tag("gate")
    void when_aClientLeavesSomeStreamsUnread_then_itsOthersAreServed() throws Exception {
        RawHttp2 client = connect();
        client.openWindow(0, 1 << 30); // only the streams' windows are used up
        int streams = LIMIT_MIB / 2;
        for (int i = 0; i < streams; i++) {
            client.request("GET", "/v1/kv/large?timeout=30s", 0);
        }

        for (int begun = 0; begun < streams; ) {
            begun += client.next().isOk() ? 1 : 0;
        }
    }

    private RawHttp2 connect() throws IOException {
        RawHttp2 client = new RawHttp2(TestTls.connect(node.port()));
        stalled.add(client);
        return client;
    }

    /** Begins as many large responses as there is memory for. */
    private void fill() throws Exception {
        for (int i = 0; i < LIMIT_MIB * 7 / 8 - 1; i++) {
            RawHttp2 client = connect();
            client.get("/v1/kv/large");
            client.await(RawHttp2.HEADERS, 1);
        }
    }

    /** Reads what has come for the stalled clients, which open no window. */
    private boolean hasReset() throws IOException {
        for (RawHttp2 client : stalled) {
            client.ping();
            for (RawHttp2.Frame frame = client.next(); frame.type() != RawHttp2.PING; frame = client.next()) {
                if (frame.type() == RawHttp2.RST_STREAM) {
                    return true;
                }
            }
        }
        return false;
    }

    private void put(String key, int bytes) {
        assertEquals(201, node.status("PUT", "/v1/kv/" + key, "x".repeat(bytes)));
    }
}
