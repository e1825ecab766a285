package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;

/** Drops packets from and to one node at random. */
public final class PacketLoss extends LinkFault {

    @Override
    public String name() {
        return "loss";
    }

    @Override
    public List<Variant> variants() {
        return List.of(Variant.of(Target.LEADER, 1000, 4000), Variant.of(Target.FOLLOWER, 1000, 4000));
    }

    @Override
    Links.Loss lose(Injection injection, NodeProcess target) {
        int percent = 10 + injection.random().nextInt(41);
        injection.note(percent + " % lost");
        return injection.links().lossy(target, percent);
    }
}
