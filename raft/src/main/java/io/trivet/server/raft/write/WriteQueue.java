package io.trivet.server.raft.write;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.NodeConfig.Address;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.leader.CachedRaftState;
import io.trivet.server.raft.leader.Proposer;
import io.trivet.server.raft.pace.Alarm;
import io.trivet.server.raft.pace.RoundTrip;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes that this node has to get into the leader's log. {@link #sendReady} sends them from the {@link Backlog} to
 * whichever node leads, in batches, when the {@link SendWindow} allows it.
 *
 * <p>No write is ever appended twice. A batch goes back to the head of the queue only if it never reached the leader,
 * or the leader has refused it because the leadership is changing. Any other failure goes to the clients. A write
 * for which the leader has no room yet joins the {@link RoomWaits}. A leader's own commands bypass the queue: see
 * {@link Proposer}.
 *
 * <p>Thread-safe; nothing blocks. A batch is sent on the thread that one of its writes came from, on the one that
 * completed the previous batch or reported a new leader, or on the timer's. No future completes while the lock is held.
 */
public final class WriteQueue {
    /** The retry delay after a leader has refused a batch: it may have been unreachable for a moment, or not ready yet. */
    static final Duration RETRY = Duration.ofMillis(50);

    /**
     * How many election timeouts a write waits after it first finds no leader: one to detect the failure, and one to
     * elect.
     */
    private static final int ELECTIONS = 2;

    /**
     * How often a renewal that is past its deadline checks whether it still has a leader. Also how long it waits for a
     * former leader, whose response may be in transit after a transfer.
     */
    static final Duration RENEWAL_CHECK = Duration.ofMillis(100);

    private final Scheduler scheduler;
    private final TimerThread timer;
    private final Alarm alarm;
    private final RoundTrip roundTrip;
    private final WriteSender sender;
    private final BooleanSupplier mayAppend;
    private final QueueMetrics metrics;
    private final Backlog backlog;
    private final RoomWaits roomWaits;
    private final long maxBytes;
    private final Duration leaderTimeout;

    private SendWindow window;

    /** When a batch last got its outcomes, by {@link Scheduler#nanoTime}. */
    private long completedAt;

    private boolean isSendScheduled;
    private boolean isRetryScheduled;
    private volatile boolean isStopping;

    /**
     * @param mayAppend whether this node, as a new leader, is ready for writes
     * @param maxWrites how many writes may wait or be in flight; more are refused
     * @param maxBytes the queued bytes at which large writes are refused. Writes stay queued after their clients have
     *     left
     */
    public WriteQueue(
            Scheduler scheduler,
            TimerThread timer,
            RoundTrip roundTrip,
            WriteSender sender,
            BooleanSupplier mayAppend,
            QueueMetrics metrics,
            int maxWrites,
            long maxBytes,
            Duration electionTimeout) {
        this.scheduler = scheduler;
        this.timer = timer;
        this.alarm = new Alarm(scheduler, timer, this::sendReady);
        this.roundTrip = roundTrip;
        this.window = new SendWindow(null, false, scheduler, roundTrip, alarm);
        this.sender = sender;
        this.mayAppend = mayAppend;
        this.metrics = metrics;
        this.backlog = new Backlog(maxWrites, maxBytes);
        this.roomWaits = new RoomWaits(scheduler, timer, this::add);
        this.maxBytes = maxBytes;
        this.completedAt = scheduler.nanoTime();
        this.leaderTimeout = electionTimeout.multipliedBy(ELECTIONS);
    }

