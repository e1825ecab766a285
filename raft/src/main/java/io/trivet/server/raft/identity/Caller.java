package io.trivet.server.raft.identity;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The node that has opened one connection to this one. A node before 0.8.0 sends no greeting, and keeps a wrong
 * connection until the other side closes it. So its requests have to show which node it expects. Thread-safe.
 */
public final class Caller {
    /**
     * How long a caller may ask for the read index in vain: longer than a follower usually takes to learn of a new
     * leader.
     */
    private static final Duration LEADER_CHANGE = Duration.ofSeconds(2);

    private final Scheduler scheduler;
    private final IdentityCheck check;
    private volatile boolean isVerified;
    private volatile boolean isMisdirected;
    private volatile @Nullable Deadline refusedUntil;

    public Caller(Scheduler scheduler, IdentityCheck check) {
        this.scheduler = scheduler;
        this.check = check;
    }

    public boolean isMisdirected() {
        return isMisdirected;
    }

    /** Checks the caller's greeting, and returns the response. A misdirected caller gets it too. */
    public Identity greets(Greeting greeting) {
        judged(check.accepts(greeting));
        return check.own();
    }

    /** Checks a Raft message from the caller, which names a group and two addresses. */
    public void addresses(String group, String from, String to) {
        if (!isVerified) {
            judged(check.accepts(group, from, to));
        }
    }

    private void judged(boolean isAccepted) {
        isVerified = isAccepted;
        isMisdirected = !isAccepted;
    }

    /**
     * Records a request for the read index, which names no recipient. A caller that keeps asking in vain mistakes this
     * node for the leader.
     */
    public void askedAsFollower(boolean isServed) {
        if (isVerified) {
            return;
        }
        Deadline until = refusedUntil;
        if (isServed) {
            refusedUntil = null;
        } else if (until == null) {
            refusedUntil = Deadline.after(LEADER_CHANGE, scheduler);
        } else if (until.hasPassed()) {
            isMisdirected = true;
        }
    }
}
