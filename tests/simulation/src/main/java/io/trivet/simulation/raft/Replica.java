package io.trivet.simulation.raft;

import java.util.List;

/**
 * What a member applies the log to, and notifies of leader changes. Called on the apply thread, in the order of the
 * log.
 */
interface Replica {
    /** @param committed consecutive entries, all in the synced part of the member's log */
    void apply(List<RaftEntry> committed);

    /** Replaces the state with another member's snapshot. */
    void install(Snapshot snapshot);

    /** The member leads and has applied an entry of its term. */
    void leads(long term);

    /** The member is no longer the leader. What it has proposed and not applied may still be committed by another. */
    void leadsNoMore();

    /** The member has learned of a new leader. */
    void follows(RaftMember leader, long term);
}
