package io.trivet.server.raft;

/**
 * How much space there is for old revisions. Implemented by {@link RaftService}, and faked in tests and the simulation.
 */
public interface SpaceLeft {
    /** How much of its disk this node may still use. */
    long freeBytes();

    /**
     * Whether old revisions have to be compacted: this node or, as far as it knows as the leader, another member has hardly
     * any space left, and compaction would free some.
     */
    boolean isSpaceTight();
}
