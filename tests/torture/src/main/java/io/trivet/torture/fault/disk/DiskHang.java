package io.trivet.torture.fault.disk;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.cluster.Switch;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;
import java.util.Optional;

/** Lets the disk of one node hang: whatever it syncs waits, or is slow. It answers its peers and clients as before. */
public final class DiskHang implements Fault {

    @Override
    public String name() {
        return "disk-hang";
    }

    @Override
    public List<Variant> variants() {
        return List.of(
                Variant.of(Target.LEADER, 1500, 5000),
                Variant.of(Target.FOLLOWER, 1500, 5000),
                Variant.of(Target.LEADER, "errors too", 1500, 5000),
                Variant.of(Target.LEADER, "slow", 1500, 8000));
    }

    @Override
    public ClusterSpec prepare(ClusterSpec spec) {
        return spec.withOwn(Own.SYNCS);
    }

    @Override
    public Optional<String> missing() {
        return Own.SYNCS.missing();
    }

    @Override
    public void strike(Injection injection) {
        Switch disk = injection.take().get(0).hangingDisk().orElseThrow();
        disk.on(injection.variant().detail());
        try {
            injection.hold();
        } finally {
            disk.off();
        }
    }
}
