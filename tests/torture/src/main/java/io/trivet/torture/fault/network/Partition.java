package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;

/** Cuts one node off from all others. */
public final class Partition extends LinkFault {

    @Override
    public String name() {
        return "partition";
    }

    @Override
    public List<Variant> variants() {
        return List.of(Variant.of(Target.LEADER, 500, 6000), Variant.of(Target.FOLLOWER, 500, 6000));
    }

    @Override
    Links.Loss lose(Injection injection, NodeProcess target) {
        return injection.links().isolate(target);
    }
}
