package io.trivet.bench.load.system;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.bench.load.etcd.EtcdGateway;
import io.trivet.bench.load.generator.Connector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Three etcd members with default settings, started on this machine. With the JSON gateway, each client has a connection
 * of its own.
 */
public final class EtcdTarget extends GrpcTarget {

    private static final Duration START = Duration.ofSeconds(60);

    private final EtcdCluster cluster;

    private EtcdTarget(EtcdCluster cluster) {
        super(cluster.endpoints());
        this.cluster = cluster;
    }

    /** Starts the members in a folder below {@code parent}; does not wait until they serve. */
    public static EtcdTarget start(Path parent) {
        EtcdCluster cluster = EtcdCluster.layOut(parent, "etcd", 3);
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
