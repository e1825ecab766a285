package io.trivet.server.directory;

import java.time.Duration;
import java.time.Instant;

/**
 * How a node has repaired its data.
 *
 * @param repaired when that was done, by this node's clock
 * @param action what was done, as words that follow the node's name
 * @param aside the name of the directory, within the data directory, that holds the node's previous data; empty if
 *     there is none
 */
public record Repair(Corruption corruption, Instant repaired, String action, String aside) {
    /** The time from finding the corruption to repairing it. */
    public Duration duration() {
        Duration took = Duration.between(corruption.found(), repaired);
        return took.isNegative() ? Duration.ZERO : took;
    }
}
