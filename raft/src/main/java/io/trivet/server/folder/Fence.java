package io.trivet.server.folder;

/**
 * The point in the log from which on a node that has joined is the member at its address.
 *
 * <p>Raft knows voters only by address, and an earlier instance may have voted there. A member that has missed its removal would take this
 * node for that one, and find a quorum that lacks committed entries. So would this node itself, while it has only the beginning of the log.
 * The removal was committed before this point, so each log that reaches it has the removal, and so has each leader from its term on.
 *
 * @param index of a list of members that has this node's instance
 * @param term of that entry, or of a later committed one; 0 if a node before 0.8.0 has reported the list
 */
public record Fence(long index, long term) {
    /** That of a founder, and of a node that has joined before 0.8.0. */
    public static final Fence NONE = new Fence(0, 0);

    /** Whether the node may accept entries, heartbeats and snapshots from the leader of a term. */
    public boolean admitsLeader(long leaderTerm) {
        return leaderTerm >= term;
    }

    /** Whether it may vote for a candidate with this last entry. */
    public boolean admitsCandidate(long lastIndex, long lastTerm) {
        return lastTerm >= term && lastIndex >= index;
    }

    /** Whether it may be a candidate itself, with a log that ends at this index. */
    public boolean isPassedAt(long lastIndex) {
        return lastIndex >= index;
    }
}
