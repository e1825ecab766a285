package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.etcd.LeaseGrantRequest;
import io.trivet.etcd.LeaseGrantResponse;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.LeaseKeepAliveResponse;
import io.trivet.etcd.WatchResponse;
import io.trivet.testing.RawHttp2;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test says when the heap is nearly full. */
@Tag("gate")
class HeapBreakerTest {
    private static final String LARGE = "x".repeat(100_000);

    private final AtomicReference<Heap.Listener> heap = new AtomicReference<>();
    private TestNode node;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        node = TestNode.withHeap(folder, heap::set);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void when_theHeapIsNearlyFull_then_onlySmallRequestsAreAdmitted_untilItHasRoom() {
        assertEquals(201, node.status("PUT", "/v1/kv/large", LARGE));
        assertEquals(201, node.status("PUT", "/v1/kv/larger", LARGE.repeat(5)));

        heap.get().collected(true);

        assertRefused(node.send("PUT", "/v1/kv/large", LARGE + "!"));
        assertRefused(node.send("GET", "/v1/kv/large", null));
        assertRefused(node.send("GET", "/v1/kv/larger", null));
        assertRefused(node.send("GET", "/v1/kv/none?wait=10s", null));
        assertRefused(node.send("GET", "/v1/watch?key=k", null));
        assertEquals(201, node.status("PUT", "/v1/kv/small", "x".repeat(60_000)));
        assertEquals(200, node.status("GET", "/v1/kv/small", null));
        assertEquals(200, node.status("GET", "/readyz", null));
        assertEquals(1, node.metric("trivet_heap_full_total"));

        heap.get().collected(false);

        assertEquals(LARGE, node.send("GET", "/v1/kv/large", null).body());
        assertEquals(204, node.status("PUT", "/v1/kv/large", LARGE));
    }

    @Test
    void when_theHeapIsNearlyFull_then_theConnectionThatHoldsMostIsClosed_andOthersStay() throws Exception {
        try (RawGrpc much = new RawGrpc(node.port());
                RawGrpc little = new RawGrpc(node.port());
                RawGrpc idle = new RawGrpc(node.port())) {
            watch(much, much.begin(RawGrpc.WATCH), 100);
            int stream = little.begin(RawGrpc.WATCH);
            watch(little, stream, 1);
            watch(little, little.begin(RawGrpc.WATCH), 1);
            idle.put(RawGrpc.putOf("other", "v"));

            heap.get().collected(true);

            much.http2.awaitClose();
            node.awaitMetric("trivet_watches 2.0");
            idle.put(RawGrpc.putOf("k", "v"));
            assertNotNull(little.next(stream).message());
        }
    }

    @Test
    void when_connectionsAreClosedForTheirMemory_then_theirWaitsEndAtOnce() throws Exception {
        String poll = "/v1/kv/none?wait=60s";
        try (RawHttp http1 = new RawHttp(node.port());
                RawHttp2 http2 = new RawHttp2(TestTls.connect(node.port()))) {
            http1.send("GET " + poll + " HTTP/1.1\r\nHost: x\r\n\r\n");
            http2.get(poll);
            node.awaitMetric("trivet_reads_waiting 2.0");

            heap.get().collected(true);
            node.awaitMetric("trivet_reads_waiting 1.0");
            heap.get().collected(true);
            node.awaitMetric("trivet_reads_waiting 0.0");
        }
    }

    @Test
    void when_theHeapIsNearlyFull_then_leasesAreRenewed_onOldStreamsAndNewOnes() throws Exception {
        try (RawGrpc client = new RawGrpc(node.port())) {
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
            client.call("/etcdserverpb.Lease/LeaseGrant", grant, LeaseGrantResponse.parser());
            int stream = client.begin(RawGrpc.KEEP_ALIVE);
            renew(client, stream);

            heap.get().collected(true);

            renew(client, stream);
            renew(client, client.begin(RawGrpc.KEEP_ALIVE));
        }
    }

    private static void renew(RawGrpc client, int stream) throws IOException {
        client.send(stream, LeaseKeepAliveRequest.newBuilder().setID(7).build());
        assertTrue(client.next(stream).as(LeaseKeepAliveResponse.parser()).getTTL() > 0);
    }

    private static void watch(RawGrpc client, int stream, int watches) throws IOException {
        for (int i = 0; i < watches; i++) {
            client.send(stream, RawGrpc.watchOf("k"));
            assertTrue(client.next(stream).as(WatchResponse.parser()).getCreated());
        }
    }

    private static void assertRefused(HttpResponse<String> response) {
        assertEquals(503, response.statusCode());
        assertTrue(response.body().contains("heap is nearly full"), response::body);
    }
}
