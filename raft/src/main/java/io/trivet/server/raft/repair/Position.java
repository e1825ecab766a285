package io.trivet.server.raft.repair;

/**
 * A node's current term and last index.
 *
 * @param term the term that it has stored
 * @param lastIndex the last index of its log, or of its snapshot if that is higher
 */
public record Position(long term, long lastIndex) {
    /** An unknown position, which is never behind an acknowledged one. */
    public static final Position UNKNOWN = new Position(Long.MAX_VALUE, Long.MAX_VALUE);
}
