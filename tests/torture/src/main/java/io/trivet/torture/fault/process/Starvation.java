package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.CpuShare;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.FaultEvent;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.ArrayList;
import java.util.List;

/** Leaves one node, or all, hardly any processor time, as on a machine that has much else to do. */
public final class Starvation {

    private static final int MIN_PERCENT = 5;
    private static final int MAX_PERCENT = 25;

    public static final Fault FAULT = Fault.of(
                    FaultEvent.STARVATION,
                    Starvation::strike,
                    List.of(
                            Variant.of(Target.LEADER, 2000, 8000),
                            Variant.of(Target.FOLLOWER, 2000, 8000),
                            Variant.of(Target.ALL, 2000, 8000)))
            .needing(new Needs(spec -> spec, CpuShare::missing));

    private Starvation() {}

    private static void strike(Injection injection) {
        int percent = MIN_PERCENT + injection.random().nextInt(MAX_PERCENT - MIN_PERCENT + 1);
        injection.note(percent + " % of a core");
        List<CpuShare> shares = new ArrayList<>();
        try {
            injection.take().forEach(node -> shares.add(CpuShare.limit(node.pid(), percent)));
            injection.hold();
        } finally {
            shares.forEach(CpuShare::close);
        }
    }
}
