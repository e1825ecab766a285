package io.trivet.simulation.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The log of one member. The synced entries survive a crash, and so does a random prefix of the rest. */
final class RaftLog {
    private final List<RaftEntry> entries = new ArrayList<>();
    private @Nullable Snapshot snapshot;
    private long synced;
    private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

    /** The last index that is only in the snapshot. */
    long base() {
        return snapshot == null ? 0 : snapshot.index();
    }

    long last() {
        return base() + entries.size();
    }

    long synced() {
        return synced;
    }

    @Nullable Snapshot snapshot() {
        return snapshot;
    }

    long termAt(long index) {
        return index > base() ? entry(index).term() : snapshot == null ? 0 : snapshot.term();
    }

    private RaftEntry entry(long index) {
        return entries.get((int) (index - base() - 1));
    }

    /** A copy of the entries from one up to another, both included. */
    List<RaftEntry> range(long first, long last) {
        return List.copyOf(entries.subList((int) (first - base() - 1), (int) (last - base())));
    }

    /** Adds an entry. If it conflicts with one of an earlier leader, the log is first truncated at its index. */
    void put(RaftEntry entry) {
        if (entry.index() <= base() || (entry.index() <= last() && termAt(entry.index()) == entry.term())) {
            return;
        }
        cutFrom(entry.index());
        entries.add(entry);
        if (entry.configuration() != null) {
            configurations.put(entry.index(), entry.configuration());
        }
    }

    /** The last configuration up to an index, with its own index; null before the first. */
    Map.@Nullable Entry<Long, Configuration> configuration(long upTo) {
        return configurations.floorEntry(upTo);
    }

    private void cutFrom(long index) {
        configurations.tailMap(index).clear();
        entries.subList((int) (index - base() - 1), entries.size()).clear();
        synced = Math.min(synced, last());
    }

    void sync() {
        synced = last();
    }

    void crash(Random random) {
        cutFrom(synced + 1 + random.nextInt((int) (last() - synced) + 1));
        sync();
    }

    /** Installs a snapshot and drops the entries that it covers, or the whole log if that conflicts with it. */
    void take(Snapshot newer) {
        boolean agrees = newer.index() <= last() && termAt(newer.index()) == newer.term();
        List<RaftEntry> kept = agrees ? range(newer.index() + 1, last()) : List.of();
        snapshot = newer;
        entries.clear();
        entries.addAll(kept);
        configurations.tailMap(last(), false).clear();
        configurations.put(newer.index(), newer.configuration());
        synced = Math.max(newer.index(), Math.min(synced, last()));
    }
}
