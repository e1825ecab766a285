package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * How the services reach this node's store: once it is as fresh as a request asks, and within the limit on reads in progress.
 * Thread-safe. The {@code thread} of a method is usually the connection's I/O thread, as in {@link ReplicatedLog#readBarrier}.
 * Futures fail with {@link FailureException}.
 */
public final class StoreAccess {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** How long a stale read or a new watch waits for entries that are already in this node's log. */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    final Scheduler scheduler;
    final ReplicatedLog log;
    final Store store;
    final Executor workers;
    final LargeReads large;
    final KeyValueMetrics metrics;

    /** Has a permit for each read that may still begin. A write that returns records takes one too. */
    final Semaphore permits;

    private final NodeMemory memory;
    private final FatalErrorHandler fatal;

    /** The newest revision of a write that this node has acknowledged. A follower's store reaches it a moment later. */
    private final AtomicLong acknowledged = new AtomicLong();

    private volatile ShortTimeouts shortTimeouts = ShortTimeouts.NONE;

    /**
     * Serves a store.
     *
     * @param maxReads how many reads may be in progress; more are refused as overloaded
     * @param fatal called when the store cannot be read
     */
    public StoreAccess(
            Scheduler scheduler,
            ReplicatedLog log,
            Store store,
            Executor workers,
            int maxReads,
            NodeMemory memory,
            FatalErrorHandler fatal,
            Metrics metrics) {
        this.scheduler = scheduler;
        this.log = log;
        this.store = store;
        this.workers = workers;
        this.permits = new Semaphore(maxReads);
        this.memory = memory;
        this.large = new LargeReads(scheduler, memory);
        this.fatal = fatal;
        this.metrics = new KeyValueMetrics(scheduler, metrics);
    }

    /** Notes a write that this node is about to acknowledge, so that its stale reads and new watches include it. */
    void acknowledge(long revision) {
        if (revision > acknowledged.get()) {
            acknowledged.accumulateAndGet(revision, Math::max);
        }
    }

    /**
     * This node's current revision. It includes all writes that this node has acknowledged, and those that other nodes
     * have acknowledged as far as they are in its log. Without a leader it is the store's revision. Completes at once,
     * or on a thread that must not block.
     */
    public CompletableFuture<Long> position(Executor thread) {
        long known = Math.max(store.revision(), acknowledged.get());
        return log.loggedRevision(Deadline.after(CATCH_UP, scheduler), thread)
                .handle((logged, failure) -> failure == null ? Math.max(known, logged) : known);
    }

    /**
     * Runs an arbitrary read as soon as the store is fresh enough for it.
     *
     * @param reader runs the read, which may wait for the disk
     */
    public <T> CompletableFuture<T> whenFresh(ReadOptions options, Executor thread, Executor reader, Supplier<T> read) {
        return afterBarrier(options, thread, reader, deadline -> CompletableFuture.completedFuture(read.get()));
    }

    /**
     * Runs a read of records once the store is fresh enough. If they exceed the budget in bytes, the read is repeated
     * through {@link LargeReads}.
     */
    <T> CompletableFuture<T> whenFresh(
            ReadOptions options, Executor thread, Executor reader, long budget, Supplier<T> read) {
        return afterBarrier(options, thread, reader, deadline -> {
            requireNoMigration(options.consistency());
            return large.run(budget, deadline, read);
        });
    }

    /** Begins a read of records once the store is fresh enough. The read has a deadline of its own. */
    <T> CompletableFuture<T> beginWhenFresh(
            ReadOptions options, Executor thread, Executor reader, Supplier<CompletableFuture<T>> read) {
        return afterBarrier(options, thread, reader, deadline -> {
            requireNoMigration(options.consistency());
            return read.get();
        });
    }

    /**
     * Refuses a linearizable read of records during a migration. etcd takes the writes then, and the copy may lack any
     * of them, or whole keys. Must be called after the barrier.
     *
     * @throws FailureException {@link Cause#MIGRATING}
     */
    public void requireNoMigration(Consistency consistency) {
        if (consistency == Consistency.LINEARIZABLE && store.migration() != null) {
            throw FailureException.unavailable(
                    Cause.MIGRATING,
                    "this cluster serves only stale reads while it copies etcd; trivet migrate --finish or --abort ends that");
        }
    }

    private <T> CompletableFuture<T> afterBarrier(
            ReadOptions options, Executor thread, Executor reader, Function<Deadline, CompletableFuture<T>> read) {
        if (!permits.tryAcquire()) {
            return overloaded();
        }
        long begun = scheduler.nanoTime();
        Deadline deadline = options.deadline(scheduler);
        return counted(
                options.timeout(),
                begun,
                TimedRequest.timed(thread, Wait.BARRIER, () -> fresh(options, deadline, thread))
                        .thenComposeAsync(reached -> read.apply(deadline.latest()), reader)
                        .whenComplete((done, failure) -> permits.release()));
    }

    /** Refuses a request that has found no {@linkplain #permits permit}. */
    <T> CompletableFuture<T> overloaded() {
        return refuse(FailureException.unavailable(Cause.OVERLOADED, "too many reads are under way on this node"));
    }

