package io.trivet.server.raft.join;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The order of {@code trivet init} to form a cluster, as one node knows it. Thread-safe.
 *
 * <p>One node receives the order, and the others see it in that node's introduction. It is never stored, and expires
 * unless it is repeated. So an order that had no effect forms no cluster later, when all disks may have been lost.
 */
public final class FormingOrder {
    /** Long enough for the members to poll each other several times. */
    public static final Duration LIFETIME = Duration.ofSeconds(10);

    /** The member that has received an order that still holds. */
    public enum Holder {
        NONE,
        THIS_NODE,
        /** This node follows the order, but does not pass it on: two nodes would keep it alive. */
        ANOTHER_NODE
    }

    /** What has become of the order. */
    public enum Outcome {
        /** This node knows of no cluster yet. */
        PENDING,
        /** This node has become a founder of a cluster since its start. */
        FORMED,
        /** There was a cluster already. */
        EXISTS
    }

    private final Scheduler scheduler;
    private volatile @Nullable Deadline expiry;
    private volatile boolean isGivenToAnother;
    private volatile Outcome outcome = Outcome.PENDING;

    public FormingOrder(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Gives or repeats the order, unless there is a cluster. */
    public Outcome give() {
        Outcome known = outcome;
        if (known == Outcome.PENDING) {
            expiry = Deadline.after(LIFETIME, scheduler);
        }
        return known;
    }

    public Outcome outcome() {
        return outcome;
    }

    public Holder holder() {
        Deadline until = expiry;
        if (until != null && !until.hasPassed()) {
            return Holder.THIS_NODE;
        }
        return isGivenToAnother ? Holder.ANOTHER_NODE : Holder.NONE;
    }

    void setGivenToAnother(boolean isGiven) {
        isGivenToAnother = isGiven;
    }

    void setOutcome(Outcome known) {
        outcome = known;
    }
}
