package io.trivet.torture.fault.process;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Switch;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;
import java.util.Optional;

/**
 * Holds back threads of one node, or of all, right after they have woken another thread or sent something. So what is nearly always
 * done first comes second for once.
 */
public final class Handover implements Fault {

    @Override
    public String name() {
        return "handover";
    }

    @Override
    public List<Variant> variants() {
        return List.of(
                Variant.of(Target.LEADER, 2000, 8000),
                Variant.of(Target.FOLLOWER, 2000, 8000),
                Variant.of(Target.ALL, 2000, 8000));
    }

    @Override
    public ClusterSpec prepare(ClusterSpec spec) {
        return spec.withOwn(Own.THREADS);
    }

    @Override
    public Optional<String> missing() {
        return Own.THREADS.missing();
    }

    @Override
    public void strike(Injection injection) {
        List<Switch> threads = injection.take().stream()
                .map(node -> node.handover().orElseThrow())
                .toList();
        try {
            threads.forEach(Switch::on);
            injection.hold();
        } finally {
            threads.forEach(Switch::off);
        }
    }
}
