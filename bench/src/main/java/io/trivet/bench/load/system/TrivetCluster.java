package io.trivet.bench.load.system;

import io.trivet.testing.Poll;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Three nodes with default settings, started on this machine. */
public final class TrivetCluster extends TrivetEndpoints {

    private static final int NODES = 3;
    private static final Duration START = Duration.ofSeconds(60);

    /** The status of a read, whether or not the key exists. */
    private static final Set<Integer> ANSWERED = Set.of(200, 404);

    private final LocalCluster cluster;

    private TrivetCluster(LocalCluster cluster) {
        super(cluster.nodes().stream().map(NodeProcess::http).toList());
        this.cluster = cluster;
    }

    /**
     * Starts the nodes and waits until all are ready. {@code TRIVET_JAVA_OPTS} applies to them.
     *
     * @param parent the folder for the nodes' folders
     * @param tls whether they speak TLS, with each other and with clients
     */
    public static TrivetCluster start(Path parent, boolean tls) {
        ClusterSpec shipped = ClusterSpec.asShipped("trivet", NODES);
        ClusterSpec spec = tls ? shipped.withTls() : shipped;
        String more = System.getenv("TRIVET_JAVA_OPTS");
        LocalCluster cluster = LocalCluster.start(parent, more == null ? spec : spec.withJavaOptions(more));
        try {
            cluster.awaitReady(START);
            // Before its first write a store may take a revision for itself, of which no watcher hears.
            Poll.until(
                    "a first write is acknowledged",
                    START,
                    () -> cluster.nodes()
                            .get(0)
                            .client()
                            .put("first", "", WriteOptions.PLAIN)
                            .ok());
            return new TrivetCluster(cluster);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public Map<String, Long> processes() {
        Map<String, Long> processes = new LinkedHashMap<>();
        cluster.nodes().forEach(node -> processes.put(node.id(), node.pid()));
        return processes;
    }

    /**
     * Also waits until each node answers a linearizable read. Nodes that were frozen together still report that they
     * are ready when they continue, and elect a new leader a moment later. A read that a majority has confirmed comes
     * after that.
     */
    @Override
    public void awaitReady() {
        cluster.awaitReady(START);
        for (NodeProcess node : cluster.nodes()) {
            Poll.until(
                    node + " answers a read",
                    START,
                    () -> ANSWERED.contains(node.client().get("any").status()));
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
