package io.trivet.simulation.raft;

import java.util.List;

/** What a member applies the log to, and tells of its leader. Called on the apply thread, in the order of the log. */
interface Replica {
    /** @param committed follow each other, and are all in the synced part of the member's log */
    void apply(List<RaftEntry> committed);

    /** Takes over the state that another member had after an entry. */
    void install(Snapshot snapshot);

    /** The member leads and has applied an entry of its term. */
    void leads(long term);

    /** The member leads no more. What it has proposed and not applied may still be committed by another. */
    void leadsNoMore();

    /** The member has heard of a new leader. */
    void follows(RaftMember leader, long term);
}
