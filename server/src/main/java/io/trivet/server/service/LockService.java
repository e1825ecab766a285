package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Command.KeepWaiting.LockTicket;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.Level;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.TokenVersion;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord.Holder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves lock requests, and tracks those that wait at this node. The queue of waiters is in the log; this class knows
 * which of them are still connected, and writes that to the log every second. Once a lock is handed over to a request,
 * this node requests it again, which makes the handover final. Thread-safe; no method blocks, and a waiting request has
 * no thread. Futures fail with {@link FailureException}.
 */
public final class LockService implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMillis(200);

    /** After this long without a committed keep-alive, requests may have lost their tickets. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(8);

    /** Keeps each keep-alive entry in the log short. */
    private static final int MAX_TICKETS_BYTES = 256 << 10;

    private final Scheduler scheduler;
    private final ReadService reads;
    private final WriteService writes;
    private final ReplicatedLog log;
    private final Store store;
    private final KeyWaiters handovers;
    private final TimerThread timer;
    private final WaitingRequests<Outcome, WaitingLock> waiting;
    private volatile long keptAliveAt;

    /**
     * A request for a lock.
     *
     * @param ticket as in {@link io.trivet.statemachine.command.LockRequest}
     * @param isRepeatable whether the client may come back for the lock, if it misses the response
     */
    public record Request(byte[] key, byte[] ticket, boolean isRepeatable, LockProposer proposer) {}

    /** Proposes a lock command. */
    @FunctionalInterface
    public interface LockProposer {
        /** @param waits as in {@link Command.Lock} */
        CompletableFuture<Outcome> propose(boolean waits);
    }

    /**
     * @param executor wakes the requests that were handed a lock
     * @param maxWaits how many requests may wait; more are refused as overloaded
     */
    public LockService(
            Scheduler scheduler,
            StoreAccess access,
            ReadService reads,
            WriteService writes,
            ReplicatedLog log,
            Store store,
            Executor executor,
            int maxWaits,
            Metrics metrics) {
        this.scheduler = scheduler;
        this.reads = reads;
        this.writes = writes;
        this.timer = scheduler.timer("trivet-locks");
        this.keptAliveAt = scheduler.nanoTime();
        this.log = log;
        this.store = store;
        this.handovers = new KeyWaiters(executor, LockService::ticket);
        this.waiting = new WaitingRequests<>(access, timer, maxWaits, "too many requests wait for a lock on this node");
        metrics.gauge(
                "trivet.locks.waiting", "Requests that wait for a lock at this node", waiting, WaitingRequests::count);
        store.listen(handovers);
        timer.every(INTERVAL, this::keepWaiting);
    }

    /** The ticket of the lock's holder after this change; null if the key is not a held lock. */
    private static @Nullable KeyBytes ticket(KeyChange change) {
        Holder holder = change.holder();
        return holder == null ? null : new KeyBytes(holder.ticket());
    }

    /**
     * Acquires a lock.
     *
     * @param maxWait how long to wait for it
     * @param options for reading the lock; their timeout also bounds the release of a lock whose client has left
     * @return the outcome; {@link Outcome.LockHeld} when another client still has the lock
     */
    public CompletableFuture<Outcome> lock(
            Request request, Duration maxWait, ReadOptions options, WaitingClient client, Executor thread) {
        Duration timeout = options.timeout();
        if (maxWait.isZero()) {
            return request.proposer()
                    .propose(false)
                    .thenApply(outcome -> releaseUnwanted(request, outcome, timeout, client, thread));
        }
        return (client.tryStay()
                        ? waiting.begin(new WaitingLock(request, Deadline.after(maxWait, scheduler), client, thread))
                        : lockIfFree(request, options, thread))
                .thenApply(outcome -> releaseUnwanted(request, outcome, timeout, client, thread));
    }

    /** Takes the lock only if it is free. Such a request does not wait, so it needs no memory for waiting. */
    private CompletableFuture<Outcome> lockIfFree(Request request, ReadOptions options, Executor thread) {
        return reads.read(request.key(), options, thread)
                .thenComposeAsync(
                        lock -> lock.record() == null ? request.proposer().propose(false) : waiting.noMemory(), thread)
                .thenCompose(outcome -> outcome instanceof Outcome.LockHeld
                        ? waiting.noMemory()
                        : CompletableFuture.completedFuture(outcome));
    }

    private void keepWaiting() {
        keptAliveAt = waiting.all().isEmpty() ? scheduler.nanoTime() : keptAliveAt;
        List<LockTicket> tickets = new ArrayList<>();
        int bytes = 0;
        for (WaitingLock wait : waiting.all()) {
            tickets.add(new LockTicket(wait.request.key(), wait.request.ticket()));
            bytes += wait.request.key().length + wait.request.ticket().length;
            if (bytes > MAX_TICKETS_BYTES) {
                keepWaiting(tickets);
                tickets = new ArrayList<>();
                bytes = 0;
            }
        }
        if (!tickets.isEmpty()) {
            keepWaiting(tickets);
        }
    }

    /**
     * Proposes a keep-alive for the tickets. Without a leader it fails, and no request loses its place for that. In
     * case only this node was out of touch, all requests retry after a long gap.
     */
    private void keepWaiting(List<LockTicket> tickets) {
        log.propose(new Write(new Command.KeepWaiting(tickets)), Deadline.after(INTERVAL, scheduler), Runnable::run)
                .thenRun(() -> {
                    long now = scheduler.nanoTime();
                    boolean wasSilent = now - keptAliveAt > MAX_SILENCE.toNanos();
                    keptAliveAt = now;
                    if (wasSilent) {
                        handovers.replaced();
                    }
                });
    }

    /** A lock request that may wait. */
    private final class WaitingLock extends WaitingRequest<Outcome> {
        private final Request request;
        private boolean wasQueued;

        WaitingLock(Request request, Deadline deadline, WaitingClient client, Executor thread) {
            super(handovers, new KeyBytes(request.ticket()), deadline, client, thread);
            this.request = request;
        }

        @Override
        void attempt() {
            if (client.hasLeft()) { // the queue skips it as soon as its keep-alives stop
                complete(null, WaitingClient.departed());
                return;
            }
            boolean isLast = waitDeadline.hasPassed();
            request.proposer().propose(!isLast).whenComplete((outcome, failure) -> decide(isLast, outcome, failure));
        }

        /**
         * Completes the request, or waits again. Once it is queued, retries are safe: its ticket gets one lock at most.
         */
        private void decide(boolean isLast, @Nullable Outcome outcome, @Nullable Throwable failure) {
            boolean isQueued = outcome instanceof Outcome.LockQueued;
            if (!isQueued && (outcome != null || isLast || !wasQueued || isRefusal(failure))) {
                complete(outcome, failure);
                return;
            }
            wasQueued = true;
            awaitChange(isQueued ? waitDeadline : Deadline.after(RETRY, scheduler));
        }

        /**
         * Whether access was denied, or a quota is exceeded. Both can happen to a queued request: its lease or its prefix may have gained
         * other records since.
         */
        private static boolean isRefusal(@Nullable Throwable failure) {
            Failure why = failure == null ? null : Failure.of(failure);
            return why instanceof Failure.Forbidden
                    || why instanceof Failure.Unauthenticated
                    || why instanceof Failure.OverQuota;
        }
    }

    /**
     * Releases a lock whose client has left before the response, unless the client may come back for it. A client that
     * has only half-closed the connection still reads the response, which says that the lock is lost.
     */
    private Outcome releaseUnwanted(
            Request request, Outcome outcome, Duration timeout, WaitingClient client, Executor thread) {
        if (outcome instanceof Outcome.Locked locked && client.hasLeft() && !request.isRepeatable()) {
            Command unlock = unlock(request.key(), locked.fencingToken());
            TokenVersion own =
                    store.accounts().isOn() ? TokenVersion.ROOT : null; // without tokens, no change has an author
            writes.write(new Write(unlock, own, null, null), timeout, thread);
            return new Outcome.NotPossible(locked.revision(), Outcome.Reason.LOCK_LOST, 0);
        }
        return outcome;
    }

    /**
     * Returns a transaction that deletes a lock's record, and succeeds, if the lock is still held with this fencing
     * token.
     */
    public static Command.Transaction unlock(byte[] key, long fencingToken) {
        return new Command.Transaction(
                List.of(new Comparison.NumberIs(
                        key, Comparison.Field.CREATE_REVISION, Comparison.Relation.EQUAL, fencingToken)),
                List.of(new Operation.Delete(key)),
                List.of());
    }

    /**
     * Returns a command that releases a lock, and keeps others out for a time. Until the cluster has the level for that, it is an ordinary
     * renewal, which a new leader restarts.
     *
     * @param delay the time as the client wrote it
     */
    public Command unlockAfter(byte[] key, long fencingToken, long delayMillis, String delay) {
        return new Command.RenewLock(key, fencingToken, delayMillis, delay, store.level() >= Level.DELAYED_RELEASE);
    }

    /** Fails all waiting requests, so that their clients try another node, and refuses new ones. */
    @Override
    public void close() {
        timer.close();
        waiting.close();
    }
}
