package io.trivet.server.raft.repair;

import io.trivet.server.failure.Refusal.Reason;

/**
 * How far a node has come.
 *
 * @param term the one that it has stored
 * @param lastIndex that of its log, or of its snapshot if that is higher
 */
public record Position(long term, long lastIndex) {
    /** Is behind no mark. */
    public static final Position UNKNOWN = new Position(Long.MAX_VALUE, Long.MAX_VALUE);

    /**
     * Every entry is synced before it is applied. Must be called before Raft starts: the only voter would append other entries in place of
     * the lost ones.
     *
     * @throws Refusal when the log ends before the index that the store has applied
     */
    public void requireReaches(long applied) {
        if (lastIndex < applied) {
            throw Reason.LOST_WRITES.because("the raft log has lost entries: it ends at index " + lastIndex
                    + ", but the store has applied index " + applied);
        }
    }
}
