package io.trivet.server.raft;

/**
 * How much space there is for old revisions, as far as this node knows as the leader. Implemented by {@link RaftService}, and
 * faked in tests and the simulation.
 */
public interface SpaceLeft {
    /** The revision up to which history has to give way, as a member needs its space; 0 if none does. */
    long compactionGoal();

    /** The id of the member that needs the {@link #compactionGoal}. */
    String fullestMember();
}
