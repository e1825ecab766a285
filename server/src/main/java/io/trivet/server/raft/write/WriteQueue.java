package io.trivet.server.raft.write;

import com.alipay.sofa.jraft.entity.PeerId;
import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.membership.CachedRaftState;
import io.trivet.server.raft.membership.ClusterLevel;
import io.trivet.server.raft.membership.Leadership;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes that this node has to get into the leader's log. {@link #send} takes them in batches to whichever node leads,
 * when the {@link Window} lets it.
 *
 * <p>No write is ever appended twice. Only a batch that the leader has refused, because it is changing, goes back to the
 * head of the queue. Any other failure goes to the clients.
 *
 * <p>Thread-safe; nothing blocks. A batch is sent on the thread that one of its writes came from, on the one that completed
 * the previous batch or told of a new leader, or on the timer's. No future completes while the lock is held.
 */
public final class WriteQueue {
    /** How soon a leader that has refused is asked again: it may have been unreachable for a moment, or not ready yet. */
    static final Duration RETRY = Duration.ofMillis(50);

    /** A write waits for the next leader for so many election timeouts: one until the loss is noticed, one to elect. */
    private static final int ELECTIONS = 2;

    private final Scheduler scheduler;
    private final TimerThread timer;
    private final WriteSender sender;
    private final Leadership leadership;
    private final ClusterLevel level;
    private final QueueMetrics metrics;
    private final int maxWrites;
    private final Duration patience;

    private final Batch waiting = new Batch();
    private Window window = new Window(null, false);

    /** The writes that wait or are in flight. One in flight counts until it has really ended, also after its deadline. */
    private int held;

    private boolean isSendScheduled;
    private boolean isRetryScheduled;
    private volatile boolean isStopping;

    /** @param maxWrites how many writes may wait or be in flight; more are refused */
    public WriteQueue(
            Scheduler scheduler,
            TimerThread timer,
            WriteSender sender,
            Leadership leadership,
            ClusterLevel level,
            QueueMetrics metrics,
            int maxWrites,
            Duration electionTimeout) {
        this.scheduler = scheduler;
        this.timer = timer;
        this.sender = sender;
        this.leadership = leadership;
        this.level = level;
        this.metrics = metrics;
        this.maxWrites = maxWrites;
        this.patience = electionTimeout.multipliedBy(ELECTIONS);
    }

    /** Adds a client's write; see {@code ReplicatedLog.propose}. */
    public CompletableFuture<Outcome> propose(Write write, Deadline deadline, Executor thread) {
        return add(new PendingWrite(List.of(write), deadline, false, scheduler.nanoTime()), thread)
                .thenApply(outcomes -> outcomes.get(0));
    }

    /**
     * Adds the writes of another member's message: they are applied together, or none is. They are refused unless this node
     * leads; otherwise two nodes that disagree on the leader could send them back and forth.
     */
    public CompletableFuture<List<Outcome>> proposeForwarded(List<Write> writes, Deadline deadline) {
        metrics.received(writes.size());
        return add(new PendingWrite(writes, deadline, true, scheduler.nanoTime()), Runnable::run);
    }

    /** @param thread sends the write if it need not wait, together with what is added until then */
    private CompletableFuture<List<Outcome>> add(PendingWrite write, Executor thread) {
        boolean sends;
        synchronized (this) {
            followLeader();
            FailureException refusal = refusalOf(write);
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            held += write.writes.size();
            waiting.addLast(write);
            waitForLeader(write, window.refusal);
            retryLater();
            sends = maySend() && (!isSendScheduled || waiting.isFull());
            isSendScheduled |= sends;
        }
        Scheduler.Timeout timeout = write.deadline.then(() -> expire(write));
        write.outcomes.whenComplete((outcomes, failure) -> timeout.cancel());
        if (sends) {
            Threads.execute(thread, this::send);
        }
        return write.outcomes;
    }

