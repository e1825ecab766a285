package io.trivet.bench.load.system;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.cluster.KubeadmCertificates;
import io.trivet.bench.load.etcd.EtcdGateway;
import io.trivet.bench.load.generator.Connector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Members of etcd with default settings, started on this machine. With the JSON gateway, each client has a connection
 * of its own.
 */
public final class EtcdTarget extends GrpcTarget {

    private static final Duration START = Duration.ofSeconds(60);

    private final EtcdCluster cluster;

    private EtcdTarget(EtcdCluster cluster) {
        super(cluster.endpoints());
        this.cluster = cluster;
    }

    /** Starts three members in a folder below {@code parent}; does not wait until they serve. */
    public static EtcdTarget start(Path parent) {
        return start(parent, 3, null);
    }

    /** The same for any number of members. With certificates, {@link #interfaces} cannot reach them. */
    public static EtcdTarget start(Path parent, int members, @Nullable KubeadmCertificates tls) {
        EtcdCluster cluster = EtcdCluster.layOut(parent, "etcd", members, tls);
        cluster.startAll();
        return new EtcdTarget(cluster);
    }

    /** Starts some members with these words before their command lines. */
    public static EtcdTarget wrapped(Path parent, int members, List<String> wrapper) {
        EtcdCluster cluster = EtcdCluster.layOut(parent, "etcd", members);
        cluster.wrap(wrapper);
        cluster.startAll();
        return new EtcdTarget(cluster);
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public Map<String, Connector> interfaces(boolean linearizable) {
        Map<String, Connector> interfaces = new LinkedHashMap<>();
        interfaces.put(GRPC, channels().connector(linearizable));
        interfaces.put("JSON", (loop, client) -> new EtcdGateway(loop, member(client), linearizable));
        return interfaces;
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
    }
}
