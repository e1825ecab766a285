package io.trivet.server.raft.repair;

import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.storage.RaftMeta;
import org.jspecify.annotations.Nullable;

/**
 * What a node has promised the others, as far as its files still tell.
 *
 * @param vote null when it is lost
 * @param last the last entry that it may have acknowledged; null when that is not known
 * @param applied the last entry that it is known to have applied, which is committed
 * @param committedIndex up to here it knows its entries to be committed: that entry, or its snapshot
 */
record Promises(RaftMeta.@Nullable Vote vote, @Nullable EntryId last, EntryId applied, long committedIndex) {}
