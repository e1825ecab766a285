package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.google.protobuf.ByteString;
import io.trivet.etcd.Event;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Slow clients that keep reading or sending hold most of the memory. */
@Tag("release:limits")
class ScarceMemoryTest {
    private static final int MIB = 1 << 20;

    private final List<RawHttp2> clients = new CopyOnWriteArrayList<>();
    private TestNode node;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "limits.max_value=1MiB", "limits.max_inflight_bytes=12MiB");
        put("pod", 20_000);
        put("large", MIB);
    }

    @AfterEach
    void stop() throws IOException {
        leave();
        node.close();
    }

    @Test
    void when_watchersReadSlowly_then_anUpdateThatReturnsItsRecordIsServed() throws Exception {
        watchSlowly();

        HttpResponse<String> update = node.send(
                "POST",
                "/v1/txn",
                "{\"then\":[{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"},{\"op\":\"get\",\"key\":\"pod\"}]}");

        assertEquals(200, update.statusCode(), update.body());
    }

    @Test
    void when_oneResponseAboveTheLimitIsReadSlowly_then_aShortOneIsServed() throws Exception {
        readHugeSlowly();

        HttpResponse<String> read = node.send("GET", "/v1/kv/pod?timeout=10s", null);

        assertEquals(200, read.statusCode(), read.body());
    }

    @Test
    void when_longUploadsFillTheirPart_then_aPutBelow64KiBIsServed() throws Exception {
        RawHttp2 uploads = connect();
        for (int i = 0; i < 21; i++) {
            uploads.request("PUT", "/v1/kv/upload", MIB / 2);
        }
        Poll.until(() -> node.metric("trivet_http_requests_in_flight") == 22);
        try (RawGrpc client = new RawGrpc(node.port())) {
            int stream = client.request(
                    RawGrpc.PUT,
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k"))
                            .setValue(ByteString.copyFrom(new byte[65_000]))
                            .build());

            RawGrpc.Received response = client.next(stream);
            assertNotNull(response.message(), response.end());
        }
    }

    @Test
    void when_clientsLeaveWhileTheyWaitForMemory_then_nothingIsHeld() throws Exception {
        put("tiny", 3_000);
        for (boolean resets : List.of(true, false)) {
            RawHttp2 client = connect();
            int last = 0;
            for (int i = 0; i < 60; i++) {
                for (String path : List.of("kv/large", "kv/pod", "kv/tiny", "kv?prefix=l", "watch?prefix=w")) {
                    last = client.request("GET", "/v1/" + path, 0);
                }
            }
            for (int i = 0; i < 20; i++) {
                last += 2;
                client.post(last, RawGrpc.PUT, "content-type", "application/grpc");
                client.send(RawHttp2.DATA, 0, last, "\0\0\u000f\0\0abc");
            }
            put("w" + resets, 30_000);
            Poll.until(() -> node.metric("trivet_http_unread_bytes") > 5 * MIB);
            for (int stream = 1; resets && stream <= last; stream += 2) {
                client.reset(stream);
            }
            if (!resets) {
                client.close();
            }
            for (String name :
                    List.of("trivet_http_unread_bytes", "trivet_watches", "trivet_http_requests_in_flight")) {
                Poll.until(name + ", resets: " + resets, Duration.ofSeconds(40), () -> node.metric(name) <= 1);
            }
        }
    }

    @Test
    void when_waitersFillTheirPart_then_aFreeLockIsTakenWithoutWaiting() throws Exception {
        String lock = "{\"ttl\":\"60s\",\"value\":\"" + "x".repeat(1_000_000) + "\"";
        assertEquals(200, node.status("POST", "/v1/locks/busy", "{\"ttl\":\"60s\"}"));
        for (int i = 0; i < 6; i++) {
            CompletableFuture.runAsync(
                    () -> node.send("POST", "/v1/locks/busy", lock + ",\"wait\":\"20s\"}"),
                    task -> new Thread(task).start());
        }
        Poll.until(() -> node.metric("trivet_locks_waiting") == 6);

        HttpResponse<String> free = node.send("POST", "/v1/locks/free", lock + "}");

        assertEquals(200, free.statusCode(), free.body());
    }

    /** Watches of different ranges and options share streams, and pages of the store. */
    @Test
    void when_manyWatchesGetLongRevisions_then_eachGetsEachEventOnce() throws Exception {
        int watches = 24;
        try (RawGrpc client = new RawGrpc(node.port())) {
            int stream = 0;
            for (int id = 0; id < watches; id++) {
                stream = id % 3 == 0 ? client.begin(RawGrpc.WATCH) : stream;
                client.send(
                        stream,
                        WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder()
                                        .setWatchId(id + 1)
                                        .setKey(ByteString.copyFromUtf8("a" + id % 5))
                                        .setRangeEnd(ByteString.copyFromUtf8("a" + (id % 5 + 2)))
                                        .setPrevKv(id % 2 == 0)
                                        .setFragment(id % 4 < 2))
                                .build());
                client.next(stream);
            }
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 30; i++) {
                    put("a" + i / 5 + i % 5, 150_000);
                }
                node.send("DELETE", "/v1/kv?prefix=a", null);
            }
            int[] counts = new int[watches];
            for (int left = watches * 40; left > 0; ) {
                WatchResponse response = client.next().as(WatchResponse.parser());
                int id = (int) response.getWatchId() - 1;
                for (Event event : response.getEventsList()) {
                    int at = counts[id]++;
                    assertEquals(
                            "a" + (id % 5 + at % 10 / 5) + at % 5,
                            event.getKv().getKey().toStringUtf8());
                    assertEquals(at / 10 % 2, event.getTypeValue());
                    left--;
                }
                assertEquals(counts[id] % 20 > 10, response.getFragment());
            }
        }
    }

    private void watchSlowly() throws Exception {
        for (int i = 0; i < 100; i++) {
            RawHttp2 client = connect();
            client.get("/v1/watch?prefix=w");
            client.await(RawHttp2.HEADERS, 1);
            readSlowly(client);
        }
        for (int i = 0; i < 12; i++) {
            put("w" + i, 400_000);
        }
    }

    private void readHugeSlowly() throws Exception {
        RawHttp2 client = connect();
        TxnRequest.Builder gets = TxnRequest.newBuilder();
        for (int i = 0; i < 13; i++) {
            gets.addSuccessBuilder().getRequestRangeBuilder().setKey(ByteString.copyFromUtf8("large"));
        }
        client.post(1, "/etcdserverpb.KV/Txn", "content-type", "application/grpc");
        client.send(RawHttp2.DATA, RawHttp2.END_STREAM, 1, RawGrpc.text(gets.build()));
        assertFalse(client.await(RawHttp2.HEADERS, 1).endsStream());
        readSlowly(client);
    }

    /** At about 250 KB/s, until the client is closed. */
    private static void readSlowly(RawHttp2 client) {
        new Thread(() -> {
                    try {
                        while (true) {
                            int bytes = client.await(RawHttp2.DATA, 1).payload().length;
                            if (bytes > 0) {
                                Poll.pause(Duration.ofMillis(bytes / 250));
                                client.openWindow(0, bytes);
                                client.openWindow(1, bytes);
                            }
                        }
                    } catch (IOException e) {
                        // the test is over
                    }
                })
                .start();
    }

    private RawHttp2 connect() throws IOException {
        RawHttp2 client = new RawHttp2(TestTls.connect(node.port()));
        clients.add(client);
        return client;
    }

    private void leave() throws IOException {
        for (RawHttp2 client : clients) {
            client.close();
        }
    }

    private void put(String key, int bytes) {
        assertEquals(201, node.status("PUT", "/v1/kv/" + key, "x".repeat(bytes)));
    }
}
