package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import io.trivet.testing.RawHttp2.Frame;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of HTTP/2 that stop, vanish or cancel: others are served, and so is what else they ask on the same connection. */
class QuietClientTest {
    private static final int MIB = 1 << 20;
    private static final int MAX_CONNECTIONS = 80;

    @TempDir
    private Path folder;

    private TestNode node;
    private final List<AutoCloseable> clients = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        start("node", "75s");
    }

    private void start(String name, String idleTimeout) throws Exception {
        node = TestNode.ready(
                folder.resolve(name),
                "limits.max_value=1MiB",
                "limits.max_inflight_bytes=16MiB",
                "http.max_connections=" + MAX_CONNECTIONS,
                "http.request_body_timeout=1s",
                "http.idle_timeout=" + idleTimeout);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        node.close();
    }

    private RawHttp2 connect() throws IOException {
        RawHttp2 client = new RawHttp2(TestTls.connect(node.port()));
        clients.add(client);
        return client;
    }

    @Test
    @Tag("gate")
    void when_bodiesNeverCome_then_theirMemoryComesBackWithTheAnswers() throws Exception {
        RawHttp2 client = connect();
        for (int stream = 1; stream < 64; stream += 2) {
            client.post(stream, "/v1/kv/quiet/");
        }
        for (int ended = 0; ended < 32; ) {
            ended += client.next().endsStream() ? 1 : 0;
        }
        assertEquals(201, put("a", "x".repeat(MIB)));
        client.get(101, "/livez");
        assertTrue(client.await(RawHttp2.HEADERS, 101).isOk(), "the connection is as good as before");
    }

    @Test
    void when_requestsWithShortBodiesOfUnknownLengthWait_then_thereIsMemoryForOthers() throws Exception {
        assertEquals(200, node.status("POST", "/v1/locks/held", "{\"ttl\":\"1h\"}"));
        RawHttp2 client = connect();
        for (int waiting = 1; waiting <= 8; waiting++) {
            int stream = 2 * waiting - 1;
            client.post(stream, "/v1/locks/held");
            client.send(RawHttp2.DATA, RawHttp2.END_STREAM, stream, "{\"ttl\":\"60s\",\"wait\":\"60s\"}");
            node.awaitMetric("trivet_locks_waiting " + waiting + ".0");
        }
    }

    @Test
    void when_longBodiesOfUnknownLengthComeSlowly_then_noneWaitsForAnother() throws Exception {
        node.close();
        node = TestNode.ready(folder.resolve("defaults"), "limits.max_inflight_bytes=16MiB");
        String chunk = "10000\r\n" + " ".repeat(0x10000) + "\r\n";
        Deque<Socket> uploads = new ArrayDeque<>();
        for (int i = 0; i < 8; i++) {
            Socket upload = TestTls.connect(node.port());
            clients.add(upload);
            uploads.push(upload);
            upload.getOutputStream()
                    .write(("POST /v1/txn HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk)
                            .getBytes(StandardCharsets.US_ASCII));
        }
        node.awaitMetric("trivet_http_requests_in_flight 9.0");

        String json = "{\"then\":[{\"op\":\"get\",\"key\":\"k\"}]}";
        String rest = chunk + Integer.toHexString(json.length()) + "\r\n" + json + "\r\n0\r\n\r\n";
        for (Socket upload : uploads) { // the newest first
            upload.getOutputStream().write(rest.getBytes(StandardCharsets.US_ASCII));
            assertEquals("HTTP/1.1 200", new String(upload.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
        }
    }

    @Test
    void when_uploadsPause_then_theyGiveWay_andGoOnLater() throws Exception {
        node.close();
        node = TestNode.ready(folder.resolve("defaults"), "limits.max_inflight_bytes=16MiB");
        byte[] head = ("PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + MIB + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        List<Socket> uploads = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            Socket upload = TestTls.connect(node.port());
            clients.add(upload);
            uploads.add(upload);
            upload.getOutputStream().write(head);
            upload.getOutputStream().write(new byte[30_000]);
        }
        node.awaitMetric("trivet_http_requests_in_flight 15.0");

        assertEquals(201, put("a", "x".repeat(MIB)));

        for (Socket upload : uploads) {
            upload.getOutputStream().write(new byte[MIB - 30_000]);
            assertEquals("HTTP/1.1 204", new String(upload.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
        }
    }

    @Test
    @Tag("gate")
    void when_theBodyStopsWithinAFrame_then_theRequestEndsAsSoonAsTheFrameDoes() throws Exception {
        RawHttp2 client = connect();
        client.get(1, "/v1/kv/none?wait=60s"); // keeps the connection open
        client.post(3, "/v1/kv/quiet/");
        client.send("\0\0\5\0\0\0\0\0\3");
        client.await(RawHttp2.RST_STREAM, 3);
        client.send("hello");
        node.awaitMetric("trivet_http_requests_in_flight 2.0"); // the one that waits, and this
    }

    @Test
    @Tag("gate")
    void when_answersAreNotRead_then_othersGetTheirsSoon() throws Exception {
        assertEquals(201, put("large", "x".repeat(MIB)));
        RawHttp2 client = connect();
        for (int stream = 1; stream < 64; stream += 2) {
            client.get(stream, "/v1/kv/large");
        }
        node.awaitMetric("trivet_http_requests_in_flight 33.0"); // twice as many as there is memory for, and this
        awaitStatus(200, "/v1/kv/large");
    }

    /** Together they would take all memory that there is for long messages. */
    @Test
    @Tag("gate")
    void when_watchesAreNotRead_then_othersHearOfTheChange() throws Exception {
        RawHttp2 client = connect();
        int watches = 70;
        for (int i = 0; i < watches; i++) {
            client.get(2 * i + 1, "/v1/watch?key=large");
        }
        node.awaitMetric("trivet_watches " + watches + ".0");
        assertEquals(201, put("large", "x".repeat(MIB)));
        try (WatchClient reading = new WatchClient(node.port(), "key=large&from=oldest")) {
            assertEquals(200, reading.status());

            assertTrue(reading.nextData().data().length() > MIB);
        }
    }

    @Test
    @Tag("gate")
    void when_connectionsAreIdle_then_aProbeGetsThrough_andTheyAreClosed() throws Exception {
        node.close();
        start("impatient", "3s");
        for (int i = 0; i < MAX_CONNECTIONS; i++) {
            connect();
        }
        awaitStatus(200, "/livez");
        RawHttp2 cancelled = connect();
        cancelled.get("/v1/kv/none?wait=60s");
        cancelled.reset();
        cancelled.ping();
        cancelled.awaitClose();
        for (AutoCloseable client : clients) {
            ((RawHttp2) client).awaitClose();
        }
    }

    @Test
    @Tag("gate")
    void when_clientCancelsManyRequests_then_itsOthersGoOn() throws Exception {
        RawHttp2 client = connect();
        client.get("/v1/kv/none?wait=2s");
        int stream = 3;
        for (int i = 0; i < 1_000; i++) {
            client.post(stream, "/v1/kv/cancelled/");
            client.send(RawHttp2.DATA, 0, stream, "part");
            client.reset(stream);
            client.send(RawHttp2.DATA, 0, stream, "x".repeat(1_000)); // as grpc-java does
            stream += 2;
        }
        client.reset(stream + 1_000); // never opened, as gRPC's C core does
        client.send(RawHttp2.GOAWAY, 0, 0, "\0".repeat(8));
        Frame answer = client.await(RawHttp2.HEADERS, 1);
        assertTrue(!answer.isOk() && !answer.endsStream(), "a 404 once the wait is over");
        client.post(stream, "/v1/kv/whole/");
        client.send(RawHttp2.DATA, RawHttp2.END_STREAM, stream, "whole");
        client.await(RawHttp2.HEADERS, stream);
        assertTrue(RawHttp.exchange(node.port(), "GET /v1/kv?prefix=&keys_only=true HTTP/1.0\r\n\r\n")
                .text()
                .contains("\"key\":\"whole/"));
    }

    @Test
    void when_clientTakesTurnsWithUploadsThatItCancels_then_itCanStillSend() throws Exception {
        RawHttp2 client = connect();
        int stream = 1;
        for (int i = 0; i < 100; i++) { // 1.6 MB, where the connection's first window is 64 KB
            client.post(stream, "/v1/kv/cancelled/");
            client.send(RawHttp2.DATA, 0, stream, "x".repeat(16_000));
            client.reset(stream);
            stream += 2;
        }
        int window = RawHttp2.INITIAL_WINDOW - 1_600_000;
        while (window < RawHttp2.INITIAL_WINDOW) {
            byte[] opened = client.await(8, 0).payload();
            window += java.nio.ByteBuffer.wrap(opened).getInt();
        }
    }

    private int put(String key, String value) throws IOException {
        return RawHttp.ask(node.port(), "PUT", "/v1/kv/" + key, value).status();
    }

    private void awaitStatus(int status, String path) throws Exception {
        String get = "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        Poll.until(() -> RawHttp.status(node.port(), get) == status);
    }
}
