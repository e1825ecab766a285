package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import java.time.Duration;
import java.util.Optional;

/** A fault of the links between the nodes; their processes continue. */
abstract class LinkFault implements Fault {

    @Override
    public final ClusterSpec prepare(ClusterSpec spec) {
        return spec.withOwn(Own.NETWORK);
    }

    @Override
    public final Optional<String> missing() {
        return Own.NETWORK.missing();
    }

    @Override
    public void strike(Injection injection) {
        during(lose(injection, injection.choose()), injection, injection.lasting());
    }

    /** Drops packets on the target's links. */
    abstract Links.Loss lose(Injection injection, NodeProcess target);

    /** Keeps a loss for some time, and then heals it. */
    static void during(Links.Loss loss, Injection injection, Duration time) {
        try {
            injection.hold(time);
        } finally {
            loss.heal();
        }
    }
}
