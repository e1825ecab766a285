package io.trivet.server.raft.node;

/** Identifies a log entry. The greater of two is the last entry of the log that is more up to date (Ongaro's dissertation, 3.6.1). */
public record EntryId(long index, long term) implements Comparable<EntryId> {
    /** Before the first entry. */
    public static final EntryId NONE = new EntryId(0, 0);

    @Override
    public int compareTo(EntryId other) {
        return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
    }
}