    /** Adds a client's write; see {@code ReplicatedLog.propose}. */
    public CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        return roomWaits.propose(write, outcomeBytes, deadline, thread);
    }

    /** Adds a client's renewal; see {@code ReplicatedLog.renew}. */
    public CompletableFuture<Outcome> renew(
            Write write, Deadline deadline, BooleanSupplier mayBeAlive, Executor thread) {
        PendingWrite renewal = new PendingWrite(List.of(write), 0, deadline, false, scheduler.nanoTime());
        renewal.mayBeAlive = mayBeAlive;
        return add(renewal, thread).thenApply(outcomes -> outcomes.get(0));
    }

    /**
     * Adds the writes of another member's message: they are applied together, or none is. They are refused unless this node
     * leads; otherwise two nodes that disagree on the leader could send them back and forth.
     */
    public CompletableFuture<List<Outcome>> proposeForwarded(List<Write> writes, Deadline deadline) {
        metrics.received(writes.size());
        return add(new PendingWrite(writes, 0, deadline, true, scheduler.nanoTime()), Runnable::run);
    }

    private CompletableFuture<List<Outcome>> add(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        return add(new PendingWrite(List.of(write), outcomeBytes, deadline, false, scheduler.nanoTime()), thread);
    }

    /**
     * @param thread sends the write if it need not wait, together with the writes that are added until the task runs
     */
    private CompletableFuture<List<Outcome>> add(PendingWrite write, Executor thread) {
        Deadline deadline = write.deadline;
        boolean sends;
        synchronized (this) {
            followLeader();
            FailureException refusal = whyNotAdded(write);
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            backlog.add(write);
            window.arrived(write);
            waitForLeader(write, window.closedBy);
            retryLater();
            sends = maySend() && (!isSendScheduled || backlog.waiting().isFull());
            isSendScheduled |= sends;
        }
        expireAt(deadline, write);
        write.outcomes.whenComplete((outcomes, failure) -> write.timeout.cancel());
        if (sends) {
            Threads.execute(thread, this::sendReady);
        }
        return write.outcomes;
    }

    /** Why a write is refused without being queued; null if it is accepted. */
    private @Nullable FailureException whyNotAdded(PendingWrite write) {
        if (write.isForwarded && !window.isLocal) {
            return notLeading();
        } else if (isStopping) {
            return FailureException.stopping();
        } else if (backlog.hasRoomFor(write)) {
            return null;
        }
        return window.closedBy != null ? window.closedBy : overloaded();
    }

    private static FailureException overloaded() {
        return FailureException.unavailable(Cause.OVERLOADED, "too many writes are under way on this node");
    }

    /**
     * Must be called when the leader changes, or this node becomes ready to append. Sends again a moment later, as the
     * sender may not know the new leader yet.
     */
    public void leaderChanged() {
        sendReady();
        timer.after(CachedRaftState.MAX_AGE.toNanos(), this::sendReady);
    }

    /** Sends the waiting writes for as long as the window allows. */
    private void sendReady() {
        for (Flight flight = takeFlight(); flight != null; flight = takeFlight()) {
            for (Batch batch : flight.batches) {
                send(flight, batch);
            }
        }
    }

    private void send(Flight flight, Batch batch) {
        CompletableFuture<List<Outcome>> sent = deliver(batch, flight.window, flight.sentAt);
        // If the batch is already complete, the caller's loop sends the next: a recursion could be as deep as the queue
        // is long.
        Runnable next = sent.isDone() ? () -> {} : this::sendReady;
        sent.whenComplete((outcomes, failure) -> {
            if (failure == null) {
                completed(flight, batch);
                next.run();
                batch.complete(outcomes); // last, as the clients' callbacks may take long
            } else {
                failed(flight, batch, Threads.unwrap(failure), next);
            }
        });
    }

    /** Opens a new window if the leader has changed. */
    private void followLeader() {
        Address leader = sender.leader();
        if (Objects.equals(leader, window.leader)) {
            return;
        }
        SendWindow former = window;
        timer.after(RENEWAL_CHECK.toNanos(), () -> expireRenewals(former));
        window = new SendWindow(leader, sender.self().equals(leader), scheduler, roundTrip, alarm);
        giveUp(write -> write.isForwarded || write.isLate, notLeading());
        backlog.forEach(this::missLeader);
    }

    /**
     * Fails the renewals that a former leader has not responded to, so that their clients renew again. The next leader
     * gives each lease one TTL, which may be over before the connection to a leader that hangs times out.
     */
    private void expireRenewals(SendWindow former) {
        List<PendingWrite> renewals;
        synchronized (this) {
            renewals = former.renewalsInFlight();
        }
        renewals.forEach(this::expire);
    }

    private void missLeader(PendingWrite write) {
        if (write.leaderDeadline == null) { // otherwise its refusal says more, such as that a connection failed
            waitForLeader(write, window.closedBy);
        }
    }

    private boolean maySend() {
        return window.isOpenFor(backlog.waiting()) && !isJustElected();
    }

    private boolean isJustElected() {
        return window.isLocal && !mayAppend.getAsBoolean();
    }

    /** Removes the next writes from the queue; null if they have to wait. */
    private synchronized @Nullable Flight takeFlight() {
        isSendScheduled = false;
        followLeader();
        if (!maySend()) {
            return null;
        }
        Flight flight = window.take(backlog);
        for (Batch batch : flight.batches) {
            batch.forEach(write -> {
                write.postpone(movedAt());
                write.sentTo = window;
            });
        }
        return flight;
    }

    private CompletableFuture<List<Outcome>> deliver(Batch batch, SendWindow to, long now) {
        try {
            metrics.waited(batch, to.isLocal, now);
            return to.isLocal
                    ? sender.append(batch.writes())
                    : sender.forward(Objects.requireNonNull(to.leader), batch.writes(), batch.deadline());
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void completed(Flight flight, Batch batch) {
        completedAt = scheduler.nanoTime();
        batch.forEach(backlog::release);
        flight.window.ended(flight, batch, false, backlog.waiting());
    }

    /** Requeues the writes if the failure shows that another leader may take them, and otherwise fails them. */
    private void failed(Flight flight, Batch batch, Throwable failure, Runnable next) {
        Deque<PendingWrite> removedWrites = new ArrayDeque<>();
        synchronized (this) {
            flight.window.ended(flight, batch, true, backlog.waiting());
            batch.lastToFirst().forEachRemaining(write -> {
                if (!putBackOrRelease(write, flight.window, failure)) {
                    removedWrites.addFirst(write);
                }
            });
        }
        next.run();
        removedWrites.forEach(write -> write.outcomes.completeExceptionally(failure));
    }

    /**
     * Requeues a failed write if possible. A leader that has refused it is sent nothing until the next {@link #retry}.
     *
     * @return whether the write was requeued; if not, the caller must fail it
     */
    private boolean putBackOrRelease(PendingWrite write, SendWindow from, Throwable failure) {
        if (failure instanceof FailureException refusal && isForLeaderChange(refusal) && !write.isForwarded) {
            write.sentTo = null;
            waitForLeader(write, refusal);
            if (!write.hasLeaderWaitExpired() && !write.isLate && !isStopping) {
                backlog.putBack(write);
                retryLater();
                from.closedBy = refusal;
                return true;
            }
        }
        backlog.release(write);
        return false;
    }

    private static boolean isForLeaderChange(FailureException failure) {
        Cause cause = Failure.causeOf(failure);
        return cause == Cause.NO_LEADER || cause == Cause.STARTING || cause == Cause.STOPPING;
    }

    /** @param refusal why no leader takes the write; null if one does */
    private void waitForLeader(PendingWrite write, @Nullable FailureException refusal) {
        if (refusal != null) {
            write.postpone(movedAt());
            write.refusal = refusal;
            write.leaderDeadline = write.leaderDeadline != null
                    ? write.leaderDeadline
                    : write.deadline.earlier(Deadline.after(leaderTimeout, scheduler));
        }
    }

    private void retryLater() {
        if (!isRetryScheduled && !backlog.waiting().isEmpty()) {
            isRetryScheduled = true;
            timer.after(RETRY.toNanos(), this::retry);
        }
    }

    /**
     * Runs periodically while writes are queued. It also finds a new leader that the apply thread cannot report,
     * because it is loading a snapshot.
     */
    private void retry() {
        synchronized (this) {
            isRetryScheduled = false;
            followLeader();
            if (window.leader != null) {
                window.closedBy = null;
            } else {
                giveUp(PendingWrite::hasLeaderWaitExpired, Objects.requireNonNull(window.closedBy));
            }
            retryLater();
        }
        sendReady();
    }

    private void expireAt(Deadline deadline, PendingWrite write) {
        write.timeout = deadline.then(() -> {
            if (write.outcomes.isDone()) {
                return;
            }
            Deadline postponed = postpone(write);
            if (postponed.hasPassed()) {
                expire(write);
            } else {
                expireAt(postponed, write);
            }
        });
    }

    /**
     * Extends a write's deadline where that is allowed. A write that was sent to another leader times out with its
     * message: only the connection knows whether the leader is silent, or this node busy. A renewal lasts for as long
     * as its leader leads, and its lease or lock may be alive.
     */
    private synchronized Deadline postpone(PendingWrite write) {
        SendWindow to = write.sentTo;
        BooleanSupplier mayBeAlive = write.mayBeAlive;
        if (to == null || to.isLocal) {
            write.postpone(movedAt());
        } else if (mayBeAlive == null) {
            write.deadline = write.deadline.latest();
        }
        if (mayBeAlive != null && hasLeader(write) && mayBeAlive.getAsBoolean()) {
            write.deadline = write.deadline.postponedFor(RENEWAL_CHECK);
        }
        return write.deadline;
    }

    /** When the queue last moved: a batch got its outcomes, or the leader advanced within a long entry. */
    private long movedAt() {
        long advancedAt = sender.advancedAt();
        return advancedAt - completedAt > 0 ? advancedAt : completedAt;
    }

    /** Whether the leader that has a write, or will get it in its turn, still leads. */
    private boolean hasLeader(PendingWrite write) {
        SendWindow to = Objects.requireNonNullElse(write.sentTo, window);
        return to.leader != null && to.leader.equals(sender.leader()) && (write.sentTo != null || to.closedBy == null);
    }

    /**
     * Fails a write at its deadline. A write that only waits for its turn stays queued, so that a slow disk does not
     * lose the renewal of a lease or the release of a lock. Its outcome is then unknown, like that of a write in
     * flight. A deferred write is refused, as its client's next write would overtake it.
     */
    private void expire(PendingWrite write) {
        FailureException refusal;
        synchronized (this) {
            write.isLate = true;
            refusal = write.sentTo != null
                    ? null
                    : isJustElected() ? FailureException.noLeader("this node does not lead yet") : write.refusal;
            if (backlog.removeDeferred(write)) {
                refusal = Objects.requireNonNullElseGet(refusal, WriteQueue::overloaded);
            } else if (refusal != null) {
                backlog.removeWaiting(write);
            }
        }
        write.outcomes.completeExceptionally(refusal != null ? refusal : PendingWrite.timedOut());
    }

    /**
     * Removes writes from the queue. They are failed on the timer's thread, as the caller holds the lock.
     *
     * @param failure used for the writes that have no refusal of their own
     */
    private void giveUp(Predicate<PendingWrite> which, FailureException failure) {
        List<PendingWrite> removedWrites = backlog.removeIf(which);
        if (!removedWrites.isEmpty()) {
            timer.execute(() -> removedWrites.forEach(
                    write -> write.outcomes.completeExceptionally(Objects.requireNonNullElse(write.refusal, failure))));
        }
    }

    private static FailureException notLeading() {
        return FailureException.noLeader("this node does not lead");
    }

    /** Refuses the writes that wait, and all new ones. Those in flight continue. */
    public void stop() {
        List<PendingWrite> removedWrites;
        synchronized (this) {
            isStopping = true;
            removedWrites = backlog.removeIf(write -> true);
        }
        removedWrites.forEach(write -> write.outcomes.completeExceptionally(FailureException.stopping()));
        roomWaits.stop();
    }

    /** Whether this node leads, as far as it knows. */
    public boolean isLeader() {
        return sender.self().equals(sender.leader());
    }

    public boolean isStopping() {
        return isStopping;
    }

    /** How many bytes of writes may wait. */
    public long maxBytes() {
        return maxBytes;
    }
}
