package io.trivet.client;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One page of the changes of a key or a prefix, newest first.
 *
 * <pre>{@code
 * for (History.Change change : client.history("shop/db").changes()) {
 *     System.out.println(change.time() + " " + change.author() + " " + change.type());
 * }
 * }</pre>
 *
 * @param revision the revision of the store that the page was read at
 * @param changes the changes. A page of a prefix with many keys may have none, although more follow
 * @param compactedRevision where retention ends: the changes up to this revision are gone; 0 if none is
 * @param compactedTime the time of that revision; null if it is unknown, or nothing is compacted
 * @param next an opaque cursor for the next page; null on the last page
 */
public record History(
        long revision,
        List<Change> changes,
        long compactedRevision,
        @Nullable Instant compactedTime,
        @Nullable String next) {

    /** Copies the list. */
    public History {
        changes = List.copyOf(changes);
    }

    /** Returns whether there is another page. */
    public boolean hasMore() {
        return next != null;
    }

    /**
     * What a revision did to one key.
     *
     * @param revision the revision
     * @param time the leader's wall clock; null if it is unknown, as for a deletion before release 0.10.0
     * @param author the name of the token or user; null without tokens, for an expiry, and before release 0.10.0
     * @param type what has happened
     * @param key the record's key
     * @param current the new record; null unless the type is {@link WatchEvent.Type#PUT}
     */
    public record Change(
            long revision,
            @Nullable Instant time,
            @Nullable String author,
            WatchEvent.Type type,
            String key,
            @Nullable KeyValue current) {
        /** Requires a type and a key. */
        public Change {
            Objects.requireNonNull(type, "type");
            Objects.requireNonNull(key, "key");
        }
    }
}
