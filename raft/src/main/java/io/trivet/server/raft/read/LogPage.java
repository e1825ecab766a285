package io.trivet.server.raft.read;

import io.trivet.statemachine.command.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applied entries of this node's log, without Raft's own.
 *
 * @param previous the last entry with writes before the page; null if it is compacted, and this node does not remember it
 * @param last the page has every entry with writes up to this index
 * @param hasMore whether the store had applied entries after {@code last}
 * @param revision the store's revision after the entry {@code last}
 * @param isExact false if the revision is that of a later entry
 */
public record LogPage(
        @Nullable Previous previous, List<Entry> entries, long last, boolean hasMore, long revision, boolean isExact) {

    /** The entry before a page. All fields are 0 before a cluster's first write, as in an empty store. */
    public record Previous(long index, long term, long wallMillis) {}
}
