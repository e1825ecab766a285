package io.trivet.server.raft.membership;

import io.trivet.server.raft.peer.ClusterStatus;
import io.trivet.server.raft.peer.MemberStatus;
import io.trivet.statemachine.command.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether every member that responds has space for more data. The leader checks this before data enters the log, as all
 * replicas must apply what is in the log. Observers do not count, nor do members that wait for space for a snapshot.
 * Thread-safe; nothing blocks.
 */
public final class ClusterSpace {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSpace.class);

    private final String self;
    private final OwnCondition own;
    private final Leadership leadership;
    private volatile String others = "";
    private volatile long othersFreeBytes = MemberStatus.UNKNOWN_SPACE;

    /**
     * Knows of no shortage of the others before the first {@link #update}.
     *
     * @param self the id of this node
     */
    public ClusterSpace(String self, OwnCondition own, Leadership leadership) {
        this.self = self;
        this.own = own;
        this.leadership = leadership;
    }

    /** On the leader: which member has no space, why, and what to do about it. Empty when all have, and on other nodes. */
    public String shortage() {
        // At the oldest level, members cannot report a shortage.
        if (!leadership.isEstablished() || own.clusterLevel() == Level.OLDEST) {
            return "";
        }
        String here = own.shortage();
        return here.isEmpty() ? others : describe(self, here);
    }

    /**
     * How much history one entry may write, at least 1: half of what the fullest disk has left. The other half is for the log,
     * RocksDB's compactions, and what was written since the last report.
     */
    public long historyBytes() {
        return Math.max(1, Math.min(own.freeBytes(), othersFreeBytes) / 2);
    }

    /** See {@link OwnCondition#compactionFreesSpace}. */
    public boolean compactionFreesSpace() {
        return own.compactionFreesSpace();
    }

    /** Discards the other members' reports, as this node does not lead. */
    public void reset() {
        others = "";
        othersFreeBytes = MemberStatus.UNKNOWN_SPACE;
    }

    /** Updates the shortage from the members' status. */
    public void update(ClusterStatus cluster) {
        String found = cluster.members().stream()
                .filter(view -> !view.member().id().equals(self) && !view.observer())
                .filter(view ->
                        !view.status().shortage().isEmpty() && !view.status().waitsForSpace())
                .map(view -> describe(view.member().id(), view.status().shortage()))
                .findFirst()
                .orElse("");
        if (found.isEmpty() != others.isEmpty()) {
            LOG.warn("{}", found.isEmpty() ? "all other members have space for more data again" : found);
        }
        others = found;
        othersFreeBytes = cluster.members().stream()
                .filter(view -> !view.member().id().equals(self) && !view.observer())
                .filter(view -> !view.status().waitsForSpace())
                .mapToLong(view -> view.status().freeBytes())
                .min()
                .orElse(MemberStatus.UNKNOWN_SPACE);
    }

    private static String describe(String member, String shortage) {
        return member + " has no space for more data: " + shortage;
    }
}
