package io.trivet.bench.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.trivet.testing.Poll;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node has of etcd beside its calls: streams over WebSocket, and metrics. Each is compared with a real etcd. */
@Tag("release:etcd")
class EtcdWebSocketAndMetricsIT {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Metrics with etcd's names; Micrometer adds a maximum to each histogram. */
    private static final Pattern OF_ETCD =
            Pattern.compile("(?!\\w+_max )(etcd_|grpc_|process_resident_|process_\\w+_fds ).*");

    @AutoClose
    private static Systems systems;

    private static URI etcd;
    private static URI trivet;

    @BeforeAll
    static void start() {
        systems = new Systems();
        etcd = systems.etcd("websocket-etcd").nodes().get(0);
        trivet = systems.trivet(1).nodes().get(0);
    }

    @Test
    void when_aClientWatchesAsVitastorDoes_then_itGetsTheSameMessages() throws Exception {
        assertEquals(watched(etcd), watched(trivet));
    }

    /** The keys are a and b, in base64. */
    private static List<JsonNode> watched(URI node) throws Exception {
        List<JsonNode> heard = new ArrayList<>();
        Call watch = new Call(node, "/v3/watch");
        heard.add(watch.ask("{'create_request':{'key':'YQ==','range_end':'Yg==','start_revision':0,'watch_id':1}}"));
        post(node, "/v3/kv/put", "{'key':'YQ==','value':'" + "AAAA".repeat(50_000) + "'}");
        heard.add(watch.next());
        post(node, "/v3/kv/put", "{'key':'Yg==','value':'Yg=='}");
        heard.add(watch.ask("{'create_request':{'key':'Yg==','start_revision':'1','watch_id':2}}"));
        heard.add(watch.next());
        post(node, "/v3/kv/deleterange", "{'key':'YQ=='}");
        heard.add(watch.next());
        heard.add(watch.ask("{'cancel_request':{'watch_id':2}}"));
        heard.add(watch.ask("{'progress_request':{}}"));

        post(node, "/v3/lease/grant", "{'ID':7,'TTL':600}");
        Call renewals = new Call(node, "/v3/lease/keepalive");
        heard.add(promptRenewal(renewals));
        heard.add(renewals.ask("{'ID':8}"));
        watch.socket.abort();
        renewals.socket.abort();
        return heard;
    }

    /** A renewal that a busy machine delays returns only what is left of the TTL. */
    private static JsonNode promptRenewal(Call renewals) throws Exception {
        List<JsonNode> answers = new ArrayList<>();
        Poll.until("a renewal returns the whole TTL", PATIENCE, () -> {
            answers.add(renewals.ask("{'ID':7}"));
            return answers.getLast().at("/result/TTL").asInt() == 600;
        });
        return answers.getLast();
    }

    @Test
    void when_aMetricHasANameOfEtcd_then_itHasItsLabelsAndBuckets() throws Exception {
        Set<String> etcds = series(etcd);
        Set<String> ours = series(trivet);
        List<String> needed = List.of(
                "etcd_server_has_leader",
                "etcd_server_leader_changes_seen_total",
                "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"8.192\"}",
                "process_resident_memory_bytes");
        assertTrue(ours.containsAll(needed), ours::toString);
        ours.removeAll(etcds);
        ours.removeIf(series -> series.matches(".*\"(AuthStatus|RangeStream|grpc.health.v1.Health)\".*")); // not in 3.4
        ours.removeIf(series -> series.contains("\"v3lockpb.") || series.contains("\"v3electionpb.")); // from first use
        ours.removeIf(series -> series.contains("\"trivet.Migration\""));
        assertEquals(Set.of(), ours);
    }

    /** Each name with its labels. */
    private static Set<String> series(URI node) throws Exception {
        return HTTP.send(HttpRequest.newBuilder(node.resolve("/metrics")).build(), BodyHandlers.ofLines())
                .body()
                .filter(OF_ETCD.asMatchPredicate())
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void post(URI node, String path, String json) throws Exception {
        HttpResponse<String> answer = HTTP.send(
                HttpRequest.newBuilder(node.resolve(path))
                        .POST(BodyPublishers.ofString(json.replace('\'', '"')))
                        .build(),
                BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer.body());
    }

    /** A call over WebSocket. In what it sends, an apostrophe stands for a quotation mark. */
    private static final class Call implements WebSocket.Listener {
        private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        private final StringBuilder parts = new StringBuilder();
        private final WebSocket socket;

        Call(URI node, String path) {
            socket = HTTP.newWebSocketBuilder()
                    .buildAsync(URI.create("ws://" + node.getAuthority() + path), this)
                    .join();
        }

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            parts.append(part);
            if (isLast) {
                messages.add(parts.toString());
                parts.setLength(0);
            }
            return WebSocket.Listener.super.onText(from, part, isLast);
        }

        JsonNode ask(String json) throws Exception {
            socket.sendText(json.replace('\'', '"'), true).join();
            return next();
        }

        /** Without what differs from cluster to cluster. */
        JsonNode next() throws Exception {
            String text = messages.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertNotNull(text, "no message has come");
            JsonNode message = JSON.readTree(text);
            assertTrue(message.has("result"), text);
            ((ObjectNode) message.at("/result/header")).retain("revision");
            return message;
        }
    }
}
