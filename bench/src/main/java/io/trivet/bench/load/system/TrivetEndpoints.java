package io.trivet.bench.load.system;

import io.trivet.bench.load.generator.Connector;
import io.trivet.bench.load.http.KvConnection;
import io.trivet.torture.options.UsageException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Nodes that are already running.
 *
 * @param endpoints their addresses; clients are spread over all of them
 */
public record TrivetEndpoints(List<URI> endpoints) implements Target {
    /** Parses the values of {@code --endpoints}. */
    public static List<URI> parse(List<String> addresses) throws UsageException {
        List<URI> endpoints = new ArrayList<>();
        for (String address : addresses) {
            try {
                URI endpoint = URI.create(address);
                if (String.valueOf(endpoint.getScheme()).matches("https?")
                        && endpoint.getHost() != null
                        && endpoint.getPort() > 0) {
                    endpoints.add(endpoint);
                    continue;
                }
            } catch (IllegalArgumentException e) {
                // reported below
            }
            throw new UsageException("--endpoints takes addresses such as http://127.0.0.1:8001, not " + address);
        }
        return List.copyOf(endpoints);
    }

    @Override
    public String name() {
        return "trivet";
    }

    @Override
    public Map<String, Connector> interfaces(boolean linearizable) {
        String consistency = linearizable ? "linearizable" : "stale";
        return Map.of(
                "HTTP",
                (loop, client) -> new KvConnection(loop, endpoints.get(client % endpoints.size()), consistency));
    }

    @Override
    public Map<String, Long> processes() {
        return Map.of();
    }

    @Override
    public void awaitReady() {}

    @Override
    public void close() {}
}
