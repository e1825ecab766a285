package io.trivet.simulation.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trivet.simulation.engine.Trace;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.simulation.run.Simulation;
import io.trivet.simulation.run.Simulation.Part;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.storage.KeyRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The example of docs/simulation.md. */
class CounterTest {
    private static final class Counter implements Scenario {
        private static final byte[] KEY = {'c'};
        private int added;

        @Override
        public void step(Run run, Random random) {
            Operation add = new Operation.Add(KEY, 1, Lifetime.FOREVER);
            run.once("add 1", 0, new Command.Transaction(List.of(), List.of(add), List.of()), null)
                    .thenRun(() -> added++);
        }

        @Override
        public List<String> check(Run run) {
            KeyRecord sum = run.cluster().running(0).store().read(KEY).record();
            boolean isRight = new String(sum.value(), StandardCharsets.UTF_8).equals(String.valueOf(added));
            return isRight ? List.of() : List.of("1 was added " + added + " times, and not to " + sum);
        }
    }

    @Test
    void when_additionsAreRepeated_then_eachCountsOnce() {
        try (Simulation simulation = new Simulation(List.of(new Part(9, Counter::new), new Part(1, Faults::new)))) {
            for (long seed = 1; seed <= 10; seed++) {
                assertEquals(List.of(), simulation.run(seed, simulation.steps(seed), Trace.NONE), "seed " + seed);
            }
        }
    }
}
