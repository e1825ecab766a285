package io.trivet.simulation.raft;

import org.jspecify.annotations.Nullable;

/**
 * An entry of the log.
 *
 * @param data an encoded proposal; empty in an entry with a configuration, such as a leader's first
 */
public record RaftEntry(
        long index, long term, byte[] data, @Nullable Configuration configuration) {}
