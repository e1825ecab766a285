package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/**
 * Stops a node until the others have truncated the log that it lacks, so that it has to receive a snapshot. All nodes
 * take a snapshot every hundred entries, so this often happens after other faults too.
 */
public final class SnapshotInstall {

    private static final String ENTRIES = "100";
    private static final String SAVED = "saved a snapshot";
    private static final String LOADED = "loaded the snapshot";
    private static final int SNAPSHOTS = 3;
    private static final Duration READY = Duration.ofSeconds(15);

    public static final Fault FAULT = Fault.of("snapshot", SnapshotInstall::strike, Variant.anyNode(6000, 9000))
            .needing(Needs.settings(SnapshotInstall::prepare))
            .recoveringIn(Duration.ofSeconds(4));

    private SnapshotInstall() {}

    /** Makes the nodes take snapshots often. */
    public static ClusterSpec prepare(ClusterSpec spec) {
        return spec.with("raft.snapshot_log_entries", ENTRIES);
    }

    private static void strike(Injection injection) {
        NodeProcess node = injection.take().get(0);
        List<NodeProcess> others = injection.cluster().others(node);
        long before = saved(others);
        long loaded = node.logged(LOADED);
        node.kill9();
        injection.hold(injection.lasting(), () -> saved(others) - before >= SNAPSHOTS);
        injection.note("the others took at least " + (saved(others) - before) + " snapshots each");
        injection.restartIfExited(node, Injection.KILLED);
        injection.hold(READY, () -> node.client().ready());
        injection.note(node.logged(LOADED) > loaded ? "one was installed" : "the log sufficed so far");
    }

    /** The smallest number of snapshots that one of these nodes has taken. */
    private static long saved(List<NodeProcess> nodes) {
        return nodes.stream().mapToLong(node -> node.logged(SAVED)).min().orElse(0);
    }
}
