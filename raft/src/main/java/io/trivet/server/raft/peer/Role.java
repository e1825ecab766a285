package io.trivet.server.raft.peer;

import java.util.Locale;

/** A member's current role in the cluster. */
public enum Role {
    LEADER,
    FOLLOWER,
    /** It does not vote yet, as it is catching up. */
    LEARNER,
    /** It never votes. Members report this role for each other, and not for themselves. */
    OBSERVER,
    /** It did not respond in time. */
    UNREACHABLE;

    /** The name in the HTTP API. */
    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
