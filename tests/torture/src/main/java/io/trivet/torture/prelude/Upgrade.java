package io.trivet.torture.prelude;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.trivet.testing.Poll;
import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.cluster.ProjectRoot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Forms the cluster with the last release, and upgrades one node at a time under load, as docs/upgrade.md says. No node restarts with the
 * last release, whose bugs a run could only find again. Used for one run, by one thread.
 */
public final class Upgrade implements Prelude {

    private static final List<String> HOLD = List.of("--set", "raft.hold_level=true");

    /** How many nodes hold the level. A fault may remove one of them. */
    private static final int HOLDERS = 2;

    /** It outlasts the faults that move clocks. */
    private static final Map<String, Object> EXPIRING_TOKEN =
            Map.of("ttl", "8760h", "allow", List.of(Map.of("access", "operate")));

    private final ProjectRoot old;
    private final boolean holdsLevel;
    private int oldLevel;

    /** A token with a TTL from the last release. The leader stores its wall-clock deadline once the level has risen. */
    private JsonNode expiringToken = MissingNode.getInstance();

    /** @param holdsLevel whether the cluster stays at the last release's level until the faults are over */
    public Upgrade(ProjectRoot old, boolean holdsLevel) {
        this.old = old;
        this.holdsLevel = holdsLevel;
    }

    @Override
    public String name() {
        return holdsLevel ? "upgrade with a held level" : "upgrade";
    }

    @Override
    public void prepare(LocalCluster cluster) {
        cluster.nodes().forEach(node -> node.install(old));
    }

    @Override
    public void play(LocalCluster cluster, Cutover clients) {
        oldLevel = cluster.level();
        expiringToken = cluster.operator()
                .call("a token with a TTL", client -> client.post("/v1/auth/tokens", EXPIRING_TOKEN))
                .json();
        NodeProcess leader = cluster.awaitLeader(Operator.TIMEOUT);
        List<NodeProcess> order = new ArrayList<>(cluster.others(leader));
        order.add(leader);
        order.forEach(node -> upgrade(cluster, node));
    }

    private void upgrade(LocalCluster cluster, NodeProcess node) {
        node.install(ProjectRoot.find());
        restart(node, holders(cluster).contains(node) ? HOLD : List.of());
    }

    @Override
    public void finish(LocalCluster cluster) {
        if (holdsLevel) {
            releaseLevel(cluster);
        }
        for (NodeProcess node : cluster.nodes()) {
            Operator.await(
                    node,
                    "accepts the last release's token",
                    () -> node.client()
                            .with(expiringToken.path("token").asText())
                            .call("GET", "/v1/cluster")
                            .ok());
        }
    }

    /** While a token has a TTL, the leader writes its time into the log each second. */
    @Override
    public void cleanUp(LocalCluster cluster) {
        String path = "/v1/auth/tokens/" + expiringToken.path("id").asText();
        cluster.operator()
                .call(
                        "the token with a TTL is revoked",
                        node -> node.call("DELETE", path),
                        reply -> reply.ok() || reply.status() == 404);
    }

    private void releaseLevel(LocalCluster cluster) {
        int level = cluster.level();
        if (level != oldLevel) {
            throw new IllegalStateException("the level was held at " + oldLevel + ", and is " + level);
        }
        holders(cluster).forEach(node -> restart(node, List.of()));
        Poll.until(
                "the level rises above " + oldLevel + ", which needs a release with a lower level",
                Operator.TIMEOUT,
                () -> cluster.level() > oldLevel);
    }

    private List<NodeProcess> holders(LocalCluster cluster) {
        return cluster.nodes().subList(0, holdsLevel ? HOLDERS : 0);
    }

    private static void restart(NodeProcess node, List<String> options) {
        Operator.stop(node);
        node.configure(options);
        node.start();
        Operator.awaitReady(node);
    }
}
