package io.trivet.server.raft.leader;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Transfers this node's leadership to another member (Ongaro's dissertation, 3.10) and waits until another node leads.
 * JRaft does not report the result of a transfer, so this polls every few milliseconds.
 */
public final class LeadershipTransfer {
    private static final long POLL_MILLIS = 10;

    /** How many polls may find no quorum. A member whose connection was lost for a moment can still take over. */
    private static final int MAX_POLLS_ALONE = 40;

    private final RaftNode node;
    private final CachedRaftState raftState;
    private final LeaderDrain drain;
    private final TimerThread thread;

    /** @param thread a thread that JRaft may block */
    public LeadershipTransfer(RaftNode node, CachedRaftState raftState, LeaderDrain drain, TimerThread thread) {
        this.node = node;
        this.raftState = raftState;
        this.drain = drain;
        this.thread = thread;
    }

    /**
     * Starts a transfer.
     *
     * @param to the member to take over, or null for the one with the longest log
     * @param drainTimeout how long the entries in flight may take before the transfer begins
     * @return completes when another member leads; fails with {@link Failure.Unavailable} when the transfer did not
     *     begin or was given up, and {@link Failure.Unknown} at the deadline
     */
    public CompletableFuture<Void> start(@Nullable Address to, Duration drainTimeout, Deadline deadline) {
        return start(to, drainTimeout, deadline, () -> await(node.transferLeadership(to), deadline));
    }

    /**
     * Like {@link #start}, for a transfer that can wait. It fails if an entry is still in flight, whose outcome would
     * be unknown. While JRaft is busy, it completes with false.
     */
    public CompletableFuture<Boolean> offer(Address to, Duration drainTimeout, Deadline deadline) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        return start(to, drainTimeout, deadline, () -> {
                    if (!drain.isDrained()) {
                        throw FailureException.unavailable(Cause.TRANSFER_FAILED, "writes in flight take too long");
                    }
                    hasBegun.set(node.transferLeadership(to) == null);
                    return hasBegun.get() ? await(null, deadline) : CompletableFuture.completedFuture(null);
                })
                .thenApply(done -> hasBegun.get());
    }

    /**
     * Like {@link #start}, for a leader that cannot work. JRaft begins no transfer while it adds a voter, which may
     * never finish under this leader. The other voter is then asked to start an election, and the future completes when
     * it has.
     *
     * @param term the term that this node leads
     */
    public CompletableFuture<Void> force(@Nullable Address to, long term, Duration drainTimeout, Deadline deadline) {
        return start(to, drainTimeout, deadline, () -> {
            RaftNode.TransferRefusal refusal = node.transferLeadership(to);
            boolean isChanging = refusal != null && refusal.isBusy() && node.isLeader();
            return isChanging && to != null ? elect(to, term) : await(refusal, deadline);
        });
    }

    private CompletableFuture<Void> start(
            @Nullable Address to, Duration drainTimeout, Deadline deadline, Supplier<CompletableFuture<Void>> step) {
        if (node.self().equals(to)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null)
                .thenComposeAsync(onThread -> drain.stepDown(drainTimeout, thread, step), thread);
        return deadline.bound(transfer, LeadershipTransfer::late); // the thread may be blocked for longer
    }

    private CompletableFuture<Void> elect(Address to, long term) {
        return node.requestElection(to, term).thenAccept(hasBegun -> {
            if (!hasBegun) {
                throw FailureException.unavailable(Cause.TRANSFER_FAILED, "the member has begun no election");
            }
        });
    }

    /** @param refusal null when the transfer has begun */
    private CompletableFuture<Void> await(RaftNode.@Nullable TransferRefusal refusal, Deadline deadline) {
        if (refusal != null) {
            throw FailureException.unavailable(
                    Cause.TRANSFER_FAILED, "the transfer did not begin: " + refusal.reason());
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        int[] alone = {0};
        ScheduledFuture<?> polling = thread.executor()
                .scheduleWithFixedDelay(() -> poll(done, alone), POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
        return deadline.bound(done, LeadershipTransfer::late).whenComplete((result, failure) -> polling.cancel(false));
    }

    private static FailureException late() {
        return FailureException.unknown("the deadline passed before another member led");
    }

    /** Whether there are connections to a quorum, without which no member can take over. */
    private boolean hasQuorum() {
        return node.voters().areQuorum(voter -> voter.equals(node.self()) || node.isConnected(voter));
    }

    /** @param alone for how many polls there has been no quorum */
    private void poll(CompletableFuture<Void> done, int[] alone) {
        Address leader = raftState.leader();
        if (node.isLeader()) {
            // JRaft gives up after an election timeout, and this node stays the leader.
            done.completeExceptionally(FailureException.unavailable(
                    Cause.TRANSFER_FAILED, "the member did not take over in time; this node leads on"));
        } else if (leader != null) {
            done.complete(null);
        } else if (hasQuorum()) {
            alone[0] = 0;
        } else if (++alone[0] > MAX_POLLS_ALONE) {
            done.completeExceptionally(
                    FailureException.unavailable(Cause.TRANSFER_FAILED, "no quorum of the members runs any more"));
        }
    }
}
