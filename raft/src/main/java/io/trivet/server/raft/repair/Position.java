package io.trivet.server.raft.repair;

/**
 * How far a node has come.
 *
 * @param term the one that it has stored
 * @param lastIndex that of its log, or of its snapshot if that is higher
 */
public record Position(long term, long lastIndex) {
    /** Is behind no mark. */
    public static final Position UNKNOWN = new Position(Long.MAX_VALUE, Long.MAX_VALUE);
}
