package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.trivet.bench.cluster.ApiServer;
import io.trivet.bench.cluster.KubeadmCertificates;
import io.trivet.bench.cluster.ProcessGroup;
import io.trivet.testing.Poll;
import io.trivet.torture.client.KvClient;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A real API server uses three nodes, with client certificates as in docs/kubernetes.md. It serves config maps from its
 * cache, which a watch fills. Events have no cache, so their pages and watches come straight from the nodes.
 */
@Tag("release:etcd")
class KubernetesIT {
    private static final List<String> CHANGES =
            List.of("DELETED c", "ADDED d", "MODIFIED a", "ADDED node1", "ADDED node2", "ADDED node3");

    @Test
    void when_eachNodeIsKilledAsLeader_then_listsAndWatchesMissNothing() throws IOException {
        assumeTrue(Tool.installed(ApiServer.COMMAND), "there is no kube-apiserver on the PATH: .ci/install pods");
        Path directory = ProcessGroup.emptyDirectory(Path.of("target", "it"), "control-plane");
        KubeadmCertificates pki = KubeadmCertificates.create(directory);
        try (LocalCluster cluster = Clusters.layOut(spec(pki))) {
            revive(cluster);
            List<URI> store = cluster.nodes().stream().map(KubernetesIT::https).toList();
            try (ApiServer server = new ApiServer(directory, store, pki)) {
                server.awaitReady();
                List<KubernetesResource> resources = List.of(
                        new KubernetesResource(server, "configmaps", directory),
                        new KubernetesResource(server, "events", directory));
                for (KubernetesResource resource : resources) {
                    listWatchAndChange(resource);
                }
                for (NodeProcess node : cluster.nodes()) { // so each watch loses its node
                    revive(cluster);
                    KvClient client = client(node);
                    Poll.until(
                            node + " leads",
                            () -> client.transferLeader(node.id()).ok());
                    node.kill9();
                    resources.forEach(resource -> resource.create(node.id()));
                }
                for (KubernetesResource resource : resources) {
                    Poll.until(
                            "the watch has all changes, see " + directory,
                            () -> resource.changes().size() >= CHANGES.size());
                    assertEquals(CHANGES, resource.changes());
                    assertEquals(List.of("a", "b", "d", "node1", "node2", "node3"), names(resource.list("")));
                }
            }
        }
    }

    private static void listWatchAndChange(KubernetesResource resource) throws IOException {
        List.of("a", "b", "c").forEach(resource::create);
        JsonNode first = resource.list("limit=2");
        assertEquals(List.of("a", "b"), names(first));
        assertEquals(1, first.at("/metadata/remainingItemCount").asInt());
        resource.watch(first.at("/metadata/resourceVersion").asText());

        resource.delete("c");
        resource.create("d");
        JsonNode second = resource.list(
                "limit=2&continue=" + first.at("/metadata/continue").asText());
        assertEquals(List.of("c"), names(second), "all pages must show the revision of the first");

        String version = first.at("/items/0/metadata/resourceVersion").asText();
        resource.update("a", version).checked();
        Tool stale = resource.update("a", version);
        assertTrue(KubernetesResource.isConflict(stale), stale::toString);
    }

    private static List<String> names(JsonNode list) {
        return list.findValuesAsText("name");
    }

    private static ClusterSpec spec(KubeadmCertificates pki) {
        ClusterSpec spec = ClusterSpec.of("kubernetes", 3).steady();
        for (Map.Entry<String, String> setting : pki.trivetSettings().entrySet()) {
            spec = spec.with(setting.getKey(), setting.getValue());
        }
        return spec;
    }

    private static void revive(LocalCluster cluster) {
        cluster.startAll();
        HttpClient http = KvClient.httpClient(Runnable::run);
        cluster.nodes().forEach(node -> node.await("is ready", Clusters.PATIENCE, () -> isReady(http, node)));
    }

    /** Waits longer than a probe, as a new JVM on a busy machine is slow with RSA, and each retry repeats the handshake. */
    private static boolean isReady(HttpClient http, NodeProcess node) {
        HttpRequest request = HttpRequest.newBuilder(https(node).resolve("/readyz"))
                .timeout(Clusters.PATIENCE)
                .build();
        return http.sendAsync(request, BodyHandlers.discarding())
                .handle((response, failure) -> response != null && response.statusCode() == 200)
                .join();
    }

    /** The cluster's own clients do not know of these certificates. */
    private static KvClient client(NodeProcess node) {
        return new KvClient(KvClient.httpClient(Runnable::run), https(node));
    }

    private static URI https(NodeProcess node) {
        return URI.create("https://" + node.http().getAuthority());
    }
}
