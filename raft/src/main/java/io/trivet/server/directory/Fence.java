package io.trivet.server.directory;

/**
 * The point in the log from which a node that has joined is the member at its address.
 *
 * <p>Raft knows voters only by address, and an earlier instance may have voted there. A member that has missed that
 * instance's removal would mistake this node for it, and find a quorum that lacks committed entries. So would this node
 * itself, while it has only the beginning of the log. The removal was committed before this point, so every log that
 * reaches the fence contains the removal, and so does the log of every leader from the fence's term on.
 *
 * @param index the index of a list of members that has this node's instance
 * @param term the term of that entry, or of a later committed one; 0 if a node before 0.8.0 has reported the list
 */
public record Fence(long index, long term) {
    /** No fence: used by founders, and by nodes that joined before 0.8.0. */
    public static final Fence NONE = new Fence(0, 0);

    /** Whether the node may accept entries, heartbeats and snapshots from the leader of a term. */
    public boolean admitsLeader(long leaderTerm) {
        return leaderTerm >= term;
    }

    /** Whether the node may vote for a candidate with this last entry. */
    public boolean admitsCandidate(long lastIndex, long lastTerm) {
        return lastTerm >= term && lastIndex >= index;
    }

    /** Whether the node may be a candidate itself, with a log that ends at this index. */
    public boolean isPassedAt(long lastIndex) {
        return lastIndex >= index;
    }
}
