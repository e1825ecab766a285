package io.trivet.bench.load.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class WarmUpTest {
    private static final Cost QUIET = new Cost(5, 0, 0.1, 0, 0, 0);
    private static final Cost COMPILING = new Cost(5, 0.5, 1.5, 0, 0, 0);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private long requestsPerStep = 100_000;
    private WarmUp.Goal goal = WarmUp.Goal.compiled(3);
    private int taken;

    /** Each step has the next of the costs. */
    private boolean settle(int seconds, List<Map<String, Cost>> steps) {
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        return new WarmUp(Duration.ofSeconds(seconds), print)
                .run(
                        "trivet",
                        goal,
                        length -> new WarmUp.Step(
                                new Usage(length.toMillis() / 1e3, steps.get(taken++)), requestsPerStep));
    }

    private static Map<String, Cost> step(Cost node, Cost generator) {
        return Map.of("node1", node, Usage.GENERATOR, generator);
    }

    @Test
    void when_nodeAndGeneratorHaveFinishedCompiling_then_itEnds() {
        assertTrue(settle(60, List.of(step(COMPILING, QUIET), step(QUIET, COMPILING), step(QUIET, QUIET))));
        assertEquals(3, taken);
    }

    @Test
    void when_theCompilersAreIdleAfterFewRequests_then_itGoesOn_unlessTheServersCompileNothing() {
        requestsPerStep = 40_000;
        assertTrue(settle(60, Collections.nCopies(5, step(QUIET, QUIET))));
        assertEquals(3, taken);

        taken = 0;
        assertTrue(settle(60, List.of(step(new Cost(5, 0, 0, 0, 0, 0), QUIET))));
    }

    @Test
    void when_theTimeIsUp_then_itSaysThatTheSystemIsNotWarm() {
        assertFalse(settle(12, List.of(step(COMPILING, QUIET), step(COMPILING, QUIET))));
        String text = out.toString(StandardCharsets.UTF_8);
        assertTrue(
                text.startsWith(
                        "trivet, after 12 s and 200000 requests: NOT WARM: compilers took 21.0 % of the CPU time"),
                text);
    }

    @Test
    void when_thereIsNoTime_then_nothingRuns() {
        assertFalse(settle(0, List.of()));
    }

    @Test
    void when_theGoalAllowsBusierCompilers_then_itEndsSooner() {
        goal = new WarmUp.Goal(0.25, 0);
        assertTrue(settle(60, List.of(step(COMPILING, COMPILING), step(COMPILING, QUIET))));
        assertEquals(2, taken);
        assertFalse(out.toString(StandardCharsets.UTF_8).contains("NOT WARM"));
    }

    @Test
    void when_theServersCannotBeObserved_then_theyGetTheWholeTime() {
        Map<String, Cost> alone = Map.of(Usage.GENERATOR, QUIET);
        assertTrue(settle(10, List.of(alone, alone)));
        assertEquals(2, taken);
    }
}
