package io.trivet.bench.cluster;

import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.client.Reply;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.ProjectRoot;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Nodes with default settings, started on this machine. */
public final class TrivetCluster extends TrivetEndpoints implements FailingCluster {

    private static final int NODES = 3;
    private static final Duration STOP = Duration.ofMinutes(1);
    private static final Duration START = Duration.ofSeconds(60);

    /** The statuses of a successful read, whether or not the key exists. */
    private static final Set<Integer> READ_STATUSES = Set.of(200, 404);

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
     * @param parent the directory for the nodes' directories
     * @param tls whether they use TLS, with each other and with clients
     */
    public static TrivetCluster start(Path parent, boolean tls) {
        return start(LocalCluster.layOut(parent, tls ? spec(NODES).withTls() : spec(NODES)), tls);
    }

    /**
     * Starts any number of nodes, and waits until all are ready. With certificates, {@link #interfaces} cannot reach
     * them.
     */
    public static TrivetCluster start(Path parent, int nodes, @Nullable KubeadmCertificates tls) {
        ClusterSpec spec = spec(nodes);
        if (tls != null) {
            for (Map.Entry<String, String> setting : tls.trivetSettings().entrySet()) {
                spec = spec.with(setting.getKey(), setting.getValue());
            }
        }
        return start(LocalCluster.layOut(parent, spec), tls != null);
    }

    /**
     * Starts nodes of any build, and waits until all are ready.
     *
     * @param wrapper a command that wraps each node's command line
     * @param apart whether each node gets a network namespace
     */
    public static TrivetCluster start(Path parent, int nodes, ProjectRoot build, List<String> wrapper, boolean apart) {
        // The CPU time of a compiler thread that has exited would count as that of requests.
        ClusterSpec spec = spec(nodes).withJavaOptions("-XX:-UseDynamicNumberOfCompilerThreads");
        LocalCluster cluster = LocalCluster.layOut(parent, apart ? spec.withOwn(Own.NETWORK) : spec);
        for (NodeProcess node : cluster.nodes()) {
            node.install(build);
            node.wrap(wrapper);
        }
        return start(cluster, false);
    }

    /** Starts three nodes, each in a network namespace if the machine permits it; does not wait until they serve. */
    public static TrivetCluster startApart(Path parent) {
        return new TrivetCluster(LocalCluster.start(parent, spec(NODES).withOwn(Own.NETWORK)), "http://");
    }

    static ClusterSpec spec(int nodes) {
        return ClusterSpec.asShipped("trivet", nodes)
                .withJavaOptions(System.getenv().getOrDefault("TRIVET_JAVA_OPTS", ""));
    }

    static TrivetCluster start(LocalCluster cluster, boolean tls) {
        try {
            cluster.startAll();
            TrivetCluster started = new TrivetCluster(cluster, tls ? "https://" : "http://");
            started.awaitEach("is ready", KvClient::ready);
            // Before its first write, a store may use a revision for itself, for which watchers get no event.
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
     * Also waits until each node serves a linearizable read. Nodes that were frozen together still report that they are
     * ready when they resume, and elect a new leader a moment later. A read that a quorum has confirmed comes after
     * that.
     */
    @Override
    public void awaitReady() {
        awaitEach("is ready", KvClient::ready);
        awaitEach(
                "serves a read",
                client -> READ_STATUSES.contains(client.get("any").status()));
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

    /** Returns the revision of the last acknowledged write, or a later one. */
    public long revision() {
        return Poll.untilPresent(
                "a read",
                START,
                () -> client(0).get("first") instanceof Reply.Response read && read.ok()
                        ? Optional.of(read.storeRevision())
                        : Optional.empty());
    }

    @Override
    public ProcessHandle process(int member) {
        return ProcessHandle.of(cluster.nodes().get(member).pid()).orElseThrow();
    }

    @Override
    public void start(int member) {
        NodeProcess node = cluster.nodes().get(member);
        node.awaitExit(STOP);
        node.start();
    }

    @Override
    public void isolate(int member) {
        cluster.links().orElseThrow().isolate(cluster.nodes().get(member));
    }

    @Override
    public void delay(Duration roundTrip) {
        cluster.links().orElseThrow().delayAll(roundTrip);
    }

    /** Mutes a node until {@link #reconnect}: see {@link Links#mute}. */
    public void mute(int member) {
        cluster.links().orElseThrow().mute(cluster.nodes().get(member));
    }

    @Override
    public void reconnect() {
        cluster.links().orElseThrow().healAll();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
