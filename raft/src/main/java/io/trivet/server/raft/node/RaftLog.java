package io.trivet.server.raft.node;

import org.jspecify.annotations.Nullable;

/** A running node's log, with the entries that are only in memory, and with the last index and term of its snapshot. Thread-safe. */
public interface RaftLog {
    long firstIndex();

    long lastIndex();

    /** The id of the last entry, or of the snapshot if no entry has followed it. The entry may not be synced yet. */
    EntryId last();

    /** Like {@link #last}, but waits until the entry is synced. */
    EntryId lastSynced();

    /** The term of an entry; 0 if the log does not have it. */
    long term(long index);

    /** The entry at an index; null if the log does not have it. */
    @Nullable RaftEntry entry(long index);
}
