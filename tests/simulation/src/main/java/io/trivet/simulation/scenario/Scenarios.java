package io.trivet.simulation.scenario;

import io.trivet.simulation.run.Simulation.Part;
import java.util.List;

/** The scenarios of a run, with their weights. */
public final class Scenarios {
    public static final List<Part> ALL = List.of(
            new Part(10, Records::new),
            new Part(1, Faults::new),
            new Part(1, Watches::new),
            new Part(2, Leases::new),
            new Part(2, Locks::new),
            new Part(4, Transactions::new),
            new Part(1, Repeats::new),
            new Part(1, Waits::new),
            new Part(2, QuickWatches::new),
            new Part(1, Departures::new),
            new Part(1, Tokens::new),
            new Part(1, Levels::new));

    /** The scenarios for clusters whose members change. */
    public static final List<Part> MEMBERS =
            List.of(new Part(12, Records::new), new Part(1, Faults::sparingFiles), new Part(1, Volumes::new));

    private Scenarios() {}
}
