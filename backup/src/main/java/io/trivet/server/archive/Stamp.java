package io.trivet.server.archive;

import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Entry;
import io.trivet.statemachine.command.ProposalCodec;

/**
 * Identifies a log entry with writes, and so the history up to it. Index and term are not enough: a cluster that is
 * rolled back reuses them. A store has the stamp of its last entry, so bases and segments can be linked. Raft's
 * internal entries have no stamp, and are not archived.
 *
 * @param wallMillis the clock of the leader that proposed the entry
 */
public record Stamp(long index, long term, long wallMillis) {
    public static Stamp of(Entry entry) {
        return new Stamp(entry.index(), entry.term(), ProposalCodec.wallMillis(entry.data()));
    }

    /** The stamp of a store's last applied entry. No entries may be applied concurrently. */
    public static Stamp of(Store store) {
        return new Stamp(store.appliedIndex(), store.appliedTerm(), store.wallMillis());
    }
}
