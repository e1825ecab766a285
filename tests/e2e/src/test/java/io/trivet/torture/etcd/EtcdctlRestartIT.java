package io.trivet.torture.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.testing.Poll;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Tool;
import io.trivet.torture.it.Clusters;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A watch, a lease and a lock of etcdctl outlast the nodes that serve them. */
@Tag("release:etcd")
class EtcdctlRestartIT {
    private final List<Etcdctl> clients = new ArrayList<>();
    private int puts;

    @Test
    void when_everyNodeIsStoppedAndKilled_then_clientsGoOnWithAnother(@TempDir Path folder) throws IOException {
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("etcdctl-restart", 3).steady())) {
            URI node = cluster.nodes().get(0).http();
            String endpoints = ClientAccess.to(cluster).endpoints();
            Etcdctl watch = start(folder, endpoints, "watch", "--prefix", "news/", "--rev=1");
            Etcdctl lock = start(folder, endpoints, "lock", "--ttl=20", "printer");
            String lease = Etcd.etcdctl(node, "lease", "grant", "20").split(" ", -1)[1];
            Etcd.etcdctl(node, "put", "session", "here", "--lease=" + lease);
            Etcdctl renewals = start(folder, endpoints, "lease", "keep-alive", lease);
            Poll.until("the lock is held", () -> !lock.output().isEmpty());

            for (NodeProcess stopped : cluster.nodes()) {
                stopped.terminate();
                stopped.awaitExit(Clusters.PATIENCE);
                putAndWatch(cluster, stopped, watch);
                stopped.kill9();
                putAndWatch(cluster, stopped, watch);
            }
            int before = renewals.output().length();
            Poll.until("the lease is renewed", () -> renewals.output().length() > before);
            assertEquals("session\nhere\n", Etcd.etcdctl(node, "get", "session"));
            String holder = Etcd.etcdctl(node, "get", "--prefix", "printer/", "--keys-only");
            assertEquals(lock.output().strip(), holder.strip());
            assertTrue(clients.stream().allMatch(Etcdctl::runs));
        } finally {
            clients.forEach(Etcdctl::kill9);
        }
    }

    /** Clients send calls to their connections in turn, and repeat no writes: each connection has to lead to a node that serves. */
    @Test
    void when_aNodeIsCutOffFromTheOthers_then_clientsUseThoseAlone_untilItIsBack() throws IOException {
        assumeTrue(Tool.installed("etcdctl"), "there is no etcdctl: apt-get install etcd-client");
        assumeTrue(Own.NETWORK.missing().isEmpty(), () -> Own.NETWORK.missing().orElseThrow());
        try (LocalCluster cluster =
                Clusters.start(ClusterSpec.of("etcdctl-cut-off", 3).withOwn(Own.NETWORK))) {
            cluster.nodes().forEach(EtcdctlRestartIT::awaitGrpc);
            for (NodeProcess node : cluster.nodes()) {
                Links.Loss loss = cluster.links().orElseThrow().isolate(node);
                Poll.until("clients are sent away", () -> !servesGrpc(node));
                cluster.awaitLeader(Clusters.PATIENCE, leader -> leader != node);
                cluster.others(node).forEach(EtcdctlRestartIT::awaitGrpc);
                for (int i = 0; i < 10; i++) {
                    put(ClientAccess.to(cluster).endpoints());
                }
                loss.heal();
                awaitGrpc(node); // until then it refuses a client that has no other node
                put(node.http().toString());
                cluster.awaitReady(Clusters.PATIENCE);
            }
        }
    }

    private static void awaitGrpc(NodeProcess node) {
        Poll.until(node + " serves gRPC", () -> servesGrpc(node));
    }

    /** What the node has said last: it may have been without a leader before. */
    private static boolean servesGrpc(NodeProcess node) {
        return node.logLines().stream()
                .filter(line -> line.contains("gRPC is "))
                .reduce((earlier, later) -> later)
                .filter(line -> line.endsWith("gRPC is served now"))
                .isPresent();
    }

    private static void put(String endpoints) {
        Tool.run(Clusters.PATIENCE, Map.of("ETCDCTL_API", "3"), Etcd.command(endpoints, "put", "key", "value"))
                .checked();
    }

    /** Writes while a node is down, waits until the watch has told all so far, and starts the node. */
    private void putAndWatch(LocalCluster cluster, NodeProcess down, Etcdctl watch) {
        NodeProcess other = cluster.others(down).get(0);
        cluster.awaitLeader(Clusters.PATIENCE, leader -> leader != down);
        puts++;
        Etcd.etcdctl(other.http(), "put", "news/" + puts, "new");
        String all = IntStream.rangeClosed(1, puts)
                .mapToObj(put -> "PUT\nnews/" + put + "\nnew\n")
                .collect(Collectors.joining());
        Poll.until("the watch has told all", () -> watch.output().equals(all));
        Clusters.revive(cluster);
    }

    private Etcdctl start(Path folder, String endpoints, String... command) throws IOException {
        Etcdctl client = Etcdctl.start(folder, endpoints, command);
        clients.add(client);
        return client;
    }
}
