package io.trivet.server.raft.peer;

/**
 * The index up to which a store must have applied the log to serve a read.
 *
 * @param index a store that has applied it holds every write that was acknowledged before the read arrived
 * @param term the term of the entry at that index, which is committed; {@link #UNKNOWN} from a leader before 0.9.0 that has run a round
 */
public record ReadIndex(long index, long term) {
    public static final long UNKNOWN = 0;
}
