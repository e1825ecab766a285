package io.trivet.server.raft.repair;

import io.trivet.server.directory.Corruption;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.storage.RaftMeta;
import org.jspecify.annotations.Nullable;

/**
 * A node's hard state: its vote and what it has acknowledged, as far as its files still show them.
 *
 * @param vote null when it is lost
 * @param last the last entry that it may have acknowledged; null when that is not known
 * @param applied the last entry that it is known to have applied, which is committed
 * @param committedIndex the index up to which it knows its entries to be committed: that entry's, or its snapshot's
 */
public record HardState(
        RaftMeta.@Nullable Vote vote, @Nullable EntryId last, EntryId applied, long committedIndex) {
    /**
     * The end of the log counts only if nothing shows that the log was longer.
     *
     * @param end the last entry of the log or the snapshot; null when it cannot be read
     */
    public static HardState of(Inspection files, RaftMeta.@Nullable Vote vote, @Nullable EntryId end, EntryId applied) {
        long committed = Math.max(applied.index(), files.snapshotIndex());
        boolean isLast = end != null
                && end.index() >= Math.max(committed, files.noted().lastIndex())
                && files.corruptions().stream().noneMatch(corruption -> corruption.kind() == Corruption.Kind.FORGOTTEN);
        return new HardState(vote, isLast ? end : null, applied, committed);
    }
}
