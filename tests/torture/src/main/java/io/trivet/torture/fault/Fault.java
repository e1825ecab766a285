package io.trivet.torture.fault;

import io.trivet.torture.cluster.ClusterSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A way to break a cluster, and to repair it. Stateless: the same object can strike any number of times. */
public interface Fault {

    /** Its name in {@code --faults}. */
    String name();

    /** Its forms; a plan chooses one by its seed. */
    List<Variant> variants();

    /** Changes a cluster so that this fault is possible. */
    default ClusterSpec prepare(ClusterSpec spec) {
        return spec;
    }

    /** Why it is not possible on this machine, in one sentence; empty when it is. */
    default Optional<String> missing() {
        return Optional.empty();
    }

    /** Whether a node is without its data during the fault; a plan has only one such fault at a time. */
    default boolean takesData() {
        return false;
    }

    /** Whether no other fault may overlap, as it would be taken for what this one does. */
    default boolean alone() {
        return false;
    }

    /** For the plan: about how long the repair takes after the planned time. */
    default Duration mending() {
        return Duration.ZERO;
    }

    /**
     * Breaks something, waits with {@link Injection#hold}, and repairs it. Runs on its own thread, at the same time as
     * other faults.
     *
     * @throws Injection.Skipped when there is nothing to break at this moment
     */
    void strike(Injection injection);
}
