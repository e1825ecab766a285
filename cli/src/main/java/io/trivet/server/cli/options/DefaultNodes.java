package io.trivet.server.cli.options;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.client.http.CallResult;
import io.trivet.client.http.JsonCodec;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Finds the one cluster on the default ports. A client fails over between its endpoints, so they must be members of one cluster.
 *
 * <p>Any program may be listening on a port. So the token goes only to the first node, and to the members that it lists.
 */
public final class DefaultNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private DefaultNodes() {}

    /** Two ports that may belong to different clusters. */
    public static final class AmbiguousException extends Exception {
        private AmbiguousException(Port one, Port other) {
            super((other.cluster() == null ? "there may be" : "there are") + " several clusters on the default ports: "
                    + one + " and " + other + "; choose with --endpoint or TRIVET_ENDPOINT");
        }
    }

    /** What a node says of its cluster. An ID alone proves nothing: all clusters have the same one by default. */
    private record Cluster(String id, String node, Set<String> members, Set<String> addresses) {
        static @Nullable Cluster of(CallResult response) {
            JsonNode json;
            try {
                json = JsonCodec.read(response.body());
            } catch (IOException e) {
                return null;
            }
            if (response.status() != 200 || !json.has("cluster_id")) {
                return null;
            }
            List<JsonNode> members = StreamSupport.stream(json.path("members").spliterator(), false)
                    .toList();
            return new Cluster(
                    json.path("cluster_id").asText(),
                    json.path("node").asText(),
                    members.stream()
                            .map(member -> member.path("id") + " " + member.path("raft"))
                            .collect(Collectors.toSet()),
                    members.stream().map(member -> member.path("http").asText()).collect(Collectors.toSet()));
        }

        /** The lists of members may differ, as one node may lag behind a change. */
        boolean isPeerOf(Cluster other) {
            return id.equals(other.id) && !node.equals(other.node) && !Collections.disjoint(members, other.members);
        }

        boolean lists(URI url) {
            return addresses.contains(url.getAuthority()) || addresses.contains("localhost:" + url.getPort());
        }
    }

    /** @param cluster null if the response has no status */
    private record Port(CallResult response, @Nullable Cluster cluster) {
        Port(CallResult response) {
            this(response, Cluster.of(response));
        }

        URI url() {
            return response.node();
        }

        /** Whether it is a node that has refused the request, and not one that is starting or hangs. */
        boolean refuses() {
            return !response.code().isEmpty() && !response.isTemporary();
        }

        boolean mayBeNode() {
            return cluster != null || !response.code().isEmpty() || response.cause() instanceof HttpTimeoutException;
        }

        @Override
        public String toString() {
            String what = cluster != null
                    ? cluster.node() + " of " + cluster.id()
                    : response.code().isEmpty() ? "no response" : response.detail();
            return url().getAuthority() + " (" + what + ")";
        }
    }

    /**
     * Returns the ports to use, in order; none if nothing listens.
     *
     * @param token empty if there is none
     */
    public static List<URI> among(List<URI> candidates, String token) throws AmbiguousException {
        List<URI> open = candidates.stream().filter(DefaultNodes::isOpen).toList();
        if (open.size() <= 1) {
            return open;
        }
        List<CompletableFuture<Port>> asked =
                open.stream().map(url -> ask(url, "")).toList();
        List<Port> nodes = asked.stream()
                .map(CompletableFuture::join)
                .filter(Port::mayBeNode)
                .collect(Collectors.toCollection(ArrayList::new));
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i).refuses() && !token.isEmpty()) {
                nodes.set(i, ask(nodes.get(i).url(), token).join());
            }
            Port first = nodes.get(i);
            if (first.cluster() != null) {
                return members(
                        first, first.cluster(), nodes, candidates.stream().filter(url -> !open.contains(url)));
            } else if (first.refuses()) {
                return List.of(first.url()); // the command gets the same refusal
            }
        }
        return List.of(nodes.isEmpty() ? open.get(0) : nodes.get(0).url());
    }

    /** The nodes that have proved to be members, and then the ports of the other members: they may come back. */
    private static List<URI> members(Port first, Cluster cluster, List<Port> nodes, Stream<URI> closed)
            throws AmbiguousException {
        List<URI> proved = new ArrayList<>(List.of(first.url()));
        List<Port> unknown = new ArrayList<>();
        for (Port node : nodes) {
            if (node.cluster() == null) {
                unknown.add(node);
            } else if (node.cluster().isPeerOf(cluster)) {
                proved.add(node.url());
            } else if (!node.url().equals(first.url())) {
                throw new AmbiguousException(first, node);
            }
        }
        // A later port that hangs or is starting cannot have served an earlier command in place of the first.
        List<Port> rivals = unknown.stream()
                .filter(node -> node.refuses() || nodes.indexOf(node) < nodes.indexOf(first))
                .toList();
        if (!rivals.isEmpty()
                && proved.size() + rivals.size() > cluster.members().size()) {
            throw new AmbiguousException(first, rivals.get(rivals.size() - 1));
        }
        Stream<URI> listed =
                Stream.concat(unknown.stream().map(Port::url), closed).filter(cluster::lists);
        return Stream.concat(proved.stream(), listed).toList();
    }

    private static boolean isOpen(URI url) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), (int) TIMEOUT.toMillis());
            return true;
        } catch (IOException e) {
            return !(e instanceof ConnectException); // a full backlog times out
        }
    }

    private static CompletableFuture<Port> ask(URI url, String token) {
        return Endpoints.get(url, null, token, "/v1/cluster", TIMEOUT).thenApply(Port::new);
    }
}
