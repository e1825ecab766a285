package io.trivet.server.raft.election;

import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.raft.node.EntryId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The one candidate that this node supports while there is no leader. If two candidates got pre-votes from a quorum,
 * the votes could be split, and the next election would come only after a timeout. At first a node supports itself. It
 * yields to the first candidate that has a longer log, or an equal one and a smaller address, and then supports no
 * other while that one keeps asking. A candidate that yields stops asking, so all come to support the same one.
 * Thread-safe.
 */
final class SupportedCandidate {
    /**
     * How long to support a candidate that has stopped asking: it may have a quorum, and then its election has to reach
     * the others, for which two disks have to sync its vote.
     */
    static final long HOLD = Duration.ofMillis(200).toNanos();

    private final Address self;
    private final Scheduler scheduler;
    private long term = -1;
    private @Nullable Address candidate;
    private boolean isDecided;
    private long decidedAt;

    SupportedCandidate(Address self, Scheduler scheduler) {
        this.self = self;
        this.scheduler = scheduler;
    }

    /** Records that a term has no leader. */
    synchronized void begin(long inTerm) {
        if (inTerm != term) {
            term = inTerm;
            isDecided = false;
        }
    }

    /** Whether this node supports no candidate yet, and may be a candidate itself. */
    synchronized boolean mayCampaign(long inTerm) {
        if (inTerm != term) { // the election that has led to this term may still have a winner
            decide(null, inTerm);
        }
        return !isDecided || scheduler.nanoTime() - decidedAt > HOLD;
    }

    /** An election begins, so this node supports no further candidate. Returns false if it supports one already. */
    synchronized boolean decide(long inTerm) {
        boolean mayCampaign = mayCampaign(inTerm);
        if (mayCampaign) {
            decide(null, inTerm);
        }
        return mayCampaign;
    }

    private void decide(@Nullable Address on, long inTerm) {
        candidate = on;
        term = inTerm;
        isDecided = true;
        decidedAt = scheduler.nanoTime();
    }

    /**
     * Whether to support another candidate.
     *
     * @param last the last entry of the candidate's log
     * @param own the last entry of this node's log
     */
    synchronized boolean supports(Address other, long inTerm, EntryId last, EntryId own) {
        int longer = last.compareTo(own);
        boolean isSupported =
                mayCampaign(inTerm) ? longer > 0 || (longer == 0 && precedes(other, self)) : other.equals(candidate);
        if (isSupported) {
            decide(other, inTerm);
        }
        return isSupported;
    }

    /** The order of the members' addresses, the same on all of them. */
    static boolean precedes(Address one, Address other) {
        return one.toString().compareTo(other.toString()) < 0;
    }
}
