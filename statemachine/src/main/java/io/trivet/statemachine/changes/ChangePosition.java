package io.trivet.statemachine.changes;

/**
 * The position of a change in the history.
 *
 * @param revision the revision that made it
 * @param ordinal its position within that revision, from 0
 */
public record ChangePosition(long revision, int ordinal) {
    public boolean isBefore(ChangePosition other) {
        return revision < other.revision || (revision == other.revision && ordinal < other.ordinal);
    }
}
