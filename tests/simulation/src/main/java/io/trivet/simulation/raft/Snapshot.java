package io.trivet.simulation.raft;

import java.nio.file.Path;

/** The state of a store after an entry, which replaces the log up to there. */
public record Snapshot(Path directory, long index, long term, Configuration configuration) {}
