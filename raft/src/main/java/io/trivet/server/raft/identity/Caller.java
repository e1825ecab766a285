package io.trivet.server.raft.identity;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The node that has opened one connection to this one. A node before 0.8.0 does not greet, and keeps a wrong connection until the other side
 * closes it. So its requests have to show whom it means. Thread-safe.
 */
public final class Caller {
    /** Longer than a follower usually takes to learn of a new leader. */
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

    /** Returns the response, which also a misdirected caller gets. */
    public Identity greets(Greeting greeting) {
        judged(check.accepts(greeting));
        return check.own();
    }

    /** It has sent a message of Raft, which names a group and two addresses. */
    public void addresses(String group, String from, String to) {
        if (!isVerified) {
            judged(check.accepts(group, from, to));
        }
    }

    private void judged(boolean isAccepted) {
        isVerified = isAccepted;
        isMisdirected = !isAccepted;
    }

    /** It has asked for the read index, which names no recipient. One that keeps asking in vain takes this node for the leader. */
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
