package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.server.tls.CertificateAuthority;
import io.trivet.testing.Poll;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code GET /metrics} of a live node: what it counts, and that docs/metrics.md and the dashboard tell of the same. */
class MetricsTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Path DOCS = Path.of("..", "docs", "metrics.md");
    private static final Path DASHBOARD = Path.of("..", "conf", "grafana-dashboard.json");
    private static final Path ALERTS = Path.of("..", "conf", "alerts.yaml");
    private static final String OWN = "(?:trivet|etcd|grpc)_\\w+";
    private static final Pattern DOCUMENTED = Pattern.compile("^\\| `(" + OWN + ")` \\| (\\w+) \\|", Pattern.MULTILINE);
    private static final Pattern TYPE = Pattern.compile("^# TYPE (\\w+) (\\w+)$", Pattern.MULTILINE);
    private static final Pattern SAMPLE = Pattern.compile("^([a-z_][a-z0-9_]*)(\\{.*})? (\\S+)$");

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("tests", Duration.ofDays(1));
        Path ca = folder.resolve("ca.crt");
        authority.own().write(ca, folder.resolve("ca.key"));
        List<String> settings = new ArrayList<>(TestTls.write(authority, folder, "raft"));
        settings.addAll(
                List.of("raft.tls.ca=" + ca, "limits.max_value=1KiB", "audit.file=" + folder.resolve("audit.log")));
        settings.add("auth.open_metrics=false"); // for the series of quotas
        node = TestNode.settled(folder, settings.toArray(String[]::new));
        assertEquals(200, node.status("PUT", "/v1/quotas?prefix=q/", "{\"max_bytes\":1,\"max_keys\":1}"));
        // The log begins with an entry of Raft's own; the next ones, which tell who is a member and the cluster's
        // level, may be on their way.
        Poll.until(() -> samples().get("trivet_raft_applied_index") >= 3);
    }

    @Test
    void when_requestsAreAnswered_then_eachIsCountedOnce() throws Exception {
        Map<String, Double> before = samples();
        send("PUT", "/v1/kv/a", "value");
        send("PUT", "/v1/kv/b", "value");
        send("GET", "/v1/kv/a", null);
        send("GET", "/v1/kv/a?consistency=stale", null);
        send("GET", "/v1/kv/nobody", null);
        send("PUT", "/v1/kv/a", "x".repeat(2_000));
        send("GET", "/nowhere", null);
        Map<String, Double> after = samples();

        assertCounted(2, before, after, requests("/v1/kv/{key}", "PUT", 201));
        assertCounted(2, before, after, requests("/v1/kv/{key}", "GET", 200));
        assertCounted(1, before, after, requests("/v1/kv/{key}", "GET", 404));
        assertCounted(1, before, after, requests("/v1/kv/{key}", "PUT", 413));
        assertCounted(1, before, after, requests("none", "GET", 404));
        assertCounted(2, before, after, "trivet_read_stage_seconds_count{stage=\"barrier\"}");
        assertCounted(3, before, after, "trivet_read_stage_seconds_count{stage=\"memory\"}");
        for (String stage : Set.of("gathered", "queued", "appended", "replicated", "applied", "answered")) {
            assertCounted(2, before, after, "trivet_write_stage_seconds_count{stage=\"" + stage + "\"}");
        }
        assertCounted(2, before, after, "trivet_store_revision");
        assertCounted(2, before, after, "trivet_store_keys");
        assertCounted(2, before, after, "trivet_raft_applied_index");
    }

    @Test
    void when_nodeLeads_then_itSaysSo() throws Exception {
        Map<String, Double> samples = samples();
        assertEquals(1, samples.get("trivet_raft_leading"));
        assertEquals(1, samples.get("trivet_raft_leader_known"));
        assertTrue(samples.get("trivet_raft_term") >= 1);
    }

    @Test
    void when_prometheusHasSeveralClusters_then_theNodeNamesItsOwn() throws Exception {
        String info = "\ntrivet_build_info{cluster_id=\"" + node.config().clusterId() + "\",";
        assertTrue(scrape().contains(info), info);
    }

    /** Grafana makes {@code $__rate_interval} four times a query's interval, and otherwise assumes a scrape every 15 s. */
    @Test
    void when_theDashboardQueries_then_itSelectsOneCluster_andItsRatesSpanSeveralScrapes() throws Exception {
        List<JsonNode> queries = new ObjectMapper().readTree(DASHBOARD.toFile()).findParents("expr");
        assertFalse(queries.isEmpty());
        Pattern unscoped = Pattern.compile(
                "\\b(trivet|jvm|process)_\\w++(?!\\Q{job=\"$job\",namespace=\"$namespace\",instance=~\"$node\"\\E)");
        for (JsonNode query : queries) {
            String expression = query.path("expr").asText();
            assertFalse(unscoped.matcher(expression).find(), expression);
            assertEquals(
                    expression.contains("$__rate_interval") ? "1m" : "",
                    query.path("interval").asText(),
                    expression);
        }
    }

    @Test
    void when_etcdsDashboardAsks_then_itGetsTheFiguresOfThisNode() throws Exception {
        send("PUT", "/v1/kv/synced", "value");
        Map<String, Double> samples = samples();
        assertEquals(1, samples.get("etcd_server_has_leader"));
        assertEquals(1, samples.get("etcd_server_is_leader"));
        assertEquals(1, samples.get("etcd_server_leader_changes_seen_total"));
        assertEquals(0, samples.get("etcd_server_proposals_failed_total"));
        assertEquals(node.config().limits().maxStoreBytes(), samples.get("etcd_server_quota_backend_bytes"));
        assertTrue(samples.get("process_open_fds") < samples.get("process_max_fds"));
        if (OS.LINUX.isCurrentOs()) {
            assertTrue(samples.get("process_resident_memory_bytes") > 32 << 20, "a JVM takes more");
        }
        Map.of(
                        "etcd_server_proposals_applied_total", "trivet_raft_applied_index",
                        "etcd_server_proposals_committed_total", "trivet_raft_committed_index",
                        "etcd_mvcc_db_total_size_in_bytes", "trivet_store_tables_bytes",
                        "etcd_disk_wal_fsync_duration_seconds_count", "trivet_log_append_seconds_count")
                .forEach((etcds, ours) -> assertEquals(samples.get(ours), samples.get(etcds), etcds));
    }

    @Test
    void when_etcdsApiIsCalled_then_eachCallIsCountedWithItsCode() throws Exception {
        String range = "grpc_method=\"Range\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";
        String watch = "grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}";
        String renew = "grpc_method=\"LeaseKeepAlive\",grpc_service=\"etcdserverpb.Lease\",grpc_type=\"bidi_stream\"}";
        Map<String, Double> before = samples();
        assertEquals(0, before.get(handled("OK", watch)), "or the number of open streams has no value");
        send("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}");
        send("POST", "/v3/kv/range", "{\"key\":\"YQ==\",\"revision\":99999}");
        try (RawGrpc client = new RawGrpc(node.port())) {
            client.begin(RawGrpc.WATCH);
            client.end(client.begin(RawGrpc.KEEP_ALIVE));
            awaitOnce(handled("OK", renew));
            Map<String, Double> open = samples();
            assertCounted(1, before, open, "grpc_server_started_total{" + watch);
            assertCounted(0, before, open, handled("Canceled", watch));
        }
        awaitOnce(handled("Canceled", watch));
        awaitOnce(handled("OK", range));
        awaitOnce(handled("OutOfRange", range));
        assertCounted(2, before, samples(), "grpc_server_started_total{" + range);
    }

    private static String handled(String code, String labels) {
        return "grpc_server_handled_total{grpc_code=\"" + code + "\"," + labels;
    }

    private static void awaitOnce(String sample) throws Exception {
        Poll.until(() -> samples().getOrDefault(sample, 0.0) == 1);
    }

    @Test
    void when_metricsAreScraped_then_allAreDocumentedAndNoOthers() throws Exception {
        Map<String, String> documented = new TreeMap<>();
        Matcher row = DOCUMENTED.matcher(Files.readString(DOCS));
        while (row.find()) {
            documented.put(row.group(1), row.group(2));
        }
        assertEquals(documented, families());
    }

    @Test
    void when_dashboardOrAlertAsksForMetric_then_itIsThere() throws Exception {
        Set<String> asked = new TreeSet<>();
        Matcher name = Pattern.compile("\\b(trivet|jvm|process|system)_\\w+")
                .matcher(Files.readString(DASHBOARD) + Files.readString(ALERTS));
        while (name.find()) {
            asked.add(name.group());
        }
        send("GET", "/v1/kv/a", null); // there is no meter of requests, or of collections, before the first
        System.gc();
        await("jvm_gc_pause");
        await("trivet_raft_lag");
        Set<String> told = new TreeSet<>();
        samples().keySet().forEach(sample -> told.add(sample.replaceAll("\\{.*", "")));
        asked.removeAll(told);
        assertEquals(Set.of(), asked);
    }

    /** What {@code promtool check metrics} asks of names. */
    @Test
    void when_namesAreChecked_then_theyAreAsPrometheusHasThem() throws Exception {
        Matcher types = TYPE.matcher(scrape());
        Pattern unit = Pattern.compile(".*_(?:ns|us|ms|s|sec|b|kb|mb|gb)(?:_.*)?");
        while (types.find()) {
            String name = types.group(1);
            assertFalse(unit.matcher(name).matches(), name);
            assertEquals(types.group(2).equals("counter"), name.endsWith("_total"), name);
            assertFalse(name.endsWith("_count") || name.endsWith("_sum") || name.endsWith("_bucket"), name);
        }
    }

    /** The families of this software by name, with their types. Each has a line of help, and well-formed samples. */
    private static Map<String, String> families() throws Exception {
        await("trivet_raft_lag"); // a leader looks at its members' lag every two seconds
        String text = scrape();
        Map<String, String> families = new TreeMap<>();
        Matcher type = TYPE.matcher(text);
        while (type.find()) {
            String name = type.group(1);
            if (name.matches(OWN) && !name.endsWith("_max")) {
                families.put(name, type.group(2));
                assertTrue(text.contains("# HELP " + name + " "), name);
            }
        }
        return families;
    }

    private static void await(String name) throws Exception {
        Poll.until(() -> scrape().contains("\n" + name));
    }

    private static void assertCounted(int times, Map<String, Double> before, Map<String, Double> after, String sample) {
        assertEquals(times, after.getOrDefault(sample, 0.0) - before.getOrDefault(sample, 0.0), sample);
    }

    private static String requests(String route, String method, int status) {
        return "trivet_http_request_seconds_count{method=\"%s\",route=\"%s\",status=\"%d\"}"
                .formatted(method, route, status);
    }

    private static Map<String, Double> samples() throws Exception {
        Map<String, Double> samples = new TreeMap<>();
        for (String line : scrape().split("\n")) {
            if (!line.startsWith("#")) {
                Matcher sample = SAMPLE.matcher(line);
                assertTrue(sample.matches(), line);
                String labels = sample.group(2) == null ? "" : sample.group(2);
                samples.put(
                        sample.group(1) + labels,
                        Double.parseDouble(sample.group(3).replace("Inf", "Infinity")));
            }
        }
        return samples;
    }

    private static String scrape() throws Exception {
        HttpResponse<String> answer = send("GET", "/metrics", null);
        assertEquals(200, answer.statusCode());
        assertEquals(
                "text/plain; version=0.0.4; charset=utf-8",
                answer.headers().firstValue("Content-Type").orElseThrow());
        return answer.body();
    }

    private static HttpResponse<String> send(String method, String path, String body) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(node.uri(path))
                        .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }
}
