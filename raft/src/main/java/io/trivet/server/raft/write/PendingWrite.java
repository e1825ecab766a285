package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.FailureException;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Level;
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
    private static final int LONG_BYTES = 16 << 10;

    final List<Write> writes;

    final CompletableFuture<List<Outcome>> outcomes = new CompletableFuture<>();

    /** Whether another member has sent it. It then goes into this node's log, or back to that member. */
    final boolean isForwarded;

    /** When it came, by {@link Scheduler#nanoTime}. */
    final long since;

    final int bytes;

    /** Its bytes and those of its outcome, as both pass the connection to the leader. */
    final long weight;

    final boolean sharesEntry;

    Deadline deadline;

    /** Fires at the deadline. */
    volatile Scheduler.Timeout timeout = () -> {};

    /** Whether the lease or lock that a local client renews can still live; null for other writes. */
    @Nullable BooleanSupplier canLive;

    /** The level that the cluster needs for it. */
    final int level;

    /** The leader for which the members have confirmed that level. */
    @Nullable Window levelConfirmedFor;

    /** The leader in whose log it may be. Only that leader's refusal makes this null again. */
    @Nullable Window sentTo;

    /** Whether its deadline has passed. It then never goes back into the queue, or to another leader. */
    boolean isLate;

    /** Why no leader has taken it so far; null while it has only waited for its turn. */
    @Nullable FailureException refusal;

    /** Until when it waits for the next leader; null until it has missed one. */
    @Nullable Deadline patience;

    PendingWrite(List<Write> writes, long outcomeBytes, Deadline deadline, boolean isForwarded, long since) {
        this.writes = writes;
        this.deadline = deadline;
        this.isForwarded = isForwarded;
        this.since = since;
        int allBytes = 0;
        int highest = Level.OLDEST;
        for (Write write : writes) {
            allBytes += write.expectedBytes();
            highest = Math.max(highest, write.level());
        }
        this.bytes = allBytes;
        this.weight = allBytes + outcomeBytes;
        this.level = highest;
        this.sharesEntry = writes.get(0).sharesEntry();
    }

    void postpone(long movedAt) {
        deadline = deadline.postponedTo(movedAt);
    }

    /** How long the leader may take for it. The queue ends a renewal earlier if it has to. */
    Deadline deadlineForLeader() {
        return canLive == null ? deadline : deadline.latest();
    }

    boolean hasLostPatience() {
        return patience != null && patience.hasPassed();
    }

    /**
     * Whether short writes may pass it. A member's messages keep their places, as it forwards only a few MiB at a time. So do a node's own commands,
     * on which locks and expiry depend.
     */
    boolean givesWay() {
        return weight > LONG_BYTES && hasLocalValues();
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
