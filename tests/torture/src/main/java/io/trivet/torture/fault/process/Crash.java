package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import io.trivet.torture.fault.disk.DurableData;
import java.time.Duration;
import java.util.List;

/**
 * Kills one or more nodes at the same moment with SIGKILL, and starts them again. If it is a power loss, everything
 * that they had not synced is lost too: {@link DurableData}.
 */
public final class Crash {

    private static final Variant LEADER = Variant.of(Target.LEADER, 100, 3000);
    private static final Variant FOLLOWER = Variant.of(Target.FOLLOWER, 100, 3000);
    private static final Variant TWO = Variant.of(Target.TWO, 100, 2000);
    private static final Variant ALL = Variant.of(Target.ALL, 100, 1500);

    public static final Fault KILL = of("kill", false, LEADER, FOLLOWER, TWO).recoveringIn(Duration.ofSeconds(2));

    public static final Fault KILL_ALL = of("kill-all", false, ALL).recoveringIn(Duration.ofSeconds(4));

    public static final Fault POWER_LOSS = of("power-loss", true, LEADER, FOLLOWER, TWO, ALL)
            .needing(new Needs(spec -> spec.withPreload(new DurableData()), DurableData::missing))
            .recoveringIn(Duration.ofSeconds(4));

    private Crash() {}

    private static Fault of(String name, boolean losesPower, Variant... variants) {
        return Fault.of(name, injection -> strike(injection, losesPower), List.of(variants));
    }

    private static void strike(Injection injection, boolean losesPower) {
        List<NodeProcess> nodes = injection.take();
        nodes.parallelStream().forEach(NodeProcess::kill9);
        if (losesPower) {
            nodes.forEach(node -> DurableData.losePower(node.dataDir()));
        }
        injection.hold();
        nodes.forEach(node -> injection.restartIfExited(node, Injection.KILLED));
    }
}