    /** Why a write is not even added; null when it is. A message above the limit is added while the queue is empty. */
    private @Nullable FailureException refusalOf(PendingWrite write) {
        if (write.isForwarded && !window.isHere) {
            return notLeading();
        } else if (isStopping) {
            return FailureException.stopping();
        } else if (held == 0 || held + write.writes.size() <= maxWrites) {
            return null;
        }
        return window.refusal != null
                ? window.refusal
                : FailureException.unavailable(Cause.OVERLOADED, "too many writes are under way on this node");
    }

    /** Has to be called when there is a new leader, which the sender may know only a moment later. */
    public void leaderChanged() {
        send();
        timer.after(CachedRaftState.MAX_AGE.toNanos(), this::send);
    }

    /** Sends what may go now. */
    private void send() {
        while (true) {
            Window to;
            Batch batch;
            synchronized (this) {
                isSendScheduled = false;
                followLeader();
                to = window;
                batch = takeBatch();
            }
            if (batch.isEmpty()) {
                return;
            }
            send(batch, to);
        }
    }

    /** Asks which node leads, and opens a new window if that has changed. */
    private void followLeader() {
        PeerId leader = sender.leader();
        if (Objects.equals(leader, window.leader)) {
            return;
        }
        window = new Window(leader, sender.self().equals(leader));
        giveUp(write -> write.isForwarded, notLeading());
        waiting.forEach(write -> waitForLeader(write, window.refusal));
    }

    /** A node that was just elected knows the cluster's time and level only when it has applied all earlier entries. */
    private boolean maySend() {
        return window.isOpenFor(waiting) && (!window.isHere || leadership.isEstablished());
    }

    /** Takes the writes that may go now; none if they have to wait. */
    private Batch takeBatch() {
        Batch batch = new Batch();
        if (!maySend()) {
            return batch;
        }
        while (!waiting.isEmpty() && batch.hasRoomFor(waiting.first())) {
            PendingWrite next = waiting.first();
            waiting.remove(next);
            if (window.equals(next.levelConfirmedFor) || !level.holdsBack(next.level)) {
                next.isSent = true;
                batch.addLast(next);
            } else {
                Window to = window;
                next.refusal = FailureException.noLeader("the cluster's level was not raised in time");
                timer.execute(() -> confirmLevel(next, to));
            }
        }
        if (!batch.isEmpty()) {
            window.sent();
        }
        return batch;
    }

    private void send(Batch batch, Window to) {
        long sentAt = scheduler.nanoTime();
        CompletableFuture<List<Outcome>> sent;
        try {
            metrics.waited(batch, to.isHere, sentAt);
            sent = to.isHere
                    ? sender.append(batch.writes())
                    : sender.forward(Objects.requireNonNull(to.leader), batch.writes(), batch.deadline());
        } catch (RuntimeException | Error e) {
            sent = CompletableFuture.failedFuture(e);
        }
        sent.whenComplete((outcomes, failure) -> {
            if (failure == null) {
                answered(batch, to, scheduler.nanoTime() - sentAt);
                batch.complete(outcomes); // last, as the clients' callbacks may take long
            } else {
                failed(batch, to, Threads.unwrap(failure));
            }
        });
    }

    /** Sends the next batch, or lingers. */
    private void answered(Batch batch, Window to, long nanos) {
        boolean lingers;
        synchronized (this) {
            held -= batch.size();
            lingers = to.answered(batch, waiting);
        }
        if (!lingers) {
            send();
            return;
        }
        timer.after(Window.lingerNanos(nanos), () -> {
            synchronized (this) {
                to.endLinger(batch);
            }
            send();
        });
    }

    private void failed(Batch batch, Window to, Throwable failure) {
        List<PendingWrite> ended = new ArrayList<>();
        synchronized (this) {
            to.failed();
            batch.lastToFirst().forEachRemaining(write -> {
                if (!putBack(write, to, failure)) {
                    ended.add(0, write);
                }
            });
        }
        send();
        ended.forEach(write -> write.outcomes.completeExceptionally(failure));
    }

