package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.HostNames;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;

/** Nodes restart while the members' names lead to other members, as when pods inherit each other's addresses before DNS follows. */
public final class WrongNames {
    private static final Duration RECOVERY = Duration.ofSeconds(60);

    public static final Fault FAULT = Fault.of(
                    "wrong-names",
                    WrongNames::strike,
                    List.of(
                            Variant.of(Target.ALL, 1000, 4000),
                            Variant.of(Target.LEADER, 1000, 4000),
                            Variant.of(Target.FOLLOWER, 1000, 4000)))
            .needing(Needs.own(Own.NAME))
            .recoveringIn(Duration.ofSeconds(8))
            .withoutOverlap();

    private WrongNames() {}

    private static void strike(Injection injection) {
        List<NodeProcess> all = injection.cluster().nodes();
        if (all.size() == 1) {
            throw new Injection.Skipped("it needs several nodes");
        }
        HostNames names = injection.cluster().names().orElseThrow();
        List<NodeProcess> nodes = injection.take();
        int other = 1 + injection.random().nextInt(all.size() - 1);
        if (injection.random().nextBoolean()) {
            injection.note("the names are rotated by " + other);
            names.rotate(other);
        } else {
            injection.note("all names lead to " + all.get(other));
            names.point(node -> other);
        }
        try {
            nodes.parallelStream().forEach(NodeProcess::kill9);
            nodes.forEach(node -> injection.restartIfExited(node, Injection.KILLED));
            injection.hold(
                    RECOVERY,
                    () -> nodes.stream()
                            .allMatch(node -> node.client().cluster().isPresent()));
            injection.hold();
        } finally {
            names.correct();
        }
        for (NodeProcess node : all) {
            if (!injection.hold(RECOVERY, node.client()::ready) && !injection.stopping()) {
                injection.violation(node, "is not ready " + RECOVERY.toSeconds() + " s after the names were corrected");
            }
        }
    }
}
