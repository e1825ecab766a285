package io.trivet.torture.prelude;

import io.trivet.torture.cluster.LocalCluster;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Operator;
import io.trivet.torture.cluster.Unchecked;
import io.trivet.torture.fault.disk.DurableData;
import java.util.List;

/** Saves a backup, kills all nodes, and restores it on each, as docs/backup.md says. */
public final class Restore implements Prelude {

    @Override
    public String name() {
        return "restore";
    }

    @Override
    public void play(LocalCluster cluster, Cutover clients) {
        clients.during(() -> {
            NodeProcess first = cluster.nodes().get(0);
            String backup = first.config().resolveSibling("backup.trivet").toString();
            Operator.trivet(first, "snapshot", "save", backup).checked();
            cluster.killAll();
            cluster.nodes().parallelStream().forEach(node -> restore(node, backup));
            cluster.startAll();
            cluster.awaitReady(Operator.TIMEOUT);
        });
        cluster.observers().forEach(node -> cluster.operator().setRole(node, true));
    }

    private static void restore(NodeProcess node, String backup) {
        Operator.trivet(List.of(
                        "restore", backup, "--config", node.config().toString(), "--move-aside", "--tokens=keep"))
                .checked();
        Unchecked.run(() -> DurableData.keepAll(node.dataDir())); // nothing has recorded the command's syncs
    }
}
