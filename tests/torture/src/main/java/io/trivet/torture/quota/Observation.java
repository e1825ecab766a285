package io.trivet.torture.quota;

import io.trivet.torture.client.WriteResult;
import java.util.List;
import java.util.Map;

/** What a client has learnt from responses. */
sealed interface Observation {

    /**
     * What a write does to a key.
     *
     * @param value unique among all puts; empty for a deletion
     * @param author the name of the write's token; empty without one
     */
    record Change(String key, String value, String author) {
        boolean isDeletion() {
            return value.isEmpty();
        }

        @Override
        public String toString() {
            return (isDeletion() ? "the deletion of " : "the put of " + value.strip() + " at ") + key + " by '" + author
                    + "'";
        }
    }

    /**
     * A write, which was sent once.
     *
     * @param revision 0 unless it is known to have changed the key
     * @param isOverQuota whether a quota has refused it
     */
    record Write(Change change, WriteResult result, long revision, boolean isOverQuota) implements Observation {}

    /**
     * A list of all records under the quotas.
     *
     * @param minRevision the revision of the change at whose time it was read; 0 if it was not read by time
     */
    record Listing(long revision, long minRevision, Map<String, String> records) implements Observation {}

    /** The quotas as a node has reported them at a revision. */
    record Report(long revision, List<Quota> quotas) implements Observation {}

    /** An item of a history. */
    record Item(long revision, String time, Change change) {}

    /**
     * Consecutive pages of a history, which must have all changes from the oldest revision to the newest.
     *
     * @param prefix may be a key, as none is the prefix of another
     */
    record Pages(String prefix, long oldest, long newest, List<Item> items) implements Observation {}
}
