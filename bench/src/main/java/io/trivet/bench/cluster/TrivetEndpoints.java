package io.trivet.bench.cluster;

import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.http.KvConnection;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.options.UsageException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;

/** Nodes that are already running. */
public class TrivetEndpoints extends GrpcTarget {
    /** Parses a value of {@code --endpoints}. */
    public static final class Address implements ITypeConverter<URI> {
        @Override
        public URI convert(String address) {
            try {
                URI endpoint = URI.create(address);
                if (String.valueOf(endpoint.getScheme()).matches("https?")
                        && endpoint.getHost() != null
                        && endpoint.getPort() > 0) {
                    return endpoint;
                }
            } catch (IllegalArgumentException e) {
                // reported below
            }
            throw new UsageException("--endpoints takes addresses such as http://127.0.0.1:8001, not " + address);
        }
    }

    public TrivetEndpoints(List<URI> endpoints) {
        super(endpoints);
    }

    @Override
    public Map<String, Connector> interfaces(boolean linearizable) {
        String consistency = linearizable ? "linearizable" : "stale";
        Map<String, Connector> interfaces = new LinkedHashMap<>();
        interfaces.put("HTTP", (loop, client) -> new KvConnection(loop, member(client), consistency));
        interfaces.put(GRPC, channels().connector(linearizable));
        return interfaces;
    }

    @Override
    public Map<String, Long> processes() {
        return Map.of();
    }

    @Override
    public void awaitReady() {}

    @Override
    public Duration save(Path file) {
        return trivet(
                "snapshot", "save", file.toString(), "--endpoint", member(0).toString());
    }

    @Override
    public Restored restore(Path file, Path parent) {
        LocalCluster cluster = LocalCluster.layOut(parent, TrivetCluster.spec(1));
        Duration took = trivet(
                "restore",
                file.toString(),
                "--config",
                cluster.nodes().get(0).config().toString());
        return new Restored(TrivetCluster.start(cluster, false), took);
    }

    private static Duration trivet(String... arguments) {
        return Tool.project(BACKUP_TIMEOUT, "bin/trivet", arguments).checked().took();
    }

    @Override
    public void close() {}
}
