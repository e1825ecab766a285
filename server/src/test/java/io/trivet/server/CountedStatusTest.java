package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.trivet.etcd.CampaignRequest;
import io.trivet.etcd.LockRequest;
import io.trivet.testing.Poll;
import io.trivet.testing.RawHttp2;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a failure of the cluster is counted with a status from 500 on, as alerts go by these. */
class CountedStatusTest {
    private static final String RECORD = "/v1/kv/{key}";
    private static final String LOCK = "/v3lockpb.Lock/Lock";
    private static final String CAMPAIGN = "/v3electionpb.Election/Campaign";

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestNode.settled(folder, "raft.election_timeout=20s");
    }

    @Test
    void when_aClientStopsWaitingForALock_then_itCountsAsHavingGivenUp() throws Exception {
        assertEquals(200, node.status("POST", "/v1/locks/held", "{\"ttl\":\"1h\"}"));
        String body = "{\"ttl\":\"1h\",\"wait\":\"60s\"}";
        try (RawHttp client = new RawHttp(node.port())) {
            client.send("POST /v1/locks/held HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(body.length(), body));
            node.awaitMetric("trivet_locks_waiting 1.0");
        }
        assertEquals(List.of("200", "499"), awaitStatuses(node.port(), "/v1/locks/{key}", 2));
    }

    @Test
    void when_clientsOfEtcdStopWaiting_then_theyCountAsHavingGivenUp() throws Exception {
        ByteString name = ByteString.copyFromUtf8("name");
        String json = "{\"name\":\"bmFtZQ==\"}";
        assertEquals(200, node.status("POST", "/v3/election/campaign", json));
        cancelWhileWaiting(LOCK, LockRequest.newBuilder().setName(name).build());
        cancelWhileWaiting(CAMPAIGN, CampaignRequest.newBuilder().setName(name).build());
        try (RawHttp client = new RawHttp(node.port())) {
            client.send("POST /v3/lock/lock HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(json.length(), json));
            node.awaitMetric("trivet_reads_waiting 1.0");
        }
        assertEquals(List.of("499"), awaitStatuses(node.port(), "/v3/lock/lock", 1));
        node.awaitMetric("grpc_server_handled_total{grpc_code=\"Canceled\",grpc_method=\"Lock\","
                + "grpc_service=\"v3lockpb.Lock\",grpc_type=\"unary\"} 2.0");
    }

    private static void cancelWhileWaiting(String method, Message message) throws Exception {
        try (RawGrpc client = new RawGrpc(node.port())) {
            int call = client.request(method, message);
            node.awaitMetric("trivet_reads_waiting 1.0");
            client.http2.reset(call);
            assertEquals(List.of("499"), awaitStatuses(node.port(), method, 1));
            node.awaitMetric("trivet_reads_waiting 0.0");
        }
    }

    @Test
    void when_nobodyIsElected_then_thatCountsAsNotFound() throws Exception {
        assertEquals(500, node.status("POST", "/v3/election/leader", "{\"name\":\"bm9uZQ==\"}"), "as etcd does");
        assertEquals(List.of("404"), awaitStatuses(node.port(), "/v3/election/leader", 1));
    }

    @Test
    void when_aShortTimeoutPassesAtAReadyNode_then_theClientCountsAsHavingGivenUp() throws Exception {
        assertEquals(504, node.status("GET", "/v1/kv/a?timeout=5ms", null, "Kv-Min-Revision", "999999"));
        assertEquals(List.of("499"), awaitStatuses(node.port(), RECORD, 1));
        assertEquals(0, node.metric("trivet_operations_refused_total{reason=\"behind\"}"));
    }

    /** An overloaded cluster stays ready, and its clients may all have such timeouts. */
    @Test
    void when_aHeartbeatIntervalPassesAtAReadyNode_then_theFailureCounts(@TempDir Path folder) throws Exception {
        try (TestNode own = TestNode.settled(folder, "raft.election_timeout=1s")) {
            assertEquals(504, own.status("GET", "/v1/kv/a?timeout=100ms", null, "Kv-Min-Revision", "999999"));
            assertEquals(List.of("504"), awaitStatuses(own.port(), RECORD, 1));
            assertEquals(1, own.metric("trivet_operations_refused_total{reason=\"behind\"}"));
        }
    }

    @Test
    @Tag("gate")
    void when_writesHaveTooShortATimeout_then_noneCountsAsUnknown(@TempDir Path folder) throws Exception {
        try (TestCluster cluster = new TestCluster(folder)) {
            for (int member = 0; member < TestCluster.MEMBERS; member++) {
                int asked = member;
                String value = "v".repeat(1 << 20);
                Poll.until(() ->
                        cluster.ask(asked, "PUT", "/v1/kv/a?timeout=1ms", value).status() == 504);
                Poll.until(() -> statuses(cluster.port(asked), RECORD).contains("499"));
                assertEquals("499", statuses(cluster.port(asked), RECORD).getLast());
                assertTrue(cluster.ask(asked, "GET", "/metrics", "")
                        .text()
                        .contains("\ntrivet_writes_unknown_total 0.0\n"));
            }
        }
    }

    @Test
    @Tag("gate")
    void when_theQuorumIsLost_then_failuresCount_evenIfTheirClientsHaveGivenUp(@TempDir Path folder) throws Exception {
        try (TestCluster cluster =
                new TestCluster(folder, null, "raft.election_timeout=1s", "raft.freshness_probe_interval=100ms")) {
            cluster.stop(1);
            cluster.stop(2);
            Poll.until(() -> cluster.ask(0, "GET", "/readyz", "").status() == 503);

            int status = cluster.ask(0, "PUT", "/v1/kv/a?timeout=5ms", "").status();
            assertTrue(status == 503 || status == 504, "status " + status);
            assertEquals(List.of(String.valueOf(status)), awaitStatuses(cluster.port(0), RECORD, 1));

            try (RawGrpc client = new RawGrpc(cluster.port(0))) {
                client.http2.post(1, "/v1/leases?timeout=1s");
                client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, 1, "{\"ttl\":\"1h\"}");
                client.http2.post(3, "/v1/kv/none/?timeout=5ms");
                client.http2.send(RawHttp2.DATA, RawHttp2.END_STREAM, 3, "");
                awaitStatuses(cluster.port(0), RECORD, 2); // so the request before it waits for the cluster
                client.http2.reset(1);
                assertTrue(awaitStatuses(cluster.port(0), "/v1/leases", 1)
                        .getFirst()
                        .matches("50[34]"));
            }
        }
    }

    /** Waits until a route has this many series of requests, and returns their statuses. */
    private static List<String> awaitStatuses(int port, String route, int series) throws Exception {
        Poll.until(() -> statuses(port, route).size() >= series);
        return statuses(port, route);
    }

    private static List<String> statuses(int port, String route) throws Exception {
        return RawHttp.ask(port, "GET", "/metrics", "")
                .text()
                .lines()
                .filter(line -> line.startsWith("trivet_http_request_seconds_count{"))
                .filter(line -> line.contains("route=\"" + route + "\""))
                .map(line -> line.replaceAll(".*status=\"(\\d+)\".*", "$1"))
                .sorted()
                .toList();
    }
}
