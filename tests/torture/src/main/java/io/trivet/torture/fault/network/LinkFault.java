package io.trivet.torture.fault.network;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Links;
import io.trivet.torture.cluster.NodeProcess;
import io.trivet.torture.cluster.Own;
import io.trivet.torture.fault.Fault;
import io.trivet.torture.fault.Injection;
import io.trivet.torture.fault.Target;
import io.trivet.torture.fault.Variant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A fault of the links between the nodes; their processes continue.
 *
 * @param flaps whether the loss comes and goes
 * @param lose drops packets on the target's links
 */
public record LinkFault(
        String name, List<Variant> variants, boolean flaps, BiFunction<Injection, NodeProcess, Links.Loss> lose)
        implements Fault {

    private static final String DEAF = "hears nothing";
    private static final String MUTE = "is not heard";
    private static final int LONGEST_CUT_MILLIS = 1500;
    private static final int LONGEST_JOIN_MILLIS = 700;

    /** The least is 2 Mbit/s. */
    private static final int LEAST_KILOBYTES = 250;

    private static final int MOST_KILOBYTES = 1_000;

    /** Cuts one node off from all others. */
    public static final LinkFault PARTITION = new LinkFault("partition", anyNode(500, 6000), false, LinkFault::isolate);

    /** One node receives nothing from the others, or they receive nothing from it. */
    public static final LinkFault ONE_WAY = new LinkFault(
            "one-way",
            List.of(
                    Variant.of(Target.LEADER, DEAF, 1000, 5000),
                    Variant.of(Target.LEADER, MUTE, 1000, 5000),
                    Variant.of(Target.FOLLOWER, DEAF, 1000, 5000),
                    Variant.of(Target.FOLLOWER, MUTE, 1000, 5000)),
            false,
            LinkFault::cutOneWay);

    /** Divides the nodes into two halves with one node in common. */
    public static final LinkFault BRIDGE = new LinkFault("bridge", anyNode(1000, 5000), false, LinkFault::bridge);

    /** Cuts one node off and connects it again, over and over. */
    public static final LinkFault FLAP = new LinkFault("flap", anyNode(2000, 6000), true, LinkFault::isolate);

    /** Drops packets from and to one node at random. */
    public static final LinkFault LOSS = new LinkFault("loss", anyNode(1000, 4000), false, LinkFault::dropSome);

    /** Connects one node to the others by slow lines. */
    public static final LinkFault SLOW_LINK = new LinkFault("slow-link", anyNode(2000, 8000), false, LinkFault::slow);

    private static List<Variant> anyNode(int leastMillis, int mostMillis) {
        return List.of(
                Variant.of(Target.LEADER, leastMillis, mostMillis),
                Variant.of(Target.FOLLOWER, leastMillis, mostMillis));
    }

    @Override
    public ClusterSpec prepare(ClusterSpec spec) {
        return spec.withOwn(Own.NETWORK);
    }

    @Override
    public Optional<String> missing() {
        return Own.NETWORK.missing();
    }

    @Override
    public void strike(Injection injection) {
        NodeProcess node = injection.choose();
        if (flaps) {
            flap(injection, node);
        } else {
            during(lose.apply(injection, node), injection, injection.lasting());
        }
    }

    private void flap(Injection injection, NodeProcess node) {
        long start = System.nanoTime();
        while (!injection.stopping()
                && System.nanoTime() - start < injection.lasting().toNanos()) {
            during(lose.apply(injection, node), injection, upTo(LONGEST_CUT_MILLIS, injection));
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
        int kilobytes = LEAST_KILOBYTES + injection.random().nextInt(MOST_KILOBYTES - LEAST_KILOBYTES + 1);
        injection.note(kilobytes + " KB a second");
        return injection.links().slow(target, kilobytes);
    }
}
