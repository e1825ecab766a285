package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Fault.Needs;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The faults of the links between the nodes; their processes continue. */
public final class LinkFault {

    private static final String DEAF = "hears nothing";
    private static final String MUTE = "is not heard";
    private static final int LONGEST_CUT_MILLIS = 1500;
    private static final int LONGEST_JOIN_MILLIS = 700;

    /** The lowest rate, 2 Mbit/s. */
    private static final int MIN_KILOBYTES = 250;

    private static final int MAX_KILOBYTES = 1_000;

    /** Isolates one node from all others. */
    public static final Fault PARTITION = steady("partition", Variant.anyNode(500, 6000), LinkFault::isolate);

    /** One node receives nothing from the others, or they receive nothing from it. */
    public static final Fault ONE_WAY = steady(
            "one-way",
            List.of(
                    Variant.of(Target.LEADER, DEAF, 1000, 5000),
                    Variant.of(Target.LEADER, MUTE, 1000, 5000),
                    Variant.of(Target.FOLLOWER, DEAF, 1000, 5000),
                    Variant.of(Target.FOLLOWER, MUTE, 1000, 5000)),
            LinkFault::cutOneWay);

    /** Divides the nodes into two halves with one node in common. */
    public static final Fault BRIDGE = steady("bridge", Variant.anyNode(1000, 5000), LinkFault::bridge);

    /** Repeatedly isolates one node and reconnects it. */
    public static final Fault FLAP =
            Fault.of("flap", LinkFault::flap, Variant.anyNode(2000, 6000)).needing(Needs.own(Own.NETWORK));

    /** Drops packets from and to one node at random. */
    public static final Fault LOSS = steady("loss", Variant.anyNode(1000, 4000), LinkFault::dropSome);

    /** Connects one node to the others by slow links. */
    public static final Fault SLOW_LINK = steady("slow-link", Variant.anyNode(2000, 8000), LinkFault::slow);

    private LinkFault() {}

    /** @param lose drops packets on the target's links, for as long as the fault lasts */
    private static Fault steady(
            String name, List<Variant> variants, BiFunction<Injection, NodeProcess, Links.Loss> lose) {
        Consumer<Injection> strike =
                injection -> during(lose.apply(injection, injection.choose()), injection, injection.lasting());
        return Fault.of(name, strike, variants).needing(Needs.own(Own.NETWORK));
    }

    private static void flap(Injection injection) {
        NodeProcess node = injection.choose();
        long start = System.nanoTime();
        while (!injection.stopping()
                && System.nanoTime() - start < injection.lasting().toNanos()) {
            during(isolate(injection, node), injection, upTo(LONGEST_CUT_MILLIS, injection));
            injection.hold(upTo(LONGEST_JOIN_MILLIS, injection));
        }
    }

    private static Duration upTo(int millis, Injection injection) {
        return Duration.ofMillis(1 + injection.random().nextInt(millis));
    }

    /** Keeps a loss for some time, and then heals it. */
    private static void during(Links.Loss loss, Injection injection, Duration time) {
        try {
            injection.hold(time);
        } finally {
            loss.heal();
        }
    }

    private static Links.Loss isolate(Injection injection, NodeProcess target) {
        return injection.links().isolate(target);
    }

    private static Links.Loss cutOneWay(Injection injection, NodeProcess target) {
        List<NodeProcess> node = List.of(target);
        List<NodeProcess> others = injection.cluster().others(target);
        boolean deaf = injection.variant().detail().equals(DEAF);
        return injection.links().cut(deaf ? others : node, deaf ? node : others);
    }

    private static Links.Loss bridge(Injection injection, NodeProcess target) {
        return injection.links().bridge(target);
    }

    private static Links.Loss dropSome(Injection injection, NodeProcess target) {
        int percent = 10 + injection.random().nextInt(41);
        injection.note(percent + " % lost");
        return injection.links().lossy(target, percent);
    }

    private static Links.Loss slow(Injection injection, NodeProcess target) {
        int kilobytes = MIN_KILOBYTES + injection.random().nextInt(MAX_KILOBYTES - MIN_KILOBYTES + 1);
        injection.note(kilobytes + " KB a second");
        return injection.links().slow(target, kilobytes);
    }
}
