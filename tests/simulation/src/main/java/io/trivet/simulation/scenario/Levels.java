package io.trivet.simulation.scenario;

import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.Level;
import java.util.Random;

/** Some clusters have members of the last release, until these are upgraded. */
public final class Levels implements Scenario {
    private static final int RUNS = 4;

    @Override
    public void begin(Run run) {
        if (run.loop().random().nextInt(RUNS) == 0) {
            run.cluster().limitLevel(Level.FLOOR);
        }
    }

    @Override
    public void step(Run run, Random random) {
        run.cluster().limitLevel(Level.NEWEST);
    }
}
