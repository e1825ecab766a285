package io.trivet.simulation.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trivet.simulation.engine.Trace;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.torture.cluster.Distance;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LayoutTest {
    private static final Command PUT = new Command.Put(new byte[] {'k'}, new byte[0], "", Condition.ALWAYS);

    @Test
    void when_seedsAreConsecutive_then_theyHaveBothSizesAndEveryRoundTrip() {
        List<Layout> layouts =
                LongStream.rangeClosed(1, 100).mapToObj(Layout::of).toList();
        assertEquals(Set.of(3, 5), layouts.stream().map(Layout::nodes).collect(Collectors.toSet()));
        assertEquals(
                Set.of(0L, 1L, 20L, 60L),
                layouts.stream()
                        .map(layout -> layout.distance().roundTrip().toMillis())
                        .collect(Collectors.toSet()));
    }

    @Test
    void when_allNodesAreDistant_then_writesWaitForARoundTripAndASync_andOverlap() {
        long seed = seedWithRoundTrip(1, false);
        Distance distance = Layout.of(seed).distance();
        Writes writes = writeThrough(0, seed);
        assertTrue(
                writes.nanos.getMin()
                        >= distance.roundTrip().plus(distance.sync()).toNanos(),
                writes.nanos::toString);
        assertTrue(writes.mostInFlight >= 4, "in flight: " + writes.mostInFlight);
    }

    @Test
    void when_oneFollowerIsFar_then_onlyItsOwnWritesWaitForItsLink() {
        long seed = seedWithRoundTrip(60, true);
        Distance distance = Layout.of(seed).distance();
        assertTrue(writeThrough(0, seed).nanos.getMin() < distance.roundTrip().toNanos());
        assertTrue(writeThrough(distance.farNode().orElseThrow(), seed).nanos.getMin()
                >= distance.roundTrip().toNanos());
    }

    /** The first node leads, so it must not be the far one. */
    private static long seedWithRoundTrip(int millis, boolean hasFarFollower) {
        return LongStream.rangeClosed(1, 1_000)
                .filter(seed -> {
                    Distance distance = Layout.of(seed).distance();
                    return distance.roundTrip().equals(Duration.ofMillis(millis))
                            && (hasFarFollower
                                    ? distance.farNode().orElse(0) > 0
                                    : distance.farNode().isEmpty());
                })
                .findFirst()
                .orElseThrow();
    }

    private static final class Writes {
        final LongSummaryStatistics nanos = new LongSummaryStatistics();
        int inFlight;
        int mostInFlight;
    }

    /** Makes each step of a seed a write through one node. */
    private static Writes writeThrough(int node, long seed) {
        Writes writes = new Writes();
        Scenario load = (run, random) -> {
            long sent = run.now();
            writes.mostInFlight = Math.max(writes.mostInFlight, ++writes.inFlight);
            run.once("put", node, PUT, null).thenRun(() -> {
                writes.inFlight--;
                writes.nanos.accept(run.now() - sent);
            });
        };
        try (Simulation simulation = new Simulation(List.of(new Simulation.Part(1, () -> load)))) {
            assertEquals(List.of(), simulation.run(seed, simulation.steps(seed), Trace.NONE));
        }
        assertEquals(0, writes.inFlight);
        return writes;
    }
}