    /**
     * Has a write wait at the head of the queue, if the failure says that it was not appended and another leader may take it.
     *
     * @return false if the write has ended with the failure; the caller tells its client
     */
    private boolean putBack(PendingWrite write, Window from, Throwable failure) {
        if (failure instanceof FailureException refusal && isForLeaderChange(refusal) && !write.isForwarded) {
            write.isSent = false;
            waitForLeader(write, refusal);
            if (write.maySend && !isStopping && !write.hasLostPatience()) {
                from.refusal = refusal;
                waiting.addFirst(write);
                retryLater();
                return true;
            }
        }
        held -= write.writes.size();
        return false;
    }

    private static boolean isForLeaderChange(Throwable failure) {
        Cause cause = Failure.causeOf(failure);
        return cause == Cause.NO_LEADER || cause == Cause.STARTING || cause == Cause.STOPPING;
    }

    /** @param refusal why no leader takes the write; null if one does */
    private void waitForLeader(PendingWrite write, @Nullable FailureException refusal) {
        if (refusal != null) {
            write.refusal = refusal;
            write.patience = write.patience != null ? write.patience : Deadline.after(patience, scheduler);
        }
    }

    private void retryLater() {
        if (!isRetryScheduled && !waiting.isEmpty()) {
            isRetryScheduled = true;
            timer.after(RETRY.toNanos(), this::retry);
        }
    }

    /**
     * Runs at intervals while writes wait. It also finds a new leader of which the apply thread cannot tell, because it loads
     * a snapshot.
     */
    private void retry() {
        synchronized (this) {
            isRetryScheduled = false;
            followLeader();
            if (window.leader != null) {
                window.refusal = null;
            } else {
                giveUp(PendingWrite::hasLostPatience, Objects.requireNonNull(window.refusal));
            }
            retryLater();
        }
        send();
    }

    /**
     * Asks the members whether they understand a write, while the others pass it. A leader raises the cluster's level then. A
     * follower has to ask too, as a leader that is too old could not even read the message.
     */
    private void confirmLevel(PendingWrite write, Window to) {
        level.require(write.level, write.deadline).whenComplete((confirmed, thrown) -> {
            Throwable failure =
                    thrown == null ? FailureException.noLeader("the leader is changing") : Threads.unwrap(thrown);
            boolean isConfirmed = thrown == null && (!to.isHere || write.level <= level.current());
            boolean waits;
            synchronized (this) {
                waits = isConfirmed && to.equals(window) && write.maySend && !isStopping;
                if (waits) {
                    write.levelConfirmedFor = to;
                    write.refusal = null;
                    waiting.addFirst(write);
                    retryLater();
                } else {
                    waits = putBack(write, to, failure);
                }
            }
            send();
            if (!waits) {
                write.outcomes.completeExceptionally(failure);
            }
        });
    }

    /** At its deadline a write is never sent any more. */
    private void expire(PendingWrite write) {
        FailureException failure;
        synchronized (this) {
            write.maySend = false;
            if (!write.isSent && waiting.remove(write)) {
                held -= write.writes.size();
            }
            failure = write.isSent || write.refusal == null ? PendingWrite.timedOut() : write.refusal;
        }
        write.outcomes.completeExceptionally(failure);
    }

    /** Fails writes that wait, on the timer's thread. */
    private void giveUp(Predicate<PendingWrite> which, FailureException failure) {
        List<PendingWrite> ended = waiting.removeIf(which);
        if (!ended.isEmpty()) {
            ended.forEach(write -> held -= write.writes.size());
            timer.execute(() -> ended.forEach(write -> write.outcomes.completeExceptionally(failure)));
        }
    }

    private static FailureException notLeading() {
        return FailureException.noLeader("this node does not lead");
    }

    /** Refuses the writes that wait, and all new ones. Those in flight continue. */
    public void stop() {
        List<PendingWrite> ended;
        synchronized (this) {
            isStopping = true;
            ended = waiting.removeIf(write -> true);
        }
        ended.forEach(write -> write.outcomes.completeExceptionally(FailureException.stopping()));
    }

    /** Whether this node leads, as far as it knows. */
    public boolean isLeader() {
        return sender.self().equals(sender.leader());
    }

    public boolean isStopping() {
        return isStopping;
    }
}
