package io.trivet.client.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node's load: the clients and prefixes with the most requests in the last minute, with the busiest first.
 *
 * @param node the id of that node
 * @param refusedClients the clients with the most responses of status 401, 403, 429, 503 or 507
 * @param slowRequests the last 20 slow requests, newest first
 * @param time when the node reported this; null except in the load of the whole cluster
 */
public record NodeLoad(
        String node,
        List<Client> clients,
        List<Prefix> prefixes,
        List<Client> refusedClients,
        List<SlowRequest> slowRequests,
        @Nullable Instant time) {
    /** Creates the record, with copies of the collections. */
    public NodeLoad {
        Objects.requireNonNull(node, "node");
        clients = List.copyOf(clients);
        prefixes = List.copyOf(prefixes);
        refusedClients = List.copyOf(refusedClients);
        slowRequests = List.copyOf(slowRequests);
    }

    /**
     * The request rate of one client.
     *
     * @param tokenName the name of its token; empty without one
     */
    public record Client(String address, String tokenName, double requestsPerSecond) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Client {
            Objects.requireNonNull(address, "address");
            Objects.requireNonNull(tokenName, "tokenName");
        }
    }

    /** The request rate for the keys with one prefix. */
    public record Prefix(String prefix, double requestsPerSecond) {
        /** Creates the record. Only components that are {@code @Nullable} may be null. */
        public Prefix {
            Objects.requireNonNull(prefix, "prefix");
        }
    }

    /**
     * A request that took longer than {@code http.slow_request}. It has at most one of {@code key}, {@code prefix} and {@code start}.
     *
     * @param time when it finished
     * @param route its path, with a placeholder for the key
     * @param address the client's address
     * @param tokenName the name of the client's token; empty without one
     * @param prefix the prefix of its range, or the first 256 bytes of a longer key
     * @param start the first key of its range
     * @param waits how long it waited, by cause
     */
    public record SlowRequest(
            Instant time,
            String method,
            String route,
            int status,
            String address,
            String tokenName,
            @Nullable String key,
            @Nullable String prefix,
            @Nullable String start,
            Duration duration,
            Map<String, Duration> waits) {
        /** Creates the record, with copies of the collections. */
        public SlowRequest {
            Objects.requireNonNull(time, "time");
            Objects.requireNonNull(method, "method");
            Objects.requireNonNull(route, "route");
            Objects.requireNonNull(address, "address");
            Objects.requireNonNull(tokenName, "tokenName");
            Objects.requireNonNull(duration, "duration");
            waits = Map.copyOf(waits);
        }
    }
}
