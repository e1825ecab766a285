package io.trivet.torture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.trivet.testing.Poll;
import io.trivet.torture.client.ClusterView;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.cluster.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks that all nodes have the same data, byte for byte, after the last write. */
final class Replicas {

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);
    private static final String UNREADABLE = "unreadable";
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";
    private static final Duration SAVE = Duration.ofMinutes(5);

    private final LocalCluster cluster;
    private final Path directory;

    /** @param directory for the backups of the nodes' data directories, which are deleted if all are equal */
    Replicas(LocalCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
    }

    /**
     * Waits until all nodes have applied the same index, kills them, and compares their stores after applying their
     * logs. Returns what is wrong; empty when they are equal.
     */
    List<String> compareAndKill() throws IOException {
        try {
            Poll.until("all nodes have applied the same", CATCH_UP_TIMEOUT, this::haveAppliedTheSame);
        } catch (IllegalStateException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
        cluster.killAll();
        Map<String, String> contents = cluster.nodes().parallelStream()
                .collect(Collectors.toMap(NodeProcess::id, this::content, (one, other) -> one, TreeMap::new));
        boolean unreadable = contents.values().stream().anyMatch(content -> content.startsWith(UNREADABLE));
        if (unreadable || new HashSet<>(contents.values()).size() > 1) {
            return List.of("the stores differ: " + contents);
        }
        for (NodeProcess node : cluster.nodes()) {
            Files.delete(backup(node));
        }
        return List.of();
    }

    private Path backup(NodeProcess node) {
        return directory.resolve(node.id() + ".backup");
    }

    private String content(NodeProcess node) {
        String backup = backup(node).toString();
        Tool save =
                snapshot("save", backup, "--force", "--data-dir", node.dataDir().toString());
        Tool verify = save.exitCode() == 0 ? snapshot("verify", backup, "--json") : save;
        return verify.exitCode() == 0 ? content(verify.output()) : UNREADABLE + ": " + verify.messages();
    }

    /** Runs without the nodes' own options: a sabotage of the nodes must not affect the tool that looks for it. */
    private static Tool snapshot(String... arguments) {
        List<String> command = new ArrayList<>(List.of("bin/snapshot"));
        command.addAll(List.of(arguments));
        return Tool.run(SAVE, Map.of("TRIVET_JAVA_OPTS", QUICK_START), command);
    }

    private static String content(String json) {
        JsonNode report = Unchecked.get(() -> new ObjectMapper().readTree(json));
        return "revision " + report.get("revision").asText() + ", index "
                + report.get("index").asText() + ", content "
                + report.get("content_sha256").asText();
    }

    private boolean haveAppliedTheSame() {
        Set<Long> applied = new HashSet<>();
        for (NodeProcess node : cluster.nodes()) {
            ClusterView view = node.client().cluster().orElse(null);
            if (view == null || view.leader() == null) {
                return false;
            }
            view.members().forEach(member -> {
                applied.add(member.appliedIndex());
                applied.add(member.committedIndex());
            });
        }
        return applied.size() == 1 && !applied.contains(0L);
    }
}
