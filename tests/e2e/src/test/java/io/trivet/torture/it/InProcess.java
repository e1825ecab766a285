package io.trivet.torture.it;

import io.trivet.junit.TrivetCluster;
import io.trivet.junit.TrivetNode;
import io.trivet.torture.client.Endpoint;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.cluster.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.stream.Stream;

/** Clusters in the test's JVM, for tests that need no process. */
public final class InProcess {
    private static final HttpClient HTTP = KvClient.httpClient(Runnable::run);

    private record Client(String id, KvClient client) implements Endpoint {}

    private InProcess() {}

    /** Not started yet. It keeps its leader while the machine stands still for some seconds. */
    public static TrivetCluster cluster(int nodes) {
        return TrivetCluster.nodes(nodes).set("raft.election_timeout", "30s");
    }

    public static List<URI> uris(TrivetCluster cluster) {
        return Stream.of(cluster.endpoints()).map(URI::create).toList();
    }

    static List<Endpoint> clients(TrivetCluster cluster) {
        return cluster.nodes().stream()
                .<Endpoint>map(node -> new Client(node.id(), new KvClient(HTTP, URI.create(node.endpoint()))))
                .toList();
    }

    /** Stops all nodes and deletes their data. */
    static void destroy(TrivetCluster cluster) throws IOException {
        for (TrivetNode node : cluster.nodes()) {
            node.stop();
            LocalCluster.deleteTree(node.dataDirectory());
        }
    }
}
