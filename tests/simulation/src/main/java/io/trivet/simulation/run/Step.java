package io.trivet.simulation.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * One step of a run. It does not depend on the others, so that any of them can be left out.
 *
 * @param number its index among the steps of the seed
 * @param at nanoseconds after the beginning
 * @param scenario the index of the scenario that performs it
 * @param seed the seed of its random numbers
 */
public record Step(int number, long at, int scenario, long seed) {
    private static final int MIN_STEPS = 20;
    private static final int MAX_STEPS = 200;
    private static final long LENGTH_MILLIS = Duration.ofSeconds(8).toMillis();
    private static final Duration JITTER = Duration.ofMillis(100);
    private static final int MAX_BURST = 40;

    /**
     * The steps of a seed. With a distance they come in bursts, each within the time of one write. So calls overlap on
     * every node, and faults strike while many are in flight.
     *
     * @param weights each scenario's share of the steps, relative to their sum
     */
    static List<Step> of(long seed, List<Integer> weights, Layout layout) {
        Random random = new Random(seed);
        int count = MIN_STEPS + random.nextInt(MAX_STEPS - MIN_STEPS);
        int sum = weights.stream().mapToInt(Integer::intValue).sum();
        int burst = layout.distance().isDistant() ? 1 + random.nextInt(MAX_BURST) : 1;
        Duration jitter = layout.distance().isDistant() ? layout.distance().ofForwardedWrite() : JITTER;
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int lastOfBurst = i + (count - 1 - i) % burst;
            long at = Duration.ofMillis(lastOfBurst * LENGTH_MILLIS / count).toNanos()
                    + random.nextInt((int) jitter.toNanos());
            int scenario = 0;
            for (int left = random.nextInt(sum) - weights.get(0); left >= 0; left -= weights.get(scenario)) {
                scenario++;
            }
            steps.add(new Step(i, at, scenario, random.nextLong()));
        }
        steps.sort(Comparator.comparingLong(Step::at));
        return steps;
    }
}
