package io.trivet.simulation.run;

import io.trivet.torture.cluster.Distance;
import java.util.Random;
import java.util.SplittableRandom;

/** The number of nodes in a run, and the distance between them. */
public record Layout(int nodes, Distance distance) {
    private static final int RUNS_PER_LARGE_ONE = 4;

    /** The layout of a seed. Half of all have a distance. */
    public static Layout of(long seed) {
        // The first number of a Random hardly differs between consecutive seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        int nodes = random.nextInt(RUNS_PER_LARGE_ONE) == 0 ? 5 : 3;
        return new Layout(nodes, random.nextBoolean() ? Distance.draw(random, nodes) : Distance.NONE);
    }

    @Override
    public String toString() {
        return nodes + " nodes" + (distance.isDistant() ? ", " + distance.describe(id -> "n" + id) : "");
    }
}
