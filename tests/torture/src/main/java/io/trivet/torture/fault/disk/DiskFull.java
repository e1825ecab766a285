package io.trivet.torture.fault.disk;

import io.trivet.testing.Poll;
import io.trivet.torture.client.WriteOptions;
import io.trivet.torture.cluster.Disk;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.FaultRunner;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/**
 * Fills the file system of one node, while it runs or before it starts. The node may exit with the code for failed
 * storage, but it must not acknowledge anything that it has not written.
 */
public final class DiskFull {

    private static final String STARTING = "at its start";
    private static final int STORAGE_FAILED = 6;

    private static final String KEY = FaultRunner.KEYS + "room";
    private static final Duration READY = Duration.ofSeconds(60);

    public static final Fault FAULT = Fault.of(
                    "disk-full",
                    DiskFull::strike,
                    List.of(
                            Variant.of(Target.LEADER, 2000, 5000),
                            Variant.of(Target.FOLLOWER, 2000, 5000),
                            Variant.of(Target.LEADER, STARTING, 2000, 5000),
                            Variant.of(Target.FOLLOWER, STARTING, 2000, 5000)))
            .needing(Needs.own(Own.DISK))
            .takingData()
            .recoveringIn(Duration.ofSeconds(3));

    private DiskFull() {}

    private static void strike(Injection injection) {
        NodeProcess node = injection.takeWithData();
        Disk disk = node.disk().orElseThrow();
        boolean starting = injection.variant().detail().equals(STARTING);
        if (starting) {
            node.kill9();
        }
        disk.fill();
        try {
            if (starting) {
                node.start();
            }
            injection.hold();
        } finally {
            disk.free();
        }
        awaitWriteOrExit(node);
        injection.note(
                node.exitStatus().isEmpty()
                        ? "ran on"
                        : "ended with exit code " + node.exitStatus().getAsInt());
        injection.restartIfExited(node, STORAGE_FAILED);
        awaitWriteOrExit(node);
        injection.restartIfExited(node, STORAGE_FAILED);
        injection.restored(node);
    }

    /**
     * RocksDB keeps the error of a flush until the next write, so a node may exit some time after it has space again.
     */
    private static void awaitWriteOrExit(NodeProcess node) {
        Poll.until(
                node + " applies a write with room again",
                READY,
                () -> node.exitStatus().isPresent()
                        || (node.client().put(KEY, "", WriteOptions.PLAIN).ok()
                                && node.client().get(KEY).ok()));
    }
}
