package io.trivet.torture.fault;

import io.trivet.torture.cluster.ClusterSpec;
import io.trivet.torture.cluster.Own;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A way to break a cluster, and to repair it. Stateless: the same object can be injected any number of times.
 *
 * @param name its name in {@code --faults}
 * @param strike breaks something, waits with {@link Injection#hold}, and repairs it. Runs on its own thread, at the same
 *     time as other faults. Throws {@link Injection.Skipped} when there is nothing to break at this moment
 * @param variants its variants; a plan chooses one by its seed
 * @param needs what it needs of a cluster and of the machine
 * @param recovery for the plan: about how long the repair takes after the planned time
 * @param takesData whether a node is without its data during the fault; a plan has only one such fault at a time
 * @param alone whether no other fault may overlap, as its effects would be mistaken for this one's
 */
public record Fault(
        String name,
        Consumer<Injection> strike,
        List<Variant> variants,
        Needs needs,
        Duration recovery,
        boolean takesData,
        boolean alone) {

    /**
     * A fault's requirements.
     *
     * @param prepare changes a cluster for it
     * @param missing tells why this machine does not permit it, in one sentence; empty when it does
     */
    public record Needs(UnaryOperator<ClusterSpec> prepare, Supplier<Optional<String>> missing) {

        /** Requires only settings, which every machine permits. */
        public static Needs settings(UnaryOperator<ClusterSpec> prepare) {
            return new Needs(prepare, Optional::empty);
        }

        /** Requires a resource that each node has for itself. */
        public static Needs own(Own resource) {
            return new Needs(spec -> spec.withOwn(resource), resource::missing);
        }
    }

    /** A fault that is possible in every cluster, may overlap with any other, and is repaired at once. */
    public static Fault of(String name, Consumer<Injection> strike, List<Variant> variants) {
        return new Fault(name, strike, variants, Needs.settings(spec -> spec), Duration.ZERO, false, false);
    }

    public Fault needing(Needs all) {
        return new Fault(name, strike, variants, all, recovery, takesData, alone);
    }

    public Fault recoveringIn(Duration time) {
        return new Fault(name, strike, variants, needs, time, takesData, alone);
    }

    public Fault takingData() {
        return new Fault(name, strike, variants, needs, recovery, true, alone);
    }

    public Fault withoutOverlap() {
        return new Fault(name, strike, variants, needs, recovery, takesData, true);
    }

    /** The variants that are possible in a cluster with that many nodes. */
    List<Variant> variantsFor(int nodes) {
        return variants.stream().filter(variant -> variant.target().fits(nodes)).toList();
    }
}
