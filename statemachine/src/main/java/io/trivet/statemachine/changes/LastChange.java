package io.trivet.statemachine.changes;

import io.trivet.statemachine.storage.Version;
import java.util.List;
import java.util.Objects;

/**
 * What a store can prove about the compacted changes of a key range.
 *
 * @param revision the last compacted revision that may have changed the range
 * @param puts all changes of the range at that revision, in order and without their previous records; empty if they are not known
 * @param quietUntil no later revision up to this one has changed the range; at least the compacted revision
 */
public record LastChange(long revision, List<KeyChange> puts, long quietUntil, long compactedRevision) {

    /**
     * Returns the changes of the range from a compacted revision on, if they are known. That revision itself may have {@link #puts}: etcd's
     * clients resume at the revision at which their watch was created, which is often their own last write.
     *
     * @param needsPrevious whether a change is useless without the record that it replaced
     */
    public ChangesResult from(long first, boolean needsPrevious) {
        if (first > revision) {
            return new ChangesResult.Page(List.of(), Math.max(first, quietUntil + 1), 0);
        } else if (first == revision && !puts.isEmpty() && !(needsPrevious && replacesRecords())) {
            return new ChangesResult.Page(puts, quietUntil + 1, 0);
        }
        return new ChangesResult.Compacted(compactedRevision);
    }

    private boolean replacesRecords() {
        return puts.stream()
                .anyMatch(put -> Version.of(Objects.requireNonNull(put.row())).number() > 1);
    }
}
