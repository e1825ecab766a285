package io.trivet.server.raft;

import io.trivet.server.config.NodeConfig;
import io.trivet.server.directory.Fence;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces this node's {@link Fence} on JRaft. Until its log has passed the fence, the node must not vote for itself,
 * nor follow a leader that the fence excludes. Thread-safe.
 */
final class FenceGuard {
    private static final Logger LOG = LoggerFactory.getLogger(FenceGuard.class);

    private final Fence fence;
    private final String self;
    private final LongSupplier lastIndex;
    private volatile Runnable candidacyListener = () -> {};
    private volatile boolean hasRefused;

    /** @param lastIndex the last index of the log or the snapshot; must not block */
    FenceGuard(Fence fence, NodeConfig.Address self, LongSupplier lastIndex) {
        this.fence = fence;
        this.self = self.toString();
        this.lastIndex = lastIndex;
    }

    /** @param listener runs each time that this node becomes a candidate, before it asks for a vote */
    void onCandidacy(Runnable listener) {
        candidacyListener = listener;
    }

    boolean isPassed() {
        return fence.isPassedAt(lastIndex.getAsLong());
    }

    /**
     * Whether to accept a leader's messages. Past the fence, JRaft refuses an old leader itself, and sends it the
     * current term.
     */
    boolean admitsLeader(long term) {
        return fence.admitsLeader(term) || isPassed();
    }

    /**
     * Refuses this node's vote for itself until it has passed the fence. A node whose address was once the only voter
     * needs no pre-vote, and JRaft elects it while it starts. Only this check prevents that.
     */
    boolean allowsVote(String candidate) {
        if (!candidate.equals(self)) {
            return true;
        }
        if (!isPassed()) {
            LOG.warn("this node does not vote for itself, as it has not caught up since it joined");
            hasRefused = true;
            return false;
        }
        candidacyListener.run();
        return true;
    }

    /** Whether elections are suspended after a refused vote. Each attempt raises the term, which deposes the leader. */
    boolean holdsElections() {
        return hasRefused && !isPassed();
    }
}
