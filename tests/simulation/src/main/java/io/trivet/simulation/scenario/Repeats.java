package io.trivet.simulation.scenario;

import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Run.Done;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.outcome.OutcomeCodec;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Sends completed writes again with the same idempotency key: each must get its first response again. */
public final class Repeats implements Scenario {
    @Override
    public void step(Run run, Random random) {
        if (run.done().isEmpty()) {
            return;
        }
        Done first = run.done().get(random.nextInt(run.done().size()));
        run.callUntilResponse(
                        "the same again: " + first.what(),
                        random.nextInt(run.cluster().size()),
                        node -> node.writes().write(first.write(), Duration.ofSeconds(1), node.client()))
                .thenAccept(response -> {
                    if (!(response instanceof Outcome.Replayed again) || !isSame(first.outcome(), again.before())) {
                        run.complain(first.what() + " was answered " + first.outcome() + ", and again " + response);
                    }
                });
    }

    private static boolean isSame(Outcome one, Outcome other) {
        return Arrays.equals(OutcomeCodec.encode(List.of(one)), OutcomeCodec.encode(List.of(other)));
    }
}
