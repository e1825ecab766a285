package io.trivet.torture.prelude;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import java.util.List;
import java.util.stream.Collectors;

/** Kills all voters but one, takes over at the last node, and adds the lost ones again under load, as docs/takeover.md says. */
public final class Takeover implements Prelude {

    @Override
    public String name() {
        return "takeover";
    }

    @Override
    public void play(LocalCluster cluster, Cutover clients) {
        List<NodeProcess> nodes = cluster.nodes();
        List<NodeProcess> lost = nodes.subList(0, cluster.voters() - 1);
        List<NodeProcess> left = nodes.subList(lost.size(), nodes.size());
        String ids = lost.stream().map(NodeProcess::id).collect(Collectors.joining(","));
        clients.during(() -> {
            lost.forEach(NodeProcess::kill9);
            for (NodeProcess node : left) {
                Operator.await(
                        node,
                        "has no leader",
                        () -> node.client().cluster().stream().anyMatch(view -> view.leader() == null));
            }
            Operator.trivet(left.get(left.size() - 1), "takeover", "--yes", "--lost", ids)
                    .checked();
            left.forEach(Operator::awaitReady);
        });
        lost.forEach(node -> cluster.operator().add(node, false));
        cluster.observers().forEach(node -> cluster.operator().setRole(node, true));
    }
}