    /** Completes once the store is as fresh as the options ask. */
    CompletableFuture<Void> fresh(ReadOptions options, Deadline deadline, Executor thread) {
        return barrier(options, deadline, thread).thenCompose(confirmed -> minRevision(options, deadline));
    }

    private CompletableFuture<?> barrier(ReadOptions options, Deadline deadline, Executor thread) {
        if (options.consistency() == Consistency.LINEARIZABLE) {
            return log.readBarrier(deadline, thread);
        }
        return staleBarrier(options.maxStale(), Deadline.after(options.timeout(), scheduler), thread);
    }

    /** @param deadline is not extended: a client that accepts stale data does not want a long wait */
    private CompletableFuture<?> staleBarrier(@Nullable Duration maxStale, Deadline deadline, Executor thread) {
        Duration staleness = maxStale == null ? null : log.staleness();
        if (maxStale == null || (staleness != null && staleness.compareTo(maxStale) <= 0)) {
            return ownWrites(deadline, thread);
        }
        return log.readBarrier(deadline, thread).exceptionally(failure -> {
            throw FailureException.unavailable(
                    Cause.TOO_STALE,
                    "this node cannot tell that its data is at most " + maxStale.toMillis() + " ms old: "
                            + Threads.unwrap(failure).getMessage());
        });
    }

    /**
     * Waits until the store has the writes that this node has acknowledged: a stale read sees them, or times out. If
     * the node is partitioned before its store has them, reads stop waiting for them rather than block for the whole
     * partition.
     */
    private CompletableFuture<?> ownWrites(Deadline deadline, Executor thread) {
        long newest = acknowledged.get();
        if (store.revision() >= newest) {
            return DONE;
        }
        return log.readBarrier(deadline.earlier(Deadline.after(CATCH_UP, scheduler)), thread)
                .exceptionally(failure -> {
                    if (deadline.hasPassed()) { // the request's timeout says nothing about the node
                        throw new CompletionException(Threads.unwrap(failure));
                    }
                    acknowledged.compareAndSet(newest, store.revision());
                    return null;
                });
    }

    private CompletableFuture<Void> minRevision(ReadOptions options, Deadline deadline) {
        return store.revision() >= options.minRevision() ? DONE : log.revisionReached(options.minRevision(), deadline);
    }

    /**
     * Reads the store at one moment. May block.
     *
     * @throws FailureException when the store cannot be read, which halts the node
     */
    public <T extends @Nullable Object> T view(Function<StoreView, T> read) {
        return fromStore(() -> store.view(read));
    }

    /** Runs a read that needs no view, and handles failures as {@link #view} does. */
    public <T extends @Nullable Object> T fromStore(Supplier<T> read) {
        try {
            return read.get();
        } catch (StoreException e) {
            fatal.halt("the store cannot be read: " + e.getMessage(), e);
            throw FailureException.unavailable(Cause.STOPPING, "the store cannot be read, and this node exits");
        }
    }

    public NodeMemory memory() {
        return memory;
    }

    /** The cluster's time, by which records and leases expire. */
    public long clusterMillis() {
        return log.clusterMillis();
    }

    /**
     * Starts to count before a lease is granted or renewed. The function returns how many milliseconds of its new expiry
     * are certainly left. This node's own clock limits that, as its estimate of the cluster's time lags on a slow follower.
     */
    public ToLongFunction<ExpiryTime> countdown() {
        long begun = scheduler.nanoTime();
        return expiry -> {
            long passed = TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - begun);
            return Math.min(expiry.left(clusterMillis()), Math.max(0, expiry.ttlMillis() - passed));
        };
    }

    /** The maximum staleness of the store; null if unknown. */
    public @Nullable Duration staleness() {
        return log.staleness();
    }

    /** See {@link ReplicatedLog#timeWithoutContact}. */
    public @Nullable Duration timeWithoutContact() {
        return log.timeWithoutContact();
    }

    /** From now on, an operation that its client has cut short does not count as a failure. */
    public void countWith(ShortTimeouts timeouts) {
        shortTimeouts = timeouts;
    }

    public ShortTimeouts shortTimeouts() {
        return shortTimeouts;
    }

    /** Counts a refusal for the metrics, and returns it as a failed future. */
    public <T> CompletableFuture<T> refuse(FailureException refusal) {
        metrics.failed(refusal);
        return CompletableFuture.failedFuture(refusal);
    }

    /**
     * Counts the failure of an operation for the metrics, unless its client has only given up.
     *
     * @param begun when its timeout began, by {@link Scheduler#nanoTime}
     */
    public <T> CompletableFuture<T> counted(Duration timeout, long begun, CompletableFuture<T> operation) {
        return operation.whenComplete((result, failure) -> {
            if (failure != null
                    && !WaitingClient.isDeparture(failure)
                    && !shortTimeouts.hasCutShort(timeout, Duration.ofNanos(scheduler.nanoTime() - begun))) {
                metrics.failed(failure);
            }
        });
    }
}
