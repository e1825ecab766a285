package io.trivet.server.cli;

import io.trivet.server.Version;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.config.NodeConfig.Member;
import io.trivet.server.config.Setting;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes a configuration in human-readable form.
 *
 * @param file the configuration file; null if there is none
 */
record NodeSummary(@Nullable Path file, NodeConfig config) {

    /** Settings that have a row of their own. */
    private static final Set<String> ABOVE = Set.of("node_id", "cluster_id", "data_dir", "http.listen", "raft.listen");

    /** One line, for the log. */
    String line() {
        return "trivet " + Version.current() + " starts " + config.nodeId() + " of cluster " + config.clusterId()
                + ": configuration " + source() + ", data directory " + dataDirectory() + ", HTTP " + http() + ", Raft "
                + raft();
    }

    /** @param changes settings that differ from their defaults, with their values as text */
    void print(PrintWriter out, Map<Setting<?>, String> changes) {
        printRow(out, "configuration", source());
        printRow(out, "node", config.nodeId());
        printRow(out, "cluster", config.clusterId());
        printRow(out, "data directory", dataDirectory());
        printRow(out, "HTTP", http());
        printRow(out, "Raft", raft());
        String title = "members";
        for (Member member : config.members()) {
            String role = config.observers().contains(member.id()) ? ", observer" : "";
            printRow(out, title, member.id() + role + ", HTTP " + member.http() + ", Raft " + member.raft());
            title = "";
        }
        title = "not as default";
        for (Map.Entry<Setting<?>, String> change : changes.entrySet()) {
            Setting<?> setting = change.getKey();
            if (ABOVE.contains(setting.path())) {
                continue;
            }
            printRow(
                    out,
                    title,
                    setting.path() + ": " + change.getValue() + " (default " + setting.defaultValue() + ")");
            title = "";
        }
    }

    static void printRow(PrintWriter out, String title, Object text) {
        out.printf(Locale.ROOT, "%-15s %s%n", title, text);
        out.flush();
    }

    String source() {
        return file == null ? "none" : file.toAbsolutePath().normalize().toString();
    }

    private Path dataDirectory() {
        return config.dataDir().toAbsolutePath().normalize();
    }

    private String http() {
        return address(config.http().listen(), config.self().http());
    }

    private String raft() {
        return address(config.raft().listen(), config.self().raft());
    }

    private static String address(Address listen, Address advertised) {
        return listen.equals(advertised) ? listen.toString() : listen + " (for others " + advertised + ")";
    }
}
