package io.trivet.simulation.raft;

/**
 * An entry of the log.
 *
 * @param data an encoded proposal; empty in the entry with which a leader begins
 */
public record RaftEntry(long index, long term, byte[] data) {}
