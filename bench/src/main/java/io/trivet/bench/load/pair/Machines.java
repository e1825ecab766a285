package io.trivet.bench.load.pair;

import java.time.Duration;

/**
 * The machines that each cluster seems to run on.
 *
 * @param count one for each member
 * @param roundTrip between any two of them; zero for loopback
 * @param syncDelay what their disks add to each sync
 */
record Machines(int count, Duration roundTrip, Duration syncDelay) {

    /** Whether each member needs a network namespace. */
    boolean areApart() {
        return !roundTrip.isZero();
    }
}
