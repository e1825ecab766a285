package io.trivet.bench.crowd;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.ProjectRoot;
import io.trivet.torture.cluster.SlowSync;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.it.Clusters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Nodes of this build or of a release. */
final class TrivetDeployment implements Deployment {
    private final LocalCluster cluster;

    TrivetDeployment(ProjectRoot build, ClusterSpec spec) {
        cluster = Clusters.layOut(spec);
        cluster.nodes().forEach(node -> node.install(build));
    }

    @Override
    public void start(Duration syncDelay) {
        cluster.nodes().forEach(node -> node.wrap(SlowSync.wrapper(syncDelay)));
        Clusters.revive(cluster);
        cluster.awaitRaisedLevel(Clusters.PATIENCE);
    }

    @Override
    public List<Server> servers() {
        NodeProcess leader = cluster.awaitLeader(Clusters.PATIENCE);
        return Stream.concat(Stream.of(leader), cluster.others(leader).stream())
                .map(TrivetDeployment::server)
                .toList();
    }

    private static Server server(NodeProcess node) {
        Optional<String> token = file(node, "--token-file")
                .map(file -> Unchecked.get(() -> Files.readString(file).strip()));
        return new Server(node.http(), node.pid(), file(node, "--ca"), token);
    }

    private static Optional<Path> file(NodeProcess node, String option) {
        return node.endpoint().stream()
                .dropWhile(word -> !word.equals(option))
                .skip(1)
                .findFirst()
                .map(Path::of);
    }

    @Override
    public void crash(Server server) {
        NodeProcess node = cluster.nodes().stream()
                .filter(each -> each.pid() == server.pid())
                .findFirst()
                .orElseThrow();
        node.kill9();
        node.start();
        node.await("is ready", Clusters.PATIENCE, node.client()::ready);
    }

    @Override
    public List<String> exits() {
        return cluster.nodes().stream()
                .filter(node -> !node.alive())
                .map(node -> node + " exited with " + node.exitStatus().orElseThrow())
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
