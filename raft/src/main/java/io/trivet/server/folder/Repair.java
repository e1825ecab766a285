package io.trivet.server.folder;

import java.time.Duration;
import java.time.Instant;

/**
 * How a node has repaired its data.
 *
 * @param repaired when that was done, by this node's clock
 * @param action what was done, as words that follow the node's name
 * @param aside the name of the directory, within the data directory, that has what the node had before; empty without one
 */
public record Repair(Damage damage, Instant repaired, String action, String aside) {
    /** From when the damage was found. */
    public Duration duration() {
        Duration took = Duration.between(damage.found(), repaired);
        return took.isNegative() ? Duration.ZERO : took;
    }
}
