package io.trivet.server.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** For every key of the table a good value that is not the default. Together they make one good configuration. */
final class Samples {
    static final Map<String, String> GOOD = good();

    /** What must change along with a key so that the members still agree. */
    private static final Map<String, String> COMPANIONS = Map.of(
            "node_id", "members[].id",
            "members[].id", "node_id",
            "members[].raft", "raft.listen",
            "members[].http", "http.listen");

    /** What TLS cannot do without. */
    private static final List<String> TLS_FILES =
            List.of("http.tls.certificate", "http.tls.key", "raft.tls.certificate", "raft.tls.key", "raft.tls.ca");

    private Samples() {}

    /** The good value of a key by its path, with what it cannot do without. */
    static Map<String, String> of(String path) {
        Map<String, String> sample = new LinkedHashMap<>();
        sample.put(path, GOOD.get(path));
        String companion = COMPANIONS.get(path);
        if (companion != null) {
            sample.put(companion, GOOD.get(companion));
        }
        if (path.startsWith("audit.")) {
            sample.put("audit.file", GOOD.get("audit.file"));
        }
        if (path.equals("auth.client_certificates")) {
            sample.putAll(of("http.tls.client_ca"));
        }
        String section = path.substring(0, path.lastIndexOf('.') + 1);
        if (section.endsWith(".tls.")) {
            TLS_FILES.stream()
                    .filter(file -> file.startsWith(section))
                    .forEach(file -> sample.put(file, GOOD.get(file)));
        }
        if (path.equals("http.listen")) {
            sample.put(path, "0.0.0.0:8080"); // the port is that of the members' default
        }
        return sample;
    }

    /** No value of that key, whatever its type. */
    static String bad(String path) {
        boolean isPath = path.equals("data_dir")
                || path.equals("audit.file")
                || path.endsWith("_file")
                || (path.contains(".tls.") && !path.endsWith(".optional") && !path.endsWith("_names"));
        return isPath ? " " : "?!";
    }

    private static Map<String, String> good() {
        Map<String, String> good = new LinkedHashMap<>();
        good.put("node_id", "a-1");
        good.put("data_dir", "/var/lib/trivet");
        good.put("cluster_id", "orders.eu_1");
        good.put("trust_network", "true");
        good.put("members[].id", "a-1");
        good.put("members[].raft", "a-1.example.org:7001");
        good.put("members[].http", "10.1.2.3:8181");
        good.put("members[].observer", "true");
        good.put("cluster.form", "false");
        good.put("cluster.rejoin", "true");
        good.put("cluster.max_rejoins_per_day", "7");
        good.put("http.listen", "0.0.0.0:8181");
        good.put("http.probe_listen", "127.0.0.1:2381");
        good.put("http.io_threads", "3");
        good.put("http.worker_threads", "33");
        good.put("http.request_header_timeout", "11s");
        good.put("http.request_body_timeout", "12s");
        good.put("http.idle_timeout", "13m");
        good.put("http.slow_request", "14s");
        good.put("http.max_connections", "140");
        good.put("http.allowed_origins", "[https://app.example.org, http://localhost:3000]");
        good.put("http.allowed_hosts", "[kv.example.org, .example.net]");
        good.put("http.tls.certificate", "tls/http.crt");
        good.put("http.tls.key", "tls/http.key");
        good.put("http.tls.client_ca", "tls/clients.crt");
        good.put("http.tls.optional", "true");
        good.put("raft.listen", "0.0.0.0:7002");
        good.put("raft.election_timeout", "250ms");
        good.put("raft.snapshot_interval", "2h");
        good.put("raft.snapshot_log_entries", "16");
        good.put("raft.snapshot_log_size", "34MiB");
        good.put("raft.read_round_timeout", "17s");
        good.put("raft.freshness_probe_interval", "18s");
        good.put("raft.transfer_timeout", "4s");
        good.put("raft.lag_warning", "20");
        good.put("raft.hold_level", "true");
        good.put("raft.leader_priority", "75");
        good.put("raft.tls.certificate", "tls/raft.crt");
        good.put("raft.tls.key", "tls/raft.key");
        good.put("raft.tls.ca", "tls/ca.crt");
        good.put("raft.tls.allowed_names", "[one, two.example.org]");
        good.put("raft.tls.optional", "true");
        good.put("auth.root_token", "a.long~token");
        good.put("auth.root_token_file", "/etc/trivet/root-token");
        good.put("auth.client_certificates", "true");
        good.put("auth.open_metrics", "false");
        good.put("auth.max_stale", "22s");
        good.put("limits.max_key", "1KiB");
        good.put("limits.max_value", "2MiB");
        good.put("limits.max_content_type", "23");
        good.put("limits.default_timeout", "24s");
        good.put("limits.max_timeout", "25s");
        good.put("limits.max_inflight_writes", "26");
        good.put("limits.max_inflight_reads", "27");
        good.put("limits.max_waits", "28");
        good.put("limits.max_watches", "280");
        good.put("limits.max_page", "281");
        good.put("limits.max_lists", "282");
        good.put("limits.max_operations", "283");
        good.put("limits.max_transaction", "5MiB");
        good.put("limits.max_inflight_bytes", "1GiB");
        good.put("limits.max_forwards", "29");
        good.put("limits.rate", "292");
        good.put("limits.max_store", "290GiB");
        good.put("limits.min_free_disk", "291MiB");
        good.put("retention.revisions", "30");
        good.put("retention.min_age", "31m");
        good.put("retention.interval", "31s");
        good.put("storage.block_cache", "17MiB");
        good.put("storage.row_cache", "18MiB");
        good.put("storage.value_cache", "19MiB");
        good.put("storage.write_buffer", "33MiB");
        good.put("storage.repair", "false");
        good.put("storage.max_repairs_per_day", "5");

        good.put("audit.file", "/var/log/trivet/audit.log");
        good.put("audit.required", "true");
        good.put("audit.reads", "true");
        good.put("audit.max_size", "34MiB");
        good.put("audit.max_files", "35");
        return good;
    }
}
