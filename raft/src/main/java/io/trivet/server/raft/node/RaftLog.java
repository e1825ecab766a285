package io.trivet.server.raft.node;

import org.jspecify.annotations.Nullable;

/** A running node's log, with the entries that are only in memory, and with the last index and term of its snapshot. Thread-safe. */
public interface RaftLog {
    long firstIndex();

    long lastIndex();

    /** That of the snapshot, if no entry has followed it. It may not be synced yet. */
    EntryId last();

    /** The same, but waits until it is synced. */
    EntryId lastSynced();

    /** 0 when the log does not have the entry. */
    long term(long index);

    /** Null when the log does not have it. */
    @Nullable RaftEntry entry(long index);
}
