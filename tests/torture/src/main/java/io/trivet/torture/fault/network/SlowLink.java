package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.util.List;

/** Connects one node to the others by slow lines. */
public final class SlowLink extends LinkFault {

    /** The least is 2 Mbit/s. */
    private static final int LEAST_KILOBYTES = 250;

    private static final int MOST_KILOBYTES = 1_000;

    @Override
    public String name() {
        return "slow-link";
    }

    @Override
    public List<Variant> variants() {
        return List.of(Variant.of(Target.LEADER, 2000, 8000), Variant.of(Target.FOLLOWER, 2000, 8000));
    }

    @Override
    Links.Loss lose(Injection injection, NodeProcess target) {
        int kilobytes = LEAST_KILOBYTES + injection.random().nextInt(MOST_KILOBYTES - LEAST_KILOBYTES + 1);
        injection.note(kilobytes + " KB a second");
        return injection.links().slow(target, kilobytes);
    }
}
