package io.trivet.bench.load.system;

import io.trivet.bench.cluster.KubeadmCertificates;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Nodes with default settings, started on this machine. */
public final class TrivetCluster extends TrivetEndpoints {

    private static final int NODES = 3;
    private static final Duration START = Duration.ofSeconds(60);

    /** The status of a read, whether or not the key exists. */
    private static final Set<Integer> ANSWERED = Set.of(200, 404);

    private final LocalCluster cluster;
    private final HttpClient http = KvClient.httpClient(Runnable::run);

    private TrivetCluster(LocalCluster cluster, String scheme) {
        super(cluster.nodes().stream()
                .map(node -> URI.create(scheme + node.http().getAuthority()))
                .toList());
        this.cluster = cluster;
    }

    /**
     * Starts three nodes and waits until all are ready. {@code TRIVET_JAVA_OPTS} applies to them.
     *
     * @param parent the folder for the nodes' folders
     * @param tls whether they speak TLS, with each other and with clients
     */
    public static TrivetCluster start(Path parent, boolean tls) {
        ClusterSpec shipped = ClusterSpec.asShipped("trivet", NODES);
        return start(parent, tls ? shipped.withTls() : shipped, tls, node -> {});
    }

    /** The same for any number of nodes. With certificates, {@link #interfaces} cannot reach them. */
    public static TrivetCluster start(Path parent, int nodes, @Nullable KubeadmCertificates tls) {
        ClusterSpec spec = ClusterSpec.asShipped("trivet", nodes);
        if (tls != null) {
            for (Map.Entry<String, String> setting : tls.trivetSettings().entrySet()) {
                spec = spec.with(setting.getKey(), setting.getValue());
            }
        }
        return start(parent, spec, tls != null, node -> {});
    }

    /** Starts some nodes of any build, with these words before their command lines. */
    public static TrivetCluster start(Path parent, int nodes, ProjectRoot build, List<String> wrapper) {
        // The CPU time of a compiler thread that has exited could not be told from that of requests.
        ClusterSpec spec =
                ClusterSpec.asShipped("trivet", nodes).withJavaOptions("-XX:-UseDynamicNumberOfCompilerThreads");
        return start(parent, spec, false, node -> {
            node.install(build);
            node.wrap(wrapper);
        });
    }

    private static TrivetCluster start(Path parent, ClusterSpec spec, boolean tls, Consumer<NodeProcess> prepare) {
        String more = System.getenv("TRIVET_JAVA_OPTS");
        LocalCluster cluster = LocalCluster.layOut(parent, more == null ? spec : spec.withJavaOptions(more));
        try {
            cluster.nodes().forEach(prepare);
            cluster.startAll();
            TrivetCluster started = new TrivetCluster(cluster, tls ? "https://" : "http://");
            started.awaitEach("is ready", KvClient::ready);
            // Before its first write a store may take a revision for itself, of which no watcher hears.
            Poll.until(
                    "a first write is acknowledged",
                    START,
                    () -> started.client(0).put("first", "", WriteOptions.PLAIN).ok());
            return started;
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
        awaitEach("is ready", KvClient::ready);
        awaitEach(
                "answers a read", client -> ANSWERED.contains(client.get("any").status()));
    }

    private void awaitEach(String what, Predicate<KvClient> done) {
        for (int i = 0; i < cluster.nodes().size(); i++) {
            KvClient client = client(i);
            cluster.nodes().get(i).await(what, START, () -> done.test(client));
        }
    }

    private KvClient client(int node) {
        return new KvClient(http, member(node));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
