package io.trivet.statemachine;

/** The result of a read at a given revision. */
public sealed interface PastRead {

    /**
     * The revision is readable.
     *
     * @param read the key at the requested revision
     */
    record At(Read read) implements PastRead {}

    /**
     * The requested revision is compacted.
     *
     * @param compactedRevision the oldest revision that is readable
     */
    record Compacted(long compactedRevision) implements PastRead {}

    /**
     * This store has not reached the requested revision yet.
     *
     * @param revision the newest revision that is readable here
     */
    record Future(long revision) implements PastRead {}
}
