package io.trivet.torture.cluster;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The properties of a cluster to start.
 *
 * @param name the name of its directory and its cluster id
 * @param nodes how many nodes
 * @param javaOptions the value of {@code TRIVET_JAVA_OPTS} for each node
 * @param settings further configuration by path, such as {@code raft.snapshot_interval} to {@code 1s}
 * @param own the resources that each node has for itself; if the machine does not permit one, the nodes share it
 * @param preloads libraries that each node loads, in this order
 * @param tls whether the nodes speak TLS, with each other and with clients
 */
public record ClusterSpec(
        String name,
        int nodes,
        String javaOptions,
        Map<String, String> settings,
        Set<Own> own,
        List<Preload> preloads,
        boolean tls) {

    public static final String ROOT_TOKEN = "root-token-of-a-cluster-for-tests";

    private static final String SMALL_HEAP = "-Xmx256m";

    private static final String QUICK_START = " -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions"
            + " -XX:-AOTReplayTraining -XX:-BytecodeVerificationRemote -XX:ArchiveRelocationMode=0";

    /**
     * A cluster on the loopback interface, with an election timeout of one second and a heap of 256 MiB for each node.
     * Its nodes run only for seconds. So their JVMs compile quickly rather than well, they check often whether they are
     * ready, and they take little memory for rows.
     */
    public static ClusterSpec of(String name, int nodes) {
        return new ClusterSpec(
                name,
                nodes,
                SMALL_HEAP + QUICK_START,
                Map.of(
                        "raft.election_timeout", "1s",
                        "raft.freshness_probe_interval", "200ms",
                        "storage.row_cache", "1MiB"),
                Set.of(),
                List.of(),
                false);
    }

    /** A cluster on the loopback interface whose nodes have all the defaults of {@code bin/trivet}. */
    public static ClusterSpec asShipped(String name, int nodes) {
        return new ClusterSpec(name, nodes, "", Map.of(), Set.of(), List.of(), false);
    }

    /**
     * A copy that keeps its leader while the machine stalls for some seconds, as an election could fail a call. A
     * leader whose process exits is still replaced at once. Use it for tests in which no node hangs or is partitioned.
     */
    public ClusterSpec steady() {
        return with("raft.election_timeout", "30s");
    }

    /** A copy whose JVMs compile as they do in production. */
    public ClusterSpec longLived() {
        return new ClusterSpec(name, nodes, SMALL_HEAP, settings, own, preloads, tls);
    }

    /** A copy with further JVM options. */
    public ClusterSpec withJavaOptions(String more) {
        return new ClusterSpec(name, nodes, javaOptions + " " + more, settings, own, preloads, tls);
    }

    /** A copy with one more setting of the form {@code section.key}. */
    public ClusterSpec with(String path, String value) {
        Map<String, String> more = new LinkedHashMap<>(settings);
        more.put(path, value);
        return new ClusterSpec(name, nodes, javaOptions, Map.copyOf(more), own, preloads, tls);
    }

    /** A copy with one more resource that each node has for itself. */
    public ClusterSpec withOwn(Own one) {
        Set<Own> more = EnumSet.of(one);
        more.addAll(own);
        return new ClusterSpec(name, nodes, javaOptions, settings, Set.copyOf(more), preloads, tls);
    }

    /** A copy whose nodes use TLS, with each other and with clients. */
    public ClusterSpec withTls() {
        return new ClusterSpec(name, nodes, javaOptions, settings, own, preloads, true);
    }

    /** A copy whose nodes require tokens. */
    public ClusterSpec withTokens() {
        return with("auth.root_token", ROOT_TOKEN);
    }

    /** The token that allows everything; empty if the nodes require none. */
    String rootToken() {
        return settings.getOrDefault("auth.root_token", "");
    }

    /** Whether each node has this resource for itself: it was requested, and the machine permits it. */
    boolean gives(Own one) {
        return own.contains(one) && one.missing().isEmpty();
    }

    /** A copy with one more library, which is loaded before the others. */
    public ClusterSpec withPreload(Preload preload) {
        List<Preload> more = new ArrayList<>(List.of(preload));
        more.addAll(preloads);
        return new ClusterSpec(name, nodes, javaOptions, settings, own, List.copyOf(more), tls);
    }
}
