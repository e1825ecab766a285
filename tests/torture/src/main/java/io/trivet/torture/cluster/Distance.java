package io.trivet.torture.cluster;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.IntFunction;

/**
 * The steady delays of a cluster's links and disks, as between real machines.
 *
 * @param roundTrip what a round trip between two distant nodes takes longer
 * @param farNode the index of the only node that is distant from the others; empty if all are distant from each other
 * @param sync what each sync takes longer
 */
public record Distance(Duration roundTrip, OptionalInt farNode, Duration sync) {
    public static final Distance NONE = ofRoundTrip(Duration.ZERO);

    /** Between zones, between near regions, and across a continent. */
    private static final List<Duration> ROUND_TRIPS =
            List.of(Duration.ofMillis(1), Duration.ofMillis(20), Duration.ofMillis(60));

    private static final int MAX_SYNC_MILLIS = 5;
    private static final int CLUSTERS_PER_UNEQUAL_ONE = 3;

    /** The same round trip between all nodes, and no delay of syncs. */
    public static Distance ofRoundTrip(Duration roundTrip) {
        return new Distance(roundTrip, OptionalInt.empty(), Duration.ZERO);
    }

    /** Draws the delays of a cluster with this number of nodes. */
    public static Distance draw(Random random, int nodes) {
        return new Distance(
                ROUND_TRIPS.get(random.nextInt(ROUND_TRIPS.size())),
                random.nextInt(CLUSTERS_PER_UNEQUAL_ONE) == 0
                        ? OptionalInt.of(random.nextInt(nodes))
                        : OptionalInt.empty(),
                Duration.ofMillis(1 + random.nextInt(MAX_SYNC_MILLIS)));
    }

    /** Whether anything is delayed. */
    public boolean isDistant() {
        return !equals(NONE);
    }

    /** Whether the link between the nodes with these indexes is delayed. */
    public boolean separates(int one, int other) {
        return one != other && (farNode.isEmpty() || farNode.getAsInt() == one || farNode.getAsInt() == other);
    }

    /** The most that it adds to a write through a follower: two round trips and a sync. */
    public Duration ofForwardedWrite() {
        return roundTrip.multipliedBy(2).plus(sync);
    }

    /** @param names maps the index of a node to its name */
    public String describe(IntFunction<String> names) {
        String links = farNode.isEmpty() ? "between all nodes" : "to " + names.apply(farNode.getAsInt()) + " only";
        return "round trips of " + roundTrip.toMillis() + " ms " + links
                + (sync.isZero() ? "" : ", syncs of " + sync.toMillis() + " ms");
    }
}
