package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/**
 * Flips a bit in a table file of a node, and makes that node the leader while another one needs a snapshot. The corrupt
 * node may exit with the code for failed storage, and repairs itself. No other node may exit, and in the end all
 * replicas are equal.
 */
public final class CorruptLeader {

    private static final String RESTARTED = "with a restart";
    private static final String SAVED = "saved a snapshot";
    private static final int SNAPSHOTS = 2;
    private static final Duration LEAD = Duration.ofSeconds(5);
    private static final Duration READY = Duration.ofSeconds(60);

    public static final Fault FAULT = DataFault.of(
                    "bitflip-lead",
                    CorruptLeader::strike,
                    List.of(Variant.of(Target.TWO, 2000, 4000), Variant.of(Target.TWO, RESTARTED, 2000, 4000)))
            .needing(FileCorruption.NEEDS)
            .recoveringIn(Duration.ofSeconds(14));

    private CorruptLeader() {}

    private static void strike(Injection injection) {
        List<NodeProcess> nodes = injection.take();
        if (nodes.size() < 2) {
            throw new Injection.Skipped("another fault holds one of the two nodes");
        }
        NodeProcess corrupt = nodes.get(0);
        NodeProcess lagging = nodes.get(1);
        injection.riskData(corrupt);
        long saved = corrupt.logged(SAVED);
        lagging.kill9();
        injection.hold(injection.lasting(), () -> corrupt.logged(SAVED) - saved >= SNAPSHOTS);

        boolean restarts = injection.variant().detail().equals(RESTARTED);
        if (restarts) {
            corrupt.kill9();
        }
        injection.corrupts(corrupt);
        flip(injection, corrupt);
        if (restarts) {
            corrupt.start();
        }
        injection.hold(LEAD, () -> !corrupt.alive() || leads(corrupt));
        injection.restartIfExited(lagging, Injection.KILLED);
        injection.hold(READY, () -> !lagging.alive() || lagging.client().ready());
        injection.restartIfExited(lagging);
        injection.release(lagging);

        Supervisor.awaitRepair(injection, List.of(corrupt), false);
    }

    /**
     * Flips a bit in the first half of the largest table file, where its rows are. The last snapshot has the same file,
     * unless the store has compacted it since.
     */
    private static void flip(Injection injection, NodeProcess node) {
        DataFiles.largestTable(node.dataDir().resolve("store")).ifPresent(file -> {
            long position = (long)
                    (injection.random().nextDouble() * (double) file.toFile().length() / 2);
            try {
                DataFiles.flip(file, position, injection.random().nextInt(Byte.SIZE));
                injection.note("byte " + position + " of " + file.getFileName() + " of " + node);
            } catch (UncheckedIOException e) {
                injection.note(file.getFileName() + " was compacted before it could be damaged");
            }
        });
    }

    private static boolean leads(NodeProcess node) {
        return node.client().transferLeader(node.id()).ok();
    }
}
