package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.CpuShare;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.FaultEvent;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Leaves one node, or all, hardly any processor time, as on a machine that has much else to do. */
public final class Starvation implements Fault {

    private static final int LEAST_PERCENT = 5;
    private static final int MOST_PERCENT = 25;

    @Override
    public String name() {
        return FaultEvent.STARVATION;
    }

    @Override
    public List<Variant> variants() {
        return List.of(
                Variant.of(Target.LEADER, 2000, 8000),
                Variant.of(Target.FOLLOWER, 2000, 8000),
                Variant.of(Target.ALL, 2000, 8000));
    }

    @Override
    public Optional<String> missing() {
        return CpuShare.missing();
    }

    @Override
    public void strike(Injection injection) {
        int percent = LEAST_PERCENT + injection.random().nextInt(MOST_PERCENT - LEAST_PERCENT + 1);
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
