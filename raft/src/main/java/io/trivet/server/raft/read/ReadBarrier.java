package io.trivet.server.raft.read;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.raft.pace.Alarm;
import io.trivet.server.raft.pace.Pace;
import io.trivet.server.raft.pace.RoundTrip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes reads wait until this node's store holds everything that was committed when they arrived.
 *
 * <p>A read-index round (Ongaro's dissertation, section 6.4) serves every read that was waiting when it began. A read that
 * arrives later needs another round: a running one may have taken its commit index before a write that this read must
 * see. {@link Pace} decides whether that round begins while others run. After a failure, one runs at a time.
 *
 * <p>A round begins as a task on the thread of the first read that needs it, so all reads that this thread receives in
 * the same pass share the round.
 *
 * <p>Thread-safe. Waiters are completed on the thread that completes the round; what they do next must not block.
 */
public final class ReadBarrier {
    private static final Logger LOG = LoggerFactory.getLogger(ReadBarrier.class);

    /** The result of a round. */
    public enum Result {
        /** The store holds everything that was committed when the round began. */
        CONFIRMED,
        /** There is a leader, but it could not confirm its leadership this time. */
        RETRY,
        /** No leader is known. */
        NO_LEADER,
        /** The node is shutting down. */
        STOPPING
    }

    /** One read-index round. It reports its result on any thread; only the first report counts. */
    public interface Round {
        void start(Consumer<Result> done);
    }

    private record PendingRead(Executor thread, CompletableFuture<Void> future) {}

    private final Scheduler scheduler;
    private final LongEntries longEntries;
    private final Round round;
    private final TimerThread timer;
    private final RoundTrip roundTrip;
    private final Supplier<FailureException> late;

    private List<PendingRead> waiting = new ArrayList<>();
    private final Pace pace;

    /** Whether a round is about to take the reads that wait. */
    private boolean isStarting;

    private volatile long confirmedAt;

    /** {@link #confirmedAt} by {@link LongEntries#nanoTimeWithout}. */
    private volatile long contactAt;

    private volatile boolean everConfirmed;

    /** Whether the last completed round failed. */
    private volatile boolean isFailing;

    /** Creates a barrier whose rounds do not wait for the store. */
    public ReadBarrier(
            Scheduler scheduler, TimerThread timer, RoundTrip roundTrip, Round round, Supplier<FailureException> late) {
        this(scheduler, timer, roundTrip, new LongEntries(scheduler), round, late);
    }

    /**
     * @param roundTrip receives the duration of each confirmed round
     * @param round runs a round
     * @param late supplies the failure of a read that times out
     */
    ReadBarrier(
            Scheduler scheduler,
            TimerThread timer,
            RoundTrip roundTrip,
            LongEntries longEntries,
            Round round,
            Supplier<FailureException> late) {
        this.longEntries = longEntries;
        this.late = late;
        this.scheduler = scheduler;
        this.timer = timer;
        this.roundTrip = roundTrip;
        this.round = round;
        this.confirmedAt = scheduler.nanoTime();
        this.pace = new Pace(scheduler, Pace.Path.QUORUM, roundTrip, new Alarm(scheduler, timer, this::startNextRound));
    }

    /**
     * A future that completes once a read of the store is linearizable, or fails with {@link Failure.Unavailable}, or
     * at the deadline. An extendable deadline is extended until a round fails: a round that takes long is still making
     * progress. After that it is extended only while a long entry advances.
     *
     * @param thread starts the round if this read is the first to need one; reads that arrive until then share it
     */
    public CompletableFuture<Void> await(Deadline deadline, Executor thread) {
        CompletableFuture<Void> future = deadline.limit(new CompletableFuture<>(), late, Runnable::run, this::movedAt);
        synchronized (this) {
            waiting.add(new PendingRead(thread, future));
            pace.arrived(1);
            if (!claimRound()) {
                return future;
            }
        }
        Threads.execute(thread, this::startRound);
        return future;
    }

    /** Returns whether a round is due. If so, the caller must start it. */
    private boolean claimRound() {
        boolean isDue = !isStarting && !waiting.isEmpty() && (isFailing ? pace.isIdle() : pace.maySend(true));
        isStarting |= isDue;
        return isDue;
    }

    private long movedAt() {
        return isFailing ? longEntries.advancedAtOr(confirmedAt) : scheduler.nanoTime();
    }

    /** Waits for a round although no client reads. Fails like {@link #await}. */
    CompletableFuture<Void> probe(Duration timeout) {
        dropExpired();
        return await(Deadline.after(timeout, scheduler), Runnable::run);
    }

    /**
     * Drops the reads that have timed out. On a lagging node a round may take long, and its clients retry meanwhile.
     */
    private synchronized void dropExpired() {
        waiting.removeIf(read -> read.future().isDone());
    }

    /** An upper bound for how stale the store is: the age of the last confirmed round; null before the first one. */
    public @Nullable Duration staleness() {
        return everConfirmed ? Duration.ofNanos(scheduler.nanoTime() - confirmedAt) : null;
    }

    /** The {@link #staleness} without the time in which a long entry has advanced. */
    @Nullable Duration timeWithoutContact() {
        return everConfirmed ? Duration.ofNanos(longEntries.nanoTimeWithout() - contactAt) : null;
    }

    private void startRound() {
        List<PendingRead> served;
        synchronized (this) {
            isStarting = false;
            if (waiting.isEmpty()) {
                return;
            }
            pace.sent();
            served = waiting;
            waiting = new ArrayList<>();
        }
        long startedAt = scheduler.nanoTime();
        long startedAtWithout = longEntries.nanoTimeWithout();
        AtomicBoolean completed = new AtomicBoolean();
        Consumer<Result> done = result -> {
            if (completed.compareAndSet(false, true)) {
                finish(result, startedAt, startedAtWithout, served);
            }
        };
        try {
            round.start(done);
        } catch (RuntimeException | Error e) { // without this, no read would ever be confirmed again
            LOG.error("a read-index round failed", e);
            done.accept(Result.RETRY);
        }
    }

    /**
     * Starts a round if one is due, as a task of the first waiting reader's thread. After a round it does not wait for
     * more readers first: that costs more than the rounds it saves.
     */
    private void startNextRound() {
        Executor thread;
        synchronized (this) {
            if (!claimRound()) {
                return;
            }
            thread = waiting.get(0).thread();
        }
        Threads.execute(thread, this::startRound);
    }

    private void finish(Result result, long startedAt, long startedAtWithout, List<PendingRead> served) {
        isFailing = result != Result.CONFIRMED;
        switch (result) {
            case CONFIRMED -> {
                long nanos = scheduler.nanoTime() - startedAt;
                roundTrip.record(nanos);
                confirmed(startedAt, startedAtWithout);
                served.forEach(read -> read.future().complete(null));
                synchronized (this) { // only now, so that reads that arrive while these are served share the next round
                    pace.completed(nanos);
                }
                startNextRound();
            }
            case RETRY -> {
                requeue(served);
                timer.soon(this::endFailedRound); // no round begins until then, so that failures make no tight loop
            }
            case NO_LEADER -> { // reads do not wait now, so a long entry is no excuse
                contactAt = longEntries.nanoTimeWithout() - (scheduler.nanoTime() - confirmedAt);
                endFailedRound();
                fail(served, FailureException.noLeader("the cluster has no leader now"));
            }
            case STOPPING -> {
                endFailedRound();
                fail(served, FailureException.stopping());
            }
        }
    }

    /** Records when a confirmed round began, unless a later one has overtaken it. */
    private synchronized void confirmed(long startedAt, long startedAtWithout) {
        if (startedAt - confirmedAt >= 0) {
            confirmedAt = startedAt;
            contactAt = startedAtWithout;
            everConfirmed = true;
        }
    }

    private void endFailedRound() {
        synchronized (this) {
            pace.failed();
        }
        startNextRound();
    }

    /**
     * Queues the reads of a failed round again. Those that have timed out are dropped; their clients already have a
     * response.
     */
    private synchronized void requeue(List<PendingRead> served) {
        waiting.addAll(served);
        dropExpired();
    }

    private static void fail(List<PendingRead> reads, FailureException failure) {
        reads.forEach(read -> read.future().completeExceptionally(failure));
    }
}
