package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import io.trivet.torture.fault.disk.DurableData;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Kills one or more nodes at the same moment with SIGKILL, and starts them again. If it is a power loss, everything
 * that they had not synced is lost too: {@link DurableData}.
 */
public record Crash(String name, boolean losesPower, Duration mending, List<Variant> variants) implements Fault {

    public static final Crash KILL = new Crash(
            "kill",
            false,
            Duration.ofSeconds(2),
            List.of(
                    Variant.of(Target.LEADER, 100, 3000),
                    Variant.of(Target.FOLLOWER, 100, 3000),
                    Variant.of(Target.TWO, 100, 2000)));

    public static final Crash KILL_ALL =
            new Crash("kill-all", false, Duration.ofSeconds(4), List.of(Variant.of(Target.ALL, 100, 1500)));

    public static final Crash POWER_LOSS = new Crash(
            "power-loss",
            true,
            Duration.ofSeconds(4),
            List.of(
                    Variant.of(Target.LEADER, 100, 3000),
                    Variant.of(Target.FOLLOWER, 100, 3000),
                    Variant.of(Target.TWO, 100, 2000),
                    Variant.of(Target.ALL, 100, 1500)));

    @Override
    public ClusterSpec prepare(ClusterSpec spec) {
        return losesPower ? spec.withPreload(new DurableData()) : spec;
    }

    @Override
    public Optional<String> missing() {
        return losesPower ? DurableData.missing() : Optional.empty();
    }

    @Override
    public void strike(Injection injection) {
        List<NodeProcess> nodes = injection.take();
        nodes.parallelStream().forEach(NodeProcess::kill9);
        if (losesPower) {
            nodes.forEach(node -> DurableData.losePower(node.dataDir()));
        }
        injection.hold();
        nodes.forEach(node -> injection.bringBack(node, Injection.KILLED));
    }
}
