package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/** Pending writes in their order: those of one entry or message, or all that still wait. Not thread-safe. */
final class Batch implements Iterable<PendingWrite> {
    /** Limits a batch, except for its last write, which may be as large as any write. */
    static final int FULL_WRITES = 256;

    private static final int FULL_BYTES = 256 << 10;

    private final Deque<PendingWrite> pending = new ArrayDeque<>();
    private int writes;
    private long bytes;
    private long weight;
    private long longWeight;

    /** How many of the pending writes need an entry of their own. */
    private int solitary;

    void addFirst(PendingWrite write) {
        pending.addFirst(write);
        count(write, 1);
    }

    void addLast(PendingWrite write) {
        pending.addLast(write);
        count(write, 1);
    }

    /** Returns whether the write was here. Searches from the oldest on. */
    boolean remove(PendingWrite write) {
        boolean wasHere = pending.remove(write);
        count(write, wasHere ? -1 : 0);
        return wasHere;
    }

    /** Removes the writes that match, and returns them. */
    List<PendingWrite> removeIf(Predicate<PendingWrite> matches) {
        List<PendingWrite> removed = new ArrayList<>();
        pending.removeIf(write -> matches.test(write) && removed.add(write));
        removed.forEach(write -> count(write, -1));
        return removed;
    }

    private void count(PendingWrite write, int sign) {
        writes += sign * write.writes.size();
        solitary += write.sharesEntry ? 0 : sign;
        bytes += (long) sign * write.bytes;
        weight += sign * write.weight;
        longWeight += write.givesWay() ? sign * write.weight : 0;
    }

    PendingWrite first() {
        return pending.getFirst();
    }

    int size() {
        return writes;
    }

    long bytes() {
        return bytes;
    }

    /** The sum of {@link PendingWrite#weight}. */
    long weight() {
        return weight;
    }

    /** The weight of the writes that {@linkplain PendingWrite#givesWay give way}. */
    long longWeight() {
        return longWeight;
    }

    boolean isEmpty() {
        return writes == 0;
    }

    boolean isFull() {
        return writes >= FULL_WRITES || weight >= FULL_BYTES;
    }

    /** Whether a write needs an entry of its own. No later write can then join the first one. */
    boolean hasSolitary() {
        return solitary > 0;
    }

    /** Whether a write can go into one entry with these. */
    boolean hasRoomFor(PendingWrite write) {
        return isEmpty() || (!isFull() && !hasSolitary() && write.sharesEntry);
    }

    List<Write> writes() {
        List<Write> all = new ArrayList<>(writes);
        pending.forEach(write -> all.addAll(write.writes));
        return all;
    }

    /** After it no client waits for any of the writes. */
    Deadline deadline() {
        Deadline latest = first().deadline;
        for (PendingWrite write : pending) {
            latest = latest.later(write.deadlineForLeader());
        }
        return latest;
    }

    /** Gives each write its part of the outcomes. */
    void complete(List<Outcome> outcomes) {
        int from = 0;
        for (PendingWrite write : pending) {
            int to = from + write.writes.size();
            write.outcomes.complete(outcomes.subList(from, to));
            from = to;
        }
    }

    @Override
    public Iterator<PendingWrite> iterator() {
        return pending.iterator();
    }

    Iterator<PendingWrite> lastToFirst() {
        return pending.descendingIterator();
    }
}
