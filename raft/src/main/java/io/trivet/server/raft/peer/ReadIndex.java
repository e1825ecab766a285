package io.trivet.server.raft.peer;

/**
 * The index up to which a store must have applied the log to serve a read.
 *
 * @param index a store that has applied it holds every write that was acknowledged before the read arrived
 * @param term the term of the entry at that index, which is committed
 */
public record ReadIndex(long index, long term) {}
