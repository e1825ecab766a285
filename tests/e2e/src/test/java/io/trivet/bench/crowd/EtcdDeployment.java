package io.trivet.bench.crowd;

import io.trivet.bench.cluster.EtcdCluster;
import io.trivet.etcd.StatusResponse;
import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.SlowSync;
import io.trivet.torture.it.Clusters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Members of etcd. */
final class EtcdDeployment implements Deployment {
    private final EtcdCluster cluster;

    EtcdDeployment(ClusterSpec spec) {
        EtcdCluster.requireInstalled();
        cluster = EtcdCluster.layOut(Path.of("target", "it"), spec.name(), spec.nodes());
    }

    @Override
    public void start(Duration syncDelay) {
        cluster.wrap(SlowSync.wrapper(syncDelay));
        cluster.startAll();
        cluster.awaitHealthy(Clusters.PATIENCE);
    }

    @Override
    public List<Server> servers() {
        List<Server> servers = new ArrayList<>();
        members().mapToObj(this::server).forEach(server -> servers.add(leads(server) ? 0 : servers.size(), server));
        return servers;
    }

    private IntStream members() {
        return IntStream.range(0, cluster.endpoints().size());
    }

    private Server server(int member) {
        return new Server(
                cluster.endpoints().get(member), cluster.process(member).pid(), Optional.empty(), Optional.empty());
    }

    private static boolean leads(Server server) {
        try (Crowd crowd = new Crowd(server)) {
            StatusResponse status = (StatusResponse) crowd.call(crowd.connect(), "Status", "");
            return status.getLeader() == status.getHeader().getMemberId();
        }
    }

    @Override
    public void crash(Server server) {
        int member = cluster.endpoints().indexOf(server.address());
        cluster.process(member).destroyForcibly();
        cluster.start(member);
        cluster.awaitHealthy(Clusters.PATIENCE);
    }

    @Override
    public List<String> exits() {
        return members()
                .filter(member -> !cluster.process(member).isAlive())
                .mapToObj(member -> "member " + member + " exited")
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
