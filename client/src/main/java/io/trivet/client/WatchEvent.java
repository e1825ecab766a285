package io.trivet.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a watch delivers. Without {@link WatchOptions#initial} every event is a {@link Kind#CHANGE}, all that one revision has changed.
 *
 * <pre>{@code
 * client.watch(Range.prefix("config/"), o -> o.initial(), event -> {
 *     switch (event.kind()) {
 *         case RESET -> next = new HashMap<>();
 *         case STATE -> event.changes().forEach(change -> next.put(change.key(), change.current().text()));
 *         case SYNCED -> config = next;
 *         case CHANGE -> event.changes().forEach(change -> apply(change));
 *     }
 * });
 * }</pre>
 *
 * @param revision of the store
 */
public record WatchEvent(Kind kind, long revision, List<Change> changes) {

    /** What the changes are. */
    public enum Kind {
        /** Discard earlier events: all existing records follow. */
        RESET,
        /** Some of the records that there are, sorted by key. */
        STATE,
        /** All existing records have been delivered. */
        SYNCED,
        /** What a revision has changed, in order. */
        CHANGE
    }

    /** What has become of a record. */
    public enum Type {
        PUT,
        /** By a call, also of a lease or lock. */
        DELETE,
        /** Its TTL expired. */
        EXPIRE
    }

    /**
     * One record.
     *
     * @param current null when it is gone
     * @param previous the record right before, with {@link WatchOptions#previous}; null if there was none
     */
    public record Change(
            Type type,
            String key,
            @Nullable KeyValue current,
            @Nullable KeyValue previous) {}
}
