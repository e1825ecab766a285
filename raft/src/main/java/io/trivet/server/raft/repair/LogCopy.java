package io.trivet.server.raft.repair;

import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.node.EntryId;
import io.trivet.server.raft.storage.EntryCodec;
import io.trivet.server.raft.storage.EntryCodec.Copy;
import io.trivet.server.raft.storage.NewRaftDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes the log between a snapshot and the entry at which a repair's plan ends, from all logs that have a part of it. Two logs with the
 * same entry have the same entries before it (Ongaro's dissertation, 3.5). So each part must begin with the last entry that was taken, and
 * the copy is right if it arrives at the planned entry. Used by one thread, which it blocks.
 */
final class LogCopy {
    /**
     * @param id the id of the member whose log it is
     * @param committedIndex the index up to which the log is known to have the committed entries
     */
    record Source(String id, Reader log, long committedIndex) {}

    /** Reads a log's records from an index on, like {@link RecordSource#read(long, int)}. */
    @FunctionalInterface
    interface Reader {
        List<byte[]> read(long from) throws IOException, InterruptedException;
    }

    private final List<Source> sources;
    private final EntryId last;
    private final EntryId applied;
    private final Set<String> used = new TreeSet<>();

    /**
     * @param sources the one with the last entry comes first, as the others may have entries that were replaced
     * @param applied an entry that this node has applied; a log with another one there is not taken
     */
    LogCopy(List<Source> sources, EntryId last, EntryId applied) {
        this.sources = sources;
        this.last = last;
        this.applied = applied;
    }

    /**
     * Replaces the log of a new directory.
     *
     * @param base the last entry of the snapshot, which is committed; index 0 for none
     * @return whether the log is complete. It is empty if the snapshot reaches the last entry
     */
    boolean write(NewRaftDirectory directory, EntryId base) throws IOException, InterruptedException {
        used.clear();
        List<Copy> next = base.index() >= last.index() ? List.of() : after(base, true);
        if (next.isEmpty() && base.index() < last.index()) {
            return false;
        }
        try (SegmentedLog log = directory.newLog(base.index())) {
            EntryId at = base;
            while (!next.isEmpty()) {
                log.append(next.stream().map(Copy::record).toList());
                at = next.get(next.size() - 1).id();
                next = at.index() < last.index() ? after(at, false) : List.of();
            }
            return at.equals(last) || base.index() >= last.index();
        }
    }

    /** The ids of the sources that have supplied entries for the last copy. */
    Set<String> used() {
        return used;
    }

    /** The next entries, from the first source that has any. A log may have compacted the base, and then begins after it. */
    private List<Copy> after(EntryId at, boolean isBase) throws IOException, InterruptedException {
        for (Source source : sources) {
            boolean followsBase = isBase && source.committedIndex() >= at.index();
            long from = followsBase ? at.index() + 1 : at.index();
            List<Copy> entries = decode(source.log().read(from), from);
            if (followsBase && !entries.isEmpty() && entries.get(0).id().term() >= at.term()) {
                used.add(source.id());
                return entries;
            } else if (!followsBase && entries.size() > 1 && entries.get(0).id().equals(at)) {
                used.add(source.id());
                return entries.subList(1, entries.size());
            }
        }
        return List.of();
    }

    /** Decodes records up to the planned last entry, and stops before the first that cannot be right. */
    private List<Copy> decode(List<byte[]> records, long from) {
        List<Copy> entries = new ArrayList<>();
        for (byte[] record : records) {
            Copy entry = EntryCodec.copy(record);
            if (entry == null || entry.id().index() != from + entries.size() || !isPossible(entry.id())) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private boolean isPossible(EntryId entry) {
        return entry.index() <= last.index() && !conflicts(entry, last) && !conflicts(entry, applied);
    }

    private static boolean conflicts(EntryId entry, EntryId known) {
        return entry.index() == known.index() && entry.term() != known.term();
    }
}
