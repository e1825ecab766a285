package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import io.trivet.torture.fault.process.SnapshotInstall;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Corrupts a random file of a node, which runs or is stopped. The node must serve nothing wrong, and repair itself
 * without an operator.
 */
public final class FileCorruption {

    /** Nodes have snapshots that can be corrupted, and may repair themselves often. */
    static final Needs NEEDS = Needs.settings(spec -> Supervisor.prepare(SnapshotInstall.prepare(spec)));

    /** The large parts are listed twice, so that they are hit more often. */
    private static final List<String> PARTS = List.of(
            "raft/log", "store", "raft/snapshot", "raft/log", "store", "raft/snapshot", "raft/meta", "node.json");

    public static final Fault BIT_FLIP = of("bitflip", List.of(Harm.BIT));
    public static final Fault BAD_DISK = of("bad-disk", List.of(Harm.SECTOR, Harm.CUT, Harm.LOST));

    private FileCorruption() {}

    private static Fault of(String name, List<Harm> harms) {
        List<Variant> variants = PARTS.stream()
                .flatMap(part ->
                        Stream.of(Variant.of(Target.LEADER, part, 0, 500), Variant.of(Target.FOLLOWER, part, 0, 500)))
                .toList();
        return DataFault.of(name, injection -> strike(injection, harms), variants)
                .needing(NEEDS);
    }

    private static void strike(Injection injection, List<Harm> harms) {
        if (injection.cluster().voters() < 2) {
            throw new Injection.Skipped("a single voter has no other to repair itself from");
        }
        NodeProcess node = injection.takeWithData();
        Harm harm = harms.get(injection.random().nextInt(harms.size()));
        boolean runs = injection.random().nextBoolean();
        if (!runs) {
            node.kill9();
        }
        corrupt(injection, node, injection.variant().detail(), harm, 0, 1);
        injection.note(runs ? "while it ran" : "while it was stopped");
        injection.hold();
        if (!runs) {
            node.start();
        }
        Supervisor.awaitRepair(injection, List.of(node), runs);
    }

    /**
     * Corrupts a file in one part of the data directory. If that part is empty, as before the first snapshot, it
     * corrupts a file of the store.
     *
     * @param from the earliest position in the file, as a fraction of its length without trailing zeros
     * @param to the latest position, as such a fraction
     */
    static void corrupt(Injection injection, NodeProcess node, String part, Harm harm, double from, double to) {
        injection.corrupts(node);
        try {
            List<Path> files = DataFiles.withData(node.dataDir().resolve(part));
            files = files.isEmpty() ? DataFiles.withData(node.dataDir().resolve("store")) : files;
            Path file = files.get(injection.random().nextInt(files.size()));
            long position = (long)
                    ((from + injection.random().nextDouble() * (to - from)) * (double) DataFiles.usedBytes(file));
            injection.note(harm.apply(file, position, injection.random()) + " of "
                    + node.dataDir().relativize(file));
        } catch (UncheckedIOException e) {
            injection.note("the file was deleted before it could be damaged");
        }
    }
}
