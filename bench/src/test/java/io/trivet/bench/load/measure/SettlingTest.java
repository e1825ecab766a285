package io.trivet.bench.load.measure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettlingTest {
    private static final Cost QUIET = new Cost(5, 0, 0.1, 0.2, 0, 0);
    private static final Cost COMPILING = new Cost(5, 0.5, 1.5, 0, 0, 0);
    private static final Cost STARVED = new Cost(5, 0, 0.01, 4.9, 0, 0);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final List<Integer> rates = new ArrayList<>();

    /** Each step has the next of the costs, and makes 1,000 requests per second. */
    private boolean settle(int seconds, List<Map<String, Cost>> steps) {
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        return new Settling("trivet", Duration.ofSeconds(seconds), print).run((length, rate) -> {
            rates.add(rate);
            return new Settling.Done(new Usage(length.toMillis() / 1e3, steps.get(rates.size() - 1)), 1_000);
        });
    }

    private static Map<String, Cost> step(Cost node, Cost generator) {
        return Map.of("node1", node, Usage.GENERATOR, generator);
    }

    @Test
    void when_nodeAndGeneratorHaveFinishedCompiling_then_itEnds() {
        assertTrue(settle(60, List.of(step(COMPILING, QUIET), step(QUIET, COMPILING), step(QUIET, QUIET))));
        assertEquals(List.of(0, 0, 0), rates);
    }

    @Test
    void when_aCompilerIsStarved_then_aSlowerStepDecides() {
        assertTrue(settle(
                60, List.of(step(STARVED, QUIET), step(COMPILING, QUIET), step(STARVED, QUIET), step(QUIET, QUIET))));
        assertEquals(List.of(0, 250, 0, 250), rates);
    }

    @Test
    void when_theTimeIsUp_then_itSaysThatTheSystemIsNotWarm() {
        assertFalse(settle(12, List.of(step(COMPILING, QUIET), step(COMPILING, QUIET))));
        String text = out.toString(StandardCharsets.UTF_8);
        assertTrue(text.startsWith("trivet, after 12 s: NOT WARM: compilers took 21.0 % of the CPU time"), text);
    }

    @Test
    void when_thereIsNoTime_then_nothingRuns() {
        assertFalse(settle(0, List.of()));
    }

    @Test
    void when_theServersCannotBeObserved_then_theyGetTheWholeTime() {
        Map<String, Cost> alone = Map.of(Usage.GENERATOR, QUIET);
        assertTrue(settle(10, List.of(alone, alone)));
        assertEquals(2, rates.size());
    }

    @Test
    void when_aMeasurementStarvesACompiler_then_itIsWarmOnlyAfterAWarmUpThatEnded() {
        assertTrue(new Usage(5, step(STARVED, QUIET)).isWarm(true));
        assertFalse(new Usage(5, step(STARVED, QUIET)).isWarm(false));
        assertFalse(new Usage(5, step(COMPILING, QUIET)).isWarm(true));
    }
}
