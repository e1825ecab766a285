package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;

/** Divides the nodes into two halves with one node in common. */
public final class BridgeLinks extends LinkFault {

    @Override
    public String name() {
        return "bridge";
    }

    @Override
    public List<Variant> variants() {
        return List.of(Variant.of(Target.LEADER, 1000, 5000), Variant.of(Target.FOLLOWER, 1000, 5000));
    }

    @Override
    Links.Loss lose(Injection injection, NodeProcess target) {
        return injection.links().bridge(target);
    }
}
