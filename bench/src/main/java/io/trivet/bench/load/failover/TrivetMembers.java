package io.trivet.bench.load.failover;

import io.trivet.bench.cluster.FailingCluster;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Three nodes of Trivet with default settings. */
public final class TrivetMembers implements FailingCluster {

    private static final int MEMBERS = 3;
    private static final Duration STOP = Duration.ofMinutes(1);

    private final LocalCluster cluster;

    /** Starts them in a folder below {@code parent}. */
    public TrivetMembers(Path parent) {
        cluster = LocalCluster.start(
                parent, ClusterSpec.asShipped("trivet", MEMBERS).withOwn(Own.NETWORK));
    }

    @Override
    public String name() {
        return "trivet";
    }

    @Override
    public List<URI> endpoints() {
        return cluster.nodes().stream().map(NodeProcess::http).toList();
    }

    @Override
    public ProcessHandle process(int member) {
        return ProcessHandle.of(cluster.nodes().get(member).pid()).orElseThrow();
    }

    @Override
    public void start(int member) {
        NodeProcess node = cluster.nodes().get(member);
        node.awaitExit(STOP);
        node.start();
    }

    @Override
    public void isolate(int member) {
        links().isolate(cluster.nodes().get(member));
    }

    /** As {@link Links#mute}, until {@link #reconnect}. */
    public void mute(int member) {
        links().mute(cluster.nodes().get(member));
    }

    @Override
    public void reconnect() {
        links().healAll();
    }

    private Links links() {
        return cluster.links().orElseThrow();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
