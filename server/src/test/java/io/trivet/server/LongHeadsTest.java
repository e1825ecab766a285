package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests whose URL is long, and arrives in pieces. There is memory for six such heads at a time. */
@Tag("gate")
class LongHeadsTest {
    private static final String MEMORY = "trivet_http_request_memory_bytes";
    private static final String PATH = "/v1/kv/" + "%C3%A4".repeat(16_000);
    private static final String BEGINNING = "GET " + PATH.substring(0, 30_000);
    private static final String REST = PATH.substring(30_000) + " HTTP/1.1\r\nHost: x\r\n\r\n";
    private static final String LARGE = " ".repeat(3_500_000) + "{\"then\":[{\"op\":\"get\",\"key\":\"k\"}]}";
    private static final int CONTINUATION = 9;
    private static final int SIX_HEADS = 6 << 20;

    private final List<AutoCloseable> clients = new ArrayList<>();
    private TestNode node;

    @TempDir
    private Path folder;

    @AfterEach
    void allIsGivenBack() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        node.awaitMetric(MEMORY + " 0.0");
        node.close();
    }

    @Test
    void when_moreArriveThanFit_then_theyTakeTurns_andSmallRequestsPass() throws Exception {
        start();
        List<RawHttp> heads = begin(100);
        assertTrue(node.metric(MEMORY) <= 8 << 20);
        assertEquals(201, node.status("PUT", "/v1/kv/small", "v"));

        for (RawHttp head : heads) {
            head.send(REST);
        }

        for (RawHttp head : heads) {
            assertEquals(404, head.read().status());
        }
        heads.getFirst().send(BEGINNING + REST);
        assertEquals(404, heads.getFirst().read().status(), "the connection is kept");
    }

    @Test
    void when_aHeadWaitsForMemory_then_thatIsNotItsClientsTime() throws Exception {
        start("http.request_header_timeout=1s");
        RawHttp upload = connect();
        upload.send("POST /v1/txn HTTP/1.1\r\nHost: x\r\nContent-Length: " + (8 << 20) + "\r\n\r\n");
        Poll.until(() -> node.metric(MEMORY) > 8 << 20);
        RawHttp head = connect();
        head.send(BEGINNING + REST);
        for (int i = 0; i < 40; i++) {
            upload.send(" ".repeat(16_000));
            Poll.pause(Duration.ofMillis(50));
        }

        upload.close();

        assertEquals(404, head.read().status());
    }

    @Test
    void when_headsStall_then_theyAreRefused_onceAnotherNeedsTheirMemory() throws Exception {
        start();
        List<RawHttp> stalled = begin(6);
        RawHttp other = connect();

        other.send("POST /v1/txn HTTP/1.1\r\nHost: x\r\nContent-Length: " + LARGE.length() + "\r\n\r\n" + LARGE);

        assertEquals(200, other.read().status());
        RawHttp.Answer refusal = stalled.getFirst().read();
        assertEquals(503, refusal.status());
        assertTrue(refusal.text().contains("\"outcome\":\"not_applied\""), refusal::text);
    }

    /** They drain at once, and not a few at each check for closed connections. */
    @Test
    void when_clientsLeaveWithinTheirHeads_then_othersAreServed() throws Exception {
        start();
        for (RawHttp head : begin(300)) {
            head.close();
        }

        assertEquals(200, node.status("POST", "/v1/txn?timeout=20s", LARGE));
    }

    @Test
    void when_aLongHeadIsRefused_then_itHoldsNoReservationWhileItsBodyIsAwaited() throws Exception {
        start();
        RawHttp client = connect();

        client.send("PUT " + PATH + " HTTP/1.1\r\nHost: x\r\nContent-Length: 9999999\r\n\r\n");

        assertEquals(413, client.read().status());
        assertEquals(0, node.metric(MEMORY));
    }

    @Test
    void when_largePutsArePipelinedWithOtherRequests_then_allAreServed() throws Exception {
        start();
        String put = "PUT " + PATH + " HTTP/1.1\r\nHost: x\r\nContent-Length: 900000\r\n\r\n" + "v".repeat(900_000);
        String head = "HEAD " + PATH + " HTTP/1.1\r\nHost: x\r\n\r\n"; // a thread for large reads responds
        RawHttp client = connect();

        Thread.startVirtualThread(() -> assertDoesNotThrow(() -> client.send((put + head).repeat(3))));

        for (int i = 0; i < 3; i++) {
            assertEquals(i == 0 ? 201 : 204, client.read().status());
            assertEquals(200, client.read(true).status());
        }
    }

    @Test
    void when_aBlockOfHeadersIsUnfinished_then_itCounts() throws Exception {
        start();
        RawHttp2 client = new RawHttp2(TestTls.connect(node.port()));
        clients.add(client);
        client.hold();
        client.get(PATH.substring(0, 30_007));
        String block = client.takeHeld().substring(9);
        client.send(RawHttp2.HEADERS, RawHttp2.END_STREAM, 1, block.substring(0, 10_000));
        client.send(CONTINUATION, 0, 1, block.substring(10_000, 20_000));
        Poll.until(() -> node.metric(MEMORY) > 20_000);

        client.send(CONTINUATION, RawHttp2.END_HEADERS, 1, block.substring(20_000));

        client.await(RawHttp2.HEADERS, 1);
        node.awaitMetric(MEMORY + " 0.0");
        client.send(RawHttp2.HEADERS, RawHttp2.END_STREAM, 3, block.substring(0, 10_000));
        client.send(CONTINUATION, 0, 3, block.substring(10_000, 20_000));
        Poll.until(() -> node.metric(MEMORY) > 20_000); // until the connection closes
    }

    private void start(String... settings) throws Exception {
        List<String> all = new ArrayList<>(
                List.of("limits.max_inflight_bytes=8MiB", "limits.max_value=1MiB", "http.request_header_timeout=1m"));
        all.addAll(List.of(settings));
        node = TestNode.ready(folder, all.toArray(String[]::new));
    }

    /** Returns once they have filled the memory. */
    private List<RawHttp> begin(int count) throws IOException {
        List<RawHttp> heads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            heads.add(connect());
            heads.getLast().send(BEGINNING.substring(0, 1)); // all handshakes first, or the first heads would stall
        }
        for (RawHttp head : heads) {
            head.send(BEGINNING.substring(1));
        }
        Poll.until(() -> node.metric(MEMORY) > SIX_HEADS);
        return heads;
    }

    private RawHttp connect() throws IOException {
        RawHttp client = new RawHttp(node.port());
        clients.add(client);
        return client;
    }
}
