package io.trivet.simulation.raft;

import io.trivet.server.directory.Corruption;
import io.trivet.server.directory.Corruption.Kind;
import io.trivet.server.directory.CorruptionNote;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.repair.HardState;
import io.trivet.server.raft.repair.Inspection;
import io.trivet.server.raft.storage.RaftMeta;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a member has on disk for Raft.
 *
 * @param snapshot null when it has none, or has lost it
 * @param base the last entry before the log
 * @param entries null when the log is lost
 * @param vote null before the first term, and when it is lost
 * @param applied the last entry that the member has noted as applied
 * @param corrupt the file that a checksum shows to be corrupt; null when none is
 */
public record RaftFiles(
        @Nullable Snapshot snapshot,
        EntryId base,
        @Nullable List<RaftEntry> entries,
        RaftMeta.@Nullable Vote vote,
        EntryId applied,
        @Nullable Kind corrupt) {
    public static final RaftFiles EMPTY = new RaftFiles(null, EntryId.NONE, List.of(), null, EntryId.NONE, null);

    /** What can happen to the files of a stopped member. */
    public enum Fault {
        /** The whole {@code raft} directory is lost. */
        LOST_ALL,
        LOST_LOG,
        /** A record in the middle of the log is corrupt; the end can still be read. */
        CORRUPT_LOG,
        /** The log ends before the last applied entry, as if the disk had dropped synced writes. */
        TRUNCATED_LOG,
        LOST_VOTE,
        CORRUPT_VOTE,
        LOST_SNAPSHOT,
        CORRUPT_SNAPSHOT
    }

    /**
     * Returns the files after a fault. Files that have never had an entry stay as they are: nothing could reveal their
     * loss.
     */
    public RaftFiles after(Fault fault) {
        if (entries == null || last().index() == 0) {
            return this;
        }
        return switch (fault) {
            case LOST_ALL -> new RaftFiles(null, EntryId.NONE, null, null, EntryId.NONE, Kind.LOG);
            case LOST_LOG -> new RaftFiles(snapshot, base, null, vote, applied, Kind.LOG);
            case CORRUPT_LOG -> new RaftFiles(snapshot, base, entries, vote, applied, Kind.LOG);
            case TRUNCATED_LOG -> applied.index() <= base.index() ? this : upTo(applied.index() - 1, vote, applied);
            case LOST_VOTE -> new RaftFiles(snapshot, base, entries, null, applied, null);
            case CORRUPT_VOTE -> new RaftFiles(snapshot, base, entries, null, applied, Kind.VOTE);
            case LOST_SNAPSHOT -> new RaftFiles(null, base, entries, vote, applied, null);
            case CORRUPT_SNAPSHOT ->
                snapshot == null ? this : new RaftFiles(snapshot, base, entries, vote, applied, Kind.SNAPSHOT);
        };
    }

    /** What the first phase of a start reads. */
    public Inspection inspect() {
        return new Inspection(
                corrupt == null
                        ? List.of()
                        : List.of(new Corruption(corrupt, "a file is corrupt or lost", Instant.EPOCH)),
                new CorruptionNote.Content(List.of(), 0),
                snapshot == null ? 0 : snapshot.index(),
                corrupt == Kind.LOG ? null : new Inspection.Log(base.index() + 1, last().index()),
                vote == null ? null : vote.term(),
                applied.index());
    }

    /** The member's hard state, as a repair finds it. */
    public HardState hardState() {
        boolean hasEnd = entries != null && (!entries.isEmpty() || hasSnapshot());
        return HardState.of(inspect(), vote, hasEnd ? last() : null, applied);
    }

    public EntryId last() {
        RaftEntry last = entries == null || entries.isEmpty() ? null : entries.get(entries.size() - 1);
        return last == null ? base : new EntryId(last.index(), last.term());
    }

    /** Whether everything before the log's first entry is intact. */
    private boolean hasSnapshot() {
        return base.index() == 0 || (snapshot != null && corrupt != Kind.SNAPSHOT);
    }

    /** Whether a repair can copy everything up to an entry from these files. */
    public boolean reach(EntryId entry) {
        return hasSnapshot()
                && corrupt != Kind.LOG
                && entries != null
                && (entry.index() <= base.index()
                        || entries.stream()
                                .anyMatch(own -> own.index() == entry.index() && own.term() == entry.term()));
    }

    /** The snapshot, and the log up to an index, with another hard state. */
    public RaftFiles upTo(long index, RaftMeta.@Nullable Vote newVote, EntryId newApplied) {
        List<RaftEntry> kept = Objects.requireNonNull(entries).stream()
                .filter(entry -> entry.index() <= index)
                .toList();
        return new RaftFiles(snapshot, base, kept, newVote, newApplied, null);
    }
}
