package io.trivet.server.raft;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.failure.Failure;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's log, as this node writes to it and synchronizes its reads with it. Thread-safe; no method blocks.
 *
 * <p>Its futures complete on threads of JRaft, the network or a timer, which must not be blocked: continue elsewhere.
 */
public interface ReplicatedLog {
    /**
     * Proposes a write, to be committed and applied: by this node if it leads, and by the leader otherwise.
     *
     * @param outcomeBytes the length of the records that it returns, which counts against what may be in flight
     * @param deadline is {@linkplain Deadline#postponedTo postponed} while the write is queued after others that keep
     *     completing, or after a long one that advances
     * @param thread runs the task that sends the write. If it is the connection's thread, all writes that arrive
     *     before the task runs are sent together; {@code Runnable::run} sends at once
     * @return its outcome. Fails with {@link Failure.Unavailable} when the write was certainly not applied and never
     *     will be, and with {@link Failure.Unknown} when that is not known, at the latest at the deadline
     */
    CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread);

    /** Proposes a write whose outcome has no records. */
    default CompletableFuture<Outcome> propose(Write write, Deadline deadline, Executor thread) {
        return propose(write, 0, deadline, thread);
    }

    /**
     * Proposes the renewal of a lease or lock. A timeout would only cost its client that lease or lock, so the deadline is also postponed for as
     * long as this node has the leader that the renewal waits for.
     *
     * @param mayBeAlive whether a response is still of use; called after the deadline, on any thread, and must not block
     */
    CompletableFuture<Outcome> renew(Write write, Deadline deadline, BooleanSupplier mayBeAlive, Executor thread);

    /**
     * Completes once the store on this node holds every write that was acknowledged anywhere before this call. Fails
     * with {@link Failure.Unavailable} when that cannot be confirmed, or with {@link Failure.Late} at the deadline.
     *
     * @param deadline if extendable, is extended while this node is only slow
     * @param thread runs the task that begins the round. If it is the connection's thread, all reads that arrive before
     *     the task runs share the round; {@code Runnable::run} begins at once
     */
    CompletableFuture<Void> readBarrier(Deadline deadline, Executor thread);

    /**
     * Completes once the store on this node has reached a revision; fails with {@link Failure.Late} at the
     * deadline.
     */
    CompletableFuture<Void> revisionReached(long revision, Deadline deadline);

    /**
     * Completes with the revision of the store after all entries that this node's log has now: including those that
     * were acknowledged through other nodes, as far as they have arrived here, and excluding those that are proposed
     * from now on.
     *
     * @param thread as in {@link #readBarrier}
     * @return fails as {@link #readBarrier} when that is not known by the deadline
     */
    CompletableFuture<Long> loggedRevision(Deadline deadline, Executor thread);

    /** An upper bound for how stale this node's store is; null when nothing was confirmed since the start. */
    @Nullable Duration staleness();

    /**
     * For how long this node could have had a read confirmed, and has not: the {@link #staleness} without the time in which
     * its store has advanced within a long entry.
     */
    default @Nullable Duration timeWithoutContact() {
        return staleness();
    }

    /** The cluster time in milliseconds, as far as this node knows. Records and leases expire by it. */
    long clusterMillis();

    /** Whether this node leads the cluster, as far as it knows. */
    boolean isLeader();
}
