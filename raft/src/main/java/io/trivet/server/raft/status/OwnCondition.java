package io.trivet.server.raft.status;

/**
 * The parts of this node's status that the leader reads before each entry. Implemented by {@link OwnStatus}, and faked
 * in tests. Thread-safe; nothing blocks.
 */
public interface OwnCondition {
    /** Why this node has no space for more data; empty when it has. */
    String shortage();

    /** How much of its disk this node could still use at the last check. */
    long freeBytes();

    /** Whether a compaction would free some of this node's space. */
    boolean compactionFreesSpace();
}
