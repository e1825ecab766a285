package io.trivet.statemachine.history;

import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Stamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes of a range, newest first.
 *
 * @param revision the store's revision
 * @param rest the position before which the next page begins; null if no older change is retained
 * @param compactedRevision the changes up to this revision are gone
 * @param compactedMillis the time of that revision; 0 if it is unknown
 */
public record HistoryPage(
        long revision, List<Item> items, @Nullable ChangePosition rest, long compactedRevision, long compactedMillis) {

    /**
     * What a revision did to one key.
     *
     * @param stamp its time is 0 if it is unknown
     * @param record the record that it wrote; null if the key has none afterwards
     */
    public record Item(
            long revision,
            Stamp stamp,
            Change.Kind kind,
            byte[] key,
            @Nullable KeyRecord record) {}
}
