package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.testing.RawHttp2;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests whose head has come, and whose body never does. */
class UnfinishedRequestTest {
    private static final String SET = "/v1/kv/{key}";

    @TempDir
    private Path folder;

    @Test
    void when_theClientLeaves_then_itsRequestsEndAtOnce_andCountAsLeft() throws Exception {
        try (TestNode node = TestNode.ready(folder, "http.request_body_timeout=10m")) {
            try (RawGrpc client = new RawGrpc(node.port())) {
                client.begin(RawGrpc.PUT);
                client.http2.send(RawHttp2.DATA, 0, client.begin(RawGrpc.RANGE), "\0\0\0\0\7part");
                client.http2.post(5, "/v1/kv/half/");
                int cancelled = 7;
                client.http2.post(cancelled, "/v3/kv/put");
                node.awaitMetric("trivet_http_requests_in_flight 5.0"); // these, and the scrape
                client.http2.reset(cancelled);
                awaitCounted(node, "POST", "/v3/kv/put", 499);
            }
            awaitCounted(node, "POST", RawGrpc.PUT, 499);
            awaitCounted(node, "POST", RawGrpc.RANGE, 499);
            awaitCounted(node, "POST", SET, 499);

            try (RawHttp client = new RawHttp(node.port())) {
                client.send("PUT /v1/kv/half HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nhello");
                node.awaitMetric("trivet_http_requests_in_flight 2.0");
            }
            awaitCounted(node, "PUT", SET, 499);
        }
    }

    @Test
    void when_theClientStays_then_itsCallCountsAsLate_andNotAsOverload() throws Exception {
        try (TestNode node = TestNode.ready(folder, "http.request_body_timeout=100ms")) {
            try (RawGrpc client = new RawGrpc(node.port())) {
                assertEquals(
                        "8 etcdserver: too many requests",
                        client.next(client.begin(RawGrpc.PUT)).end());
            }
            awaitCounted(node, "POST", RawGrpc.PUT, 408);
        }
    }

    private static void awaitCounted(TestNode node, String method, String route, int status) throws Exception {
        node.awaitMetric("trivet_http_request_seconds_count{method=\"%s\",route=\"%s\",status=\"%d\"} 1"
                .formatted(method, route, status));
    }
}
