package io.trivet.torture.fault;

import java.util.Locale;

/** The nodes that a fault hits, by their role. Which nodes these are is decided when it strikes. */
public enum Target {
    /** The node that leads at that moment. */
    LEADER,
    /** One node that does not lead. */
    FOLLOWER,
    /** Two nodes, of any role. */
    TWO,
    /** Every node. */
    ALL;

    /** Whether this is possible in a cluster with that many nodes. */
    boolean fits(int nodes) {
        return switch (this) {
            case LEADER, ALL -> true;
            case FOLLOWER -> nodes >= 2;
            case TWO -> nodes >= 3;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
