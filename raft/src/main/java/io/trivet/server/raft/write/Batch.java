package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.raft.pace.Pace;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/** An ordered list of pending writes: those of one entry or message, or all that are still queued. Not thread-safe. */
final class Batch implements Iterable<PendingWrite> {
    /**
     * A batch is full at this many writes, or at {@link #FULL_BYTES}. Its last write may have any size, and so exceed
     * the limit.
     */
    static final int FULL_WRITES = 256;

    private static final int FULL_BYTES = 256 << 10;

    /** Queued writes are enough to be sent when this many need an entry of their own: half of what may be in flight. */
    private static final int FULL_SOLITARY = Pace.MAX_IN_FLIGHT / 2;

    private final Deque<PendingWrite> pending = new ArrayDeque<>();
    private int writes;
    private long bytes;
    private long weight;
    private long largeWeight;
    private long smallBytes;

    /** How many of the pending writes need an entry of their own. */
    private int solitary;

    private int renewing;

    void addFirst(PendingWrite write) {
        pending.addFirst(write);
        count(write, 1);
    }

    void addLast(PendingWrite write) {
        pending.addLast(write);
        count(write, 1);
    }

    /** Removes a write, and returns whether it was present. The search starts at the oldest. */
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
        renewing += write.hasRenewal ? sign : 0;
        bytes += (long) sign * write.bytes;
        smallBytes += write.isSmall() ? (long) sign * write.bytes : 0;
        weight += sign * write.weight;
        largeWeight += write.mayBeOvertaken() ? sign * write.weight : 0;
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

    /** The bytes of the {@linkplain PendingWrite#isSmall small} writes. */
    long smallBytes() {
        return smallBytes;
    }

    /** The sum of {@link PendingWrite#weight}. */
    long weight() {
        return weight;
    }

    /** The weight of the writes that {@linkplain PendingWrite#mayBeOvertaken may be overtaken}. */
    long largeWeight() {
        return largeWeight;
    }

    boolean isEmpty() {
        return writes == 0;
    }

    boolean isFull() {
        return writes >= FULL_WRITES || weight >= FULL_BYTES || solitary >= FULL_SOLITARY;
    }

    boolean hasRenewal() {
        return renewing > 0;
    }

    /** Whether a write can share one entry with this batch. */
    boolean hasRoomFor(PendingWrite write) {
        return isEmpty() || (!isFull() && solitary == 0 && write.sharesEntry);
    }

    List<Write> writes() {
        List<Write> all = new ArrayList<>(writes);
        pending.forEach(write -> all.addAll(write.writes));
        return all;
    }

    /** The latest deadline of the writes. After it, no client waits for any of them. */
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
