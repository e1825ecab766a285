package io.trivet.server.raft.storage;

/**
 * The progress of this node's log. Implemented by {@link RaftStorage}, and faked in tests. Takes none of JRaft's locks.
 */
public interface LogState {
    /** The term that this node is in, which it stores before it votes. */
    long term();

    /** The last committed entry. It does not lag: a leader raises it before any state machine can learn of it. */
    long commitIndex();

    /** How many bytes the log has after an index. */
    long bytesAfter(long index);

    /** The total nanoseconds that the log has spent writing. */
    long writingNanos();
}
