package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's write in the {@link WriteQueue}, or the writes of another member's message, which stay together. The queue's
 * lock guards the fields that change.
 */
final class PendingWrite {
    private static final int SMALL_BYTES = 16 << 10;

    final List<Write> writes;

    final CompletableFuture<List<Outcome>> outcomes = new CompletableFuture<>();

    /**
     * Whether another member has forwarded this write. It is then appended to this node's log or refused, and never
     * forwarded again.
     */
    final boolean isForwarded;

    /** When the write was queued, by {@link Scheduler#nanoTime}. */
    final long queuedAt;

    final int bytes;

    /** The bytes of the write plus those of its outcome, as both cross the connection to the leader. */
    final long weight;

    final boolean sharesEntry;

    final boolean hasRenewal;

    Deadline deadline;

    /** Fires at the deadline. */
    volatile Scheduler.Timeout timeout = () -> {};

    /** Whether the lease or lock that a local client renews may still be alive; null for other writes. */
    @Nullable BooleanSupplier mayBeAlive;

    /** The window of the leader whose log may contain the write. Only that leader's refusal resets it to null. */
    @Nullable SendWindow sentTo;

    /** Whether the deadline has passed. The write is then never requeued, or sent to another leader. */
    boolean isLate;

    /** Why no leader has accepted the write so far; null while it has only waited for its turn. */
    @Nullable FailureException refusal;

    /** Until when the write waits for a new leader; null until it first finds no leader that accepts it. */
    @Nullable Deadline leaderDeadline;

    PendingWrite(List<Write> writes, long outcomeBytes, Deadline deadline, boolean isForwarded, long queuedAt) {
        this.writes = writes;
        this.deadline = deadline;
        this.isForwarded = isForwarded;
        this.queuedAt = queuedAt;
        int allBytes = 0;
        boolean renews = false;
        for (Write write : writes) {
            renews |= write.command().isRenewal();
            allBytes += write.expectedBytes();
        }
        this.bytes = allBytes;
        this.weight = allBytes + outcomeBytes;
        this.hasRenewal = renews;
        this.sharesEntry = writes.get(0).sharesEntry();
    }

    void postpone(long movedAt) {
        deadline = deadline.postponedTo(movedAt);
    }

    /** The deadline with which the write is sent to the leader. The queue fails a renewal earlier if it has to. */
    Deadline deadlineForLeader() {
        return mayBeAlive == null ? deadline : deadline.latest();
    }

    boolean hasLeaderWaitExpired() {
        return leaderDeadline != null && leaderDeadline.hasPassed();
    }

    /**
     * Whether small writes may overtake this one. Forwarded messages keep their place, as a member forwards only a few
     * MiB at a time. So do a node's own commands, on which locks and expiry depend.
     */
    boolean mayBeOvertaken() {
        return !isSmall() && hasLocalValues();
    }

    boolean isSmall() {
        return weight <= (long) SMALL_BYTES * writes.size();
    }

    /** Whether one write of this size is small. */
    static boolean isSmall(int bytes) {
        return bytes <= SMALL_BYTES;
    }

    /** Whether it carries values from a client of this node. */
    boolean hasLocalValues() {
        Command command = writes.get(0).command();
        return !isForwarded
                && (command instanceof Command.Put
                        || command instanceof Command.Transaction
                        || command instanceof Command.Lock);
    }

    static FailureException timedOut() {
        return FailureException.unknown("the deadline passed before the write was known to be applied");
    }
}
