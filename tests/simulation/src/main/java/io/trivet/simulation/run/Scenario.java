package io.trivet.simulation.run;

import java.util.List;
import java.util.Random;

/** A kind of load or of fault, and what must hold of the answers. Each run has its own. */
public interface Scenario {
    /** Begins what lasts from the first moment to the last. */
    default void begin(Run run) {}

    /**
     * Does one step. This returns at once: answers come later, as futures.
     *
     * @param random for all that the step has to choose; the same each time that the step is repeated
     */
    void step(Run run, Random random);

    /** Called after the last step. No further fault may begin. */
    default void calm(Run run) {}

    /** Called when all faults have been repaired for some seconds, so that the cluster must serve. */
    default void recovered(Run run) {}

    /** Describes every violation. Called at the end, some seconds later. */
    default List<String> check(Run run) {
        return List.of();
    }
}
