package io.trivet.statemachine.storage;

import org.jspecify.annotations.Nullable;

/**
 * When a revision was written, and by which client. From {@link Level#STAMPS} on, its first {@link Change} has it.
 *
 * @param millis the wall clock of the leader that proposed it
 * @param author the name of the write's token or user; empty if it had none
 */
public record Stamp(long millis, String author) {
    /** The stamp of a revision that is not compacted; null if it has none. */
    public static @Nullable Stamp of(RowSource rows, long revision) {
        byte[] change = rows.get(Family.CHANGES, Keys.change(revision, 0));
        return change == null ? null : Change.decode(change).stamp();
    }
}
