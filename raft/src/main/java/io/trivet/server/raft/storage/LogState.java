package io.trivet.server.raft.storage;

/** How far this node's log has come. {@link RaftStorage} knows it, and tests play it. Needs no lock of JRaft. */
public interface LogState {
    /** The term that this node is in, which it stores before it votes. */
    long term();

    /** The last committed entry. It does not lag: a leader raises it before any state machine can learn of it. */
    long commitIndex();

    /** How many bytes the log has after an index. */
    long bytesAfter(long index);

    /** For how long the log has been writing, in sum. */
    long writingNanos();
}
