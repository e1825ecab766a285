package io.trivet.client;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An event of a {@link Watch} or a {@link Cache}. Without {@link WatchOptions#initial}, each is a {@link Kind#CHANGE}.
 *
 * <pre>{@code
 * client.watch(Range.prefix("orders/"), event -> {
 *     for (WatchEvent.Change change : event.changes()) {
 *         System.out.println(change.type() + " " + change.key() + " at revision " + event.revision());
 *     }
 * });
 * }</pre>
 *
 * @param kind what the changes mean
 * @param revision the revision of the store; 0 for {@link Kind#RESET}
 * @param changes the changed records, or the existing ones for {@link Kind#STATE}
 */
public record WatchEvent(Kind kind, long revision, List<Change> changes) {
    /** Copies the list. */
    public WatchEvent {
        Objects.requireNonNull(kind, "kind");
        changes = List.copyOf(changes);
    }

    /** The kinds of events. With {@link WatchOptions#initial} they come in this order, and can start again with {@link #RESET}. */
    public enum Kind {
        /** Discard earlier events: all existing records follow. */
        RESET,
        /** Some of the existing records, sorted by key. */
        STATE,
        /** All existing records have been delivered. */
        SYNCED,
        /** All changes of one revision, in order. */
        CHANGE
    }

    /** What has happened to a record. */
    public enum Type {
        /** It was created or overwritten. */
        PUT,
        /** It was deleted, its lease was revoked, or its lock was released. */
        DELETE,
        /** Its TTL or its lease has expired. */
        EXPIRE
    }

    /**
     * The change of one record.
     *
     * @param type what has happened
     * @param key the record's key
     * @param current the new record; null unless the type is {@link Type#PUT}
     * @param previous the record before the change; null if there was none, or in a watch without {@link WatchOptions#previous}
     */
    public record Change(
            Type type,
            String key,
            @Nullable KeyValue current,
            @Nullable KeyValue previous) {
        /** Requires a type and a key. */
        public Change {
            Objects.requireNonNull(type, "type");
            Objects.requireNonNull(key, "key");
        }
    }
}
