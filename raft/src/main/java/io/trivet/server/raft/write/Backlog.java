package io.trivet.server.raft.write;

import io.trivet.server.config.MemoryBudget;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The order and the limits of the writes in a {@link WriteQueue}. Small writes, such as lease renewals, overtake a backlog of large ones.
 * The queue's lock guards it.
 */
final class Backlog {
    /** Roughly how many bytes of large writes may be queued ahead of a small one. */
    private static final long LARGE_BYTES_AHEAD = 1 << 20;

    private final int maxWrites;
    private final long maxBytes;
    private final Batch waiting = new Batch();

    /** Large writes that are not admitted to {@link #waiting} yet. */
    private final Batch deferred = new Batch();

    /** The number of writes that are queued or in flight. One in flight counts until it completes, even past its deadline. */
    private int held;

    Backlog(int maxWrites, long maxBytes) {
        this.maxWrites = maxWrites;
        this.maxBytes = maxBytes;
    }

    /** The writes that are next, in their order. Only for reading. */
    Batch waiting() {
        return waiting;
    }

    /**
     * An empty backlog takes even a message above the limits. Small writes have a reserve, which large ones cannot fill. Local clients leave
     * headroom for the other members' windows, and for this node's own commands.
     */
    boolean hasRoomFor(PendingWrite write) {
        long headroom = write.hasLocalValues() ? 0 : 4 * SendWindow.BYTES_IN_FLIGHT;
        boolean hasMemory = waiting.bytes() + deferred.bytes() < maxBytes + headroom
                || (write.isSmall() && waiting.smallBytes() < maxBytes / MemoryBudget.RESERVE_DIVISOR + headroom);
        return held == 0 || (held + write.writes.size() <= maxWrites && hasMemory);
    }

    void add(PendingWrite write) {
        held += write.writes.size();
        (write.mayBeOvertaken() ? deferred : waiting).addLast(write);
        admitDeferred();
    }

    /** Removes as many of the next writes as fit into a batch. They count until {@link #release}. */
    Batch take() {
        Batch batch = new Batch();
        while (!waiting.isEmpty() && batch.hasRoomFor(waiting.first())) {
            PendingWrite next = waiting.first();
            waiting.remove(next);
            admitDeferred();
            batch.addLast(next);
        }
        return batch;
    }

    /** Like {@link #take}, but the renewals overtake all other writes. */
    Batch takeRenewals() {
        Batch batch = new Batch();
        for (PendingWrite write : waiting) {
            if (write.hasRenewal && batch.hasRoomFor(write)) {
                batch.addLast(write);
            }
        }
        batch.forEach(waiting::remove);
        return batch;
    }

    /** Returns a write that was taken to the head of the backlog. */
    void putBack(PendingWrite write) {
        waiting.addFirst(write);
    }

    /** Stops counting a write that was taken. */
    void release(PendingWrite write) {
        held -= write.writes.size();
    }

    /** Removes a write if small ones may still overtake it, and returns whether it did. */
    boolean removeDeferred(PendingWrite write) {
        boolean wasDeferred = deferred.remove(write);
        if (wasDeferred) {
            release(write);
        }
        return wasDeferred;
    }

    /** Removes a write if it is among those that are next. */
    void removeWaiting(PendingWrite write) {
        if (waiting.remove(write)) {
            release(write);
            admitDeferred();
        }
    }

    List<PendingWrite> removeIf(Predicate<PendingWrite> which) {
        List<PendingWrite> removed = waiting.removeIf(which);
        removed.addAll(deferred.removeIf(which));
        removed.forEach(this::release);
        admitDeferred();
        return removed;
    }

    void forEach(Consumer<PendingWrite> action) {
        waiting.forEach(action);
        deferred.forEach(action);
    }

    private void admitDeferred() {
        while (!deferred.isEmpty() && waiting.largeWeight() < LARGE_BYTES_AHEAD) {
            PendingWrite next = deferred.first();
            deferred.remove(next);
            waiting.addLast(next);
        }
    }
}
