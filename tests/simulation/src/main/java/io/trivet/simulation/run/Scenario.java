package io.trivet.simulation.run;

import java.util.List;
import java.util.Random;

/** A kind of load or fault, and the checks of its responses. Each run has its own instance. */
public interface Scenario {
    /** Starts whatever lasts for the whole run. */
    default void begin(Run run) {}

    /**
     * Performs one step. Returns at once: responses come later, as futures.
     *
     * @param random the source of all the step's choices; it yields the same numbers each time that the step is
     *     replayed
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
