package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import io.trivet.torture.fault.process.SnapshotInstall;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Damages a random file of a node, which runs or is stopped. The node must serve nothing wrong, and repair itself without an operator. */
public final class FileDamage extends DataFault {
    public static final FileDamage BIT_FLIP = new FileDamage("bitflip", List.of(Harm.BIT));
    public static final FileDamage BAD_DISK = new FileDamage("bad-disk", List.of(Harm.SECTOR, Harm.CUT, Harm.LOST));

    /** The large parts are listed twice, so that they are hit more often. */
    private static final List<String> PARTS = List.of(
            "raft/log", "store", "raft/snapshot", "raft/log", "store", "raft/snapshot", "raft/meta", "node.json");

    private final String name;
    private final List<Harm> harms;

    private FileDamage(String name, List<Harm> harms) {
        this.name = name;
        this.harms = harms;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Variant> variants() {
        return PARTS.stream()
                .flatMap(part ->
                        Stream.of(Variant.of(Target.LEADER, part, 0, 500), Variant.of(Target.FOLLOWER, part, 0, 500)))
                .toList();
    }

    @Override
    public ClusterSpec prepare(ClusterSpec spec) {
        return Supervisor.prepare(new SnapshotInstall().prepare(spec));
    }

    @Override
    public void strike(Injection injection) {
        if (injection.cluster().voters() < 2) {
            throw new Injection.Skipped("a single voter has no other to repair itself from");
        }
        NodeProcess node = injection.takeWithData();
        Harm harm = harms.get(injection.random().nextInt(harms.size()));
        boolean runs = injection.random().nextBoolean();
        if (!runs) {
            node.kill9();
        }
        damage(injection, node, injection.variant().detail(), harm, 0, 1);
        injection.note(runs ? "while it ran" : "while it was stopped");
        injection.hold();
        if (!runs) {
            node.start();
        }
        Supervisor.awaitRepair(injection, List.of(node), runs);
    }

    /**
     * Harms a file of a part of the data directory; if that is empty, as before the first snapshot, one of the store.
     *
     * @param from where in the file at the earliest, as a share of what it has before the zeros at its end
     * @param to where at the latest
     */
    static void damage(Injection injection, NodeProcess node, String part, Harm harm, double from, double to) {
        injection.damages(node);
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
