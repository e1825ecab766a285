package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Switch;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The faults that turn a {@link Switch} of some nodes on for a while. A variant's detail is the switch's mode. */
public final class SwitchFault {

    /**
     * Makes the disk of one node hang: its syncs block, or are slow. The node responds to its peers and clients as
     * before.
     */
    public static final Fault DISK_HANG = Fault.of(
                    "disk-hang",
                    injection -> strike(injection, NodeProcess::hangingDisk),
                    List.of(
                            Variant.of(Target.LEADER, 1500, 5000),
                            Variant.of(Target.FOLLOWER, 1500, 5000),
                            Variant.of(Target.LEADER, "errors too", 1500, 5000),
                            Variant.of(Target.LEADER, "slow", 1500, 8000)))
            .needing(Needs.own(Own.SYNCS));

    /**
     * Stalls threads of one node, or of all, right after they have woken another thread or sent something. So the
     * thread that nearly always wins a race loses it for once.
     */
    public static final Fault HANDOVER = Fault.of(
                    "handover",
                    injection -> strike(injection, NodeProcess::handover),
                    List.of(
                            Variant.of(Target.LEADER, 2000, 8000),
                            Variant.of(Target.FOLLOWER, 2000, 8000),
                            Variant.of(Target.ALL, 2000, 8000)))
            .needing(Needs.own(Own.THREADS));

    private SwitchFault() {}

    private static void strike(Injection injection, Function<NodeProcess, Optional<Switch>> which) {
        List<Switch> switches = injection.take().stream()
                .map(node -> which.apply(node).orElseThrow())
                .toList();
        try {
            switches.forEach(one -> one.on(injection.variant().detail()));
            injection.hold();
        } finally {
            switches.forEach(Switch::off);
        }
    }
}
