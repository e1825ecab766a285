package io.trivet.statemachine.history;

import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.command.KeyRange;

/**
 * Which changes to read, newest first.
 *
 * @param before only changes before this position are read
 * @param withValues whether the written records have their values
 * @param limit the maximum number of changes, at least 1
 * @param maxBytes a page ends with the change that brings it to this size
 */
public record HistoryRequest(KeyRange range, ChangePosition before, boolean withValues, int limit, long maxBytes) {
    /** The position after all changes. */
    public static final ChangePosition END = new ChangePosition(Long.MAX_VALUE, 0);

    /** Returns a copy that begins at another position. */
    public HistoryRequest before(ChangePosition other) {
        return new HistoryRequest(range, other, withValues, limit, maxBytes);
    }
}
