package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;

/**
 * Freezes one node with SIGSTOP, and continues it with SIGCONT, for less or for more than the election timeout of one
 * second.
 */
public final class Pause {

    public static final Fault FAULT = Fault.of(
            "pause",
            Pause::strike,
            List.of(
                    Variant.of(Target.LEADER, "shortly", 100, 800),
                    Variant.of(Target.LEADER, "for an election", 1500, 5000),
                    Variant.of(Target.FOLLOWER, "shortly", 100, 800),
                    Variant.of(Target.FOLLOWER, "for an election", 1500, 5000)));

    private Pause() {}

    private static void strike(Injection injection) {
        List<NodeProcess> nodes = injection.take();
        nodes.forEach(NodeProcess::pause);
        injection.hold();
        nodes.forEach(NodeProcess::resume);
    }
}
