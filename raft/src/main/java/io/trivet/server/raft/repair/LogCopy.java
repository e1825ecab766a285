package io.trivet.server.raft.repair;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.trivet.server.log.SegmentedLog;
import io.trivet.server.raft.storage.JRaftLogStorage;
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
    /** Gives records of a log, as {@link RecordSource#read(long, int)}. */
    @FunctionalInterface
    interface Reader {
        List<byte[]> read(long from) throws IOException;
    }

    /**
     * @param id of the member whose log it is
     * @param committedIndex up to here the log is known to have the committed entries
     */
    record Source(String id, Reader log, long committedIndex) {}

    private final List<Source> sources;
    private final LogId last;
    private final LogId applied;
    private final Set<String> used = new TreeSet<>();

    /**
     * @param sources the one with the last entry comes first, as the others may have entries that were replaced
     * @param applied an entry that this node has applied; a log with another one there is not taken
     */
    LogCopy(List<Source> sources, LogId last, LogId applied) {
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
    boolean write(NewRaftDirectory directory, LogId base) throws IOException {
        used.clear();
        List<LogEntry> next = base.getIndex() >= last.getIndex() ? List.of() : after(base, true);
        if (next.isEmpty() && base.getIndex() < last.getIndex()) {
            return false;
        }
        try (SegmentedLog log = directory.newLog(base.getIndex())) {
            LogId at = base;
            while (!next.isEmpty()) {
                log.append(next.stream().map(JRaftLogStorage::record).toList());
                at = next.get(next.size() - 1).getId();
                next = at.getIndex() < last.getIndex() ? after(at, false) : List.of();
            }
            return at.equals(last) || base.getIndex() >= last.getIndex();
        }
    }

    /** The ids of the sources that have given entries for the last copy. */
    Set<String> used() {
        return used;
    }

    /** The next entries, from the first source that has any. A log may have compacted the base, and then begins after it. */
    private List<LogEntry> after(LogId at, boolean isBase) throws IOException {
        for (Source source : sources) {
            boolean followsBase = isBase && source.committedIndex() >= at.getIndex();
            long from = followsBase ? at.getIndex() + 1 : at.getIndex();
            List<LogEntry> entries = decode(source.log().read(from), from);
            if (followsBase && !entries.isEmpty() && entries.get(0).getId().getTerm() >= at.getTerm()) {
                used.add(source.id());
                return entries;
            } else if (!followsBase
                    && entries.size() > 1
                    && entries.get(0).getId().equals(at)) {
                used.add(source.id());
                return entries.subList(1, entries.size());
            }
        }
        return List.of();
    }

    /** Up to the last entry, or to before the first that cannot be right. */
    private List<LogEntry> decode(List<byte[]> records, long from) {
        List<LogEntry> entries = new ArrayList<>();
        for (byte[] record : records) {
            LogEntry entry = JRaftLogStorage.decode(record);
            if (entry == null
                    || entry.getId().getIndex() != from + entries.size()
                    || !isPossible(entry.getId())
                    || entry.isCorrupted()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private boolean isPossible(LogId entry) {
        return entry.getIndex() <= last.getIndex() && !conflicts(entry, last) && !conflicts(entry, applied);
    }

    private static boolean conflicts(LogId entry, LogId known) {
        return entry.getIndex() == known.getIndex() && entry.getTerm() != known.getTerm();
    }
}
