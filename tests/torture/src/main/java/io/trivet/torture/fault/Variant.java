package io.trivet.torture.fault;

import java.time.Duration;
import java.util.List;

/**
 * One variant of a fault.
 *
 * @param target the nodes that it hits
 * @param detail the difference to other variants with the same target; empty if there are none
 * @param shortest the shortest time for which it lasts
 * @param longest the longest time for which it lasts
 */
public record Variant(Target target, String detail, Duration shortest, Duration longest) {

    public static Variant of(Target target, long shortestMillis, long longestMillis) {
        return of(target, "", shortestMillis, longestMillis);
    }

    public static Variant of(Target target, String detail, long shortestMillis, long longestMillis) {
        return new Variant(target, detail, Duration.ofMillis(shortestMillis), Duration.ofMillis(longestMillis));
    }

    /** One variant for the leader, and one for a follower. */
    public static List<Variant> anyNode(long shortestMillis, long longestMillis) {
        return List.of(
                of(Target.LEADER, shortestMillis, longestMillis), of(Target.FOLLOWER, shortestMillis, longestMillis));
    }

    @Override
    public String toString() {
        return detail.isEmpty() ? target.toString() : target + " " + detail;
    }
}
