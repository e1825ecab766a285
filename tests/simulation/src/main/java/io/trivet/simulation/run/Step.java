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

    /**
     * The steps of a seed.
     *
     * @param weights each scenario's share of the steps, relative to their sum
     */
    static List<Step> of(long seed, List<Integer> weights) {
        Random random = new Random(seed);
        int count = MIN_STEPS + random.nextInt(MAX_STEPS - MIN_STEPS);
        int sum = weights.stream().mapToInt(Integer::intValue).sum();
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long at = Duration.ofMillis(i * LENGTH_MILLIS / count + random.nextInt(100))
                    .toNanos();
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
