package io.trivet.bench.load.etcd;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.generator.Connector;
import io.trivet.torture.client.KvClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Three etcd members with default settings, started on this machine. With the JSON gateway, each client has a connection
 * of its own.
 */
public final class EtcdTarget implements GrpcTarget {

    private static final Duration START = Duration.ofSeconds(60);

    private final EtcdCluster cluster;
    private final ExecutorService probes;
    private final GrpcChannels channels;

    private EtcdTarget(EtcdCluster cluster, ExecutorService probes) {
        this.cluster = cluster;
        this.probes = probes;
        this.channels = new GrpcChannels(cluster.endpoints());
    }

    /** Starts the members in a folder below {@code parent}; does not wait until they serve. */
    public static EtcdTarget start(Path parent) {
        ExecutorService probes = Executors.newSingleThreadExecutor();
        EtcdCluster cluster = EtcdCluster.layOut(parent, "etcd", KvClient.httpClient(probes));
        cluster.startAll();
        return new EtcdTarget(cluster, probes);
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Map<String, Connector> interfaces(boolean linearizable) {
        return Map.of(
                "gRPC",
                channels.connector(linearizable),
                "JSON",
                (loop, client) -> new EtcdGateway(loop, member(client), linearizable));
    }

    /** The members' addresses for clients. */
    public List<URI> endpoints() {
        return cluster.endpoints();
    }

    private URI member(int client) {
        return cluster.endpoints().get(client % cluster.size());
    }

    @Override
    public GrpcChannels channels() {
        return channels;
    }

    @Override
    public Map<String, Long> processes() {
        return cluster.pids();
    }

    @Override
    public void awaitReady() {
        cluster.awaitHealthy(START);
    }

    @Override
    public void close() {
        cluster.close();
        probes.shutdownNow();
    }
}
