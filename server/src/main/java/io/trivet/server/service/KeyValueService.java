package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.QueueTimeout;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.raft.storage.FatalErrorHandler;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.PastRead;
import io.trivet.statemachine.Read;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.ExpiryTime;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.command.Write;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.Objects;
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
 * Reads and writes of keys. Thread-safe; no method waits for more than a fast disk. The caller of each passes an
 * executor, usually the connection's I/O thread. The future completes there, unless it is done at once. The store is
 * read there too. Only look-ups that need a slow disk run on a worker thread, on which the future may then complete:
 * see {@link DiskLatency} and {@link LargeReads}. Futures fail with {@link FailureException}.
 */
public final class KeyValueService {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** How long a stale read or a new watch waits for entries that are already in this node's log. */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    private final Scheduler scheduler;
    private final ReplicatedLog log;
    private final Store store;
    private final Executor workers;
    private final Semaphore reads;
    private final NodeMemory memory;
    private final LargeReads large;
    private final ReturningWrites returning;
    private final DiskLatency diskLatency = new DiskLatency();
    private final FatalErrorHandler fatal;
    private final KeyValueMetrics metrics;

    /** The newest revision of a write that this node has acknowledged. A follower's store reaches it a moment later. */
    private final AtomicLong acknowledged = new AtomicLong();

    /**
     * Serves a store.
     *
     * @param maxReads how many reads may be in progress; more are refused as overloaded
     * @param fatal called when the store cannot be read
     */
    public KeyValueService(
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
        this.reads = new Semaphore(maxReads);
        this.memory = memory;
        this.large = new LargeReads(scheduler, memory.budget().resultBytes());
        this.returning = new ReturningWrites(
                scheduler, log, reads -> view(view -> view.responseBytes(reads)), workers, large, memory);
        this.fatal = fatal;
        this.metrics = new KeyValueMetrics(scheduler, metrics);
    }

    /** Reserves memory for the response to a write. */
    @FunctionalInterface
    public interface ResponseMemory {
        /** Waits for the reservation, on the write's thread. The result is false on timeout. */
        CompletableFuture<Boolean> reserve(long bytes);
    }

    /** Commits and applies a write whose records are not sent to a client. */
    public CompletableFuture<Outcome> write(Write write, Duration timeout, Executor thread) {
        return write(
                write, timeout, QueueTimeout.of(timeout), thread, bytes -> CompletableFuture.completedFuture(true));
    }

    /**
     * Commits and applies a write.
     *
     * @param timeout how long to wait for the cluster; restarts after a wait for memory
     * @param thread as in {@link ReplicatedLog#propose}; the future completes there, unless the outcome has large records
     * @return its outcome, also when it was refused
     */
    public CompletableFuture<Outcome> write(
            Write write, Duration timeout, QueueTimeout queueTimeout, Executor thread, ResponseMemory response) {
        Supplier<Deadline> deadlines = () -> Deadline.after(timeout, queueTimeout, scheduler);
        if (!ReturningWrites.returnsRecords(write.command())) {
            return counted(propose(write, 0, deadlines.get(), thread));
        } else if (!reads.tryAcquire()) {
            return counted(CompletableFuture.failedFuture(tooMany()));
        }
        return counted(returning
                .admit(
                        write.command(),
                        deadlines,
                        thread,
                        response,
                        (bytes, deadline) -> propose(write, bytes, deadline, thread))
                .whenComplete((outcome, failure) -> reads.release()));
    }

    private CompletableFuture<Outcome> propose(Write write, long outcomeBytes, Deadline deadline, Executor thread) {
        CompletableFuture<Outcome> proposed = write.command().isRenewal()
                ? log.renew(write, deadline, renewalTime(write.command())::remains, thread)
                : log.propose(write, outcomeBytes, deadline, thread);
        return proposed.handle((outcome, failure) -> new WriteResult(outcome, failure, scheduler.nanoTime()))
                .thenApplyAsync(this::outcome, thread);
    }

    private RenewalTime renewalTime(Command renewal) {
        Supplier<Long> ttl = () -> fromStore(() -> RenewalTime.ttlMillis(renewal, store));
        return new RenewalTime(scheduler, () -> DONE.thenApplyAsync(now -> ttl.get(), workers));
    }

    /** Runs a read-only transaction as a read. */
    public CompletableFuture<Outcome> read(Command.Transaction transaction, ReadOptions options, Executor thread) {
        return whenFresh(options, thread, workers, FlowLimits.READ_BYTES, () -> readNow(transaction));
    }

    private Outcome readNow(Command.Transaction transaction) {
        return view(view -> view.read(transaction));
    }

    /** The outcome or failure of a write, and when this node learned of it, by {@link Scheduler#nanoTime}. */
    private record WriteResult(
            @Nullable Outcome outcome, @Nullable Throwable failure, long at) {}

    private Outcome outcome(WriteResult result) {
        metrics.responding(result.at());
        Outcome outcome = result.outcome();
        if (outcome == null) {
            throw new CompletionException(Threads.unwrap(Objects.requireNonNull(result.failure())));
        } else if (outcome instanceof Outcome.OutOfSpace refusal) {
            throw FailureException.unavailable(Cause.OUT_OF_SPACE, refusal.shortage());
        }
        if (outcome.revision() > acknowledged.get()) {
            acknowledged.accumulateAndGet(outcome.revision(), Math::max);
        }
        return outcome;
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
     * Reads a key.
     *
     * @param thread as in {@link ReplicatedLog#readBarrier}; the key is looked up there
     */
    public CompletableFuture<KvRead> read(byte[] key, ReadOptions options, Executor thread) {
        if (!reads.tryAcquire()) {
            return counted(CompletableFuture.failedFuture(tooMany()));
        }
        long begun = scheduler.nanoTime();
        Deadline deadline = options.deadline(scheduler);
        CompletableFuture<?> fresh =
                barrier(options, deadline, thread).thenCompose(confirmed -> minRevision(options, deadline));
        CompletableFuture<?> fetched =
                fresh.isDone() || options.revision() > 0 || store.isCached(key) ? DONE : fetch(key, fresh, thread);
        CompletableFuture<?> ready = fresh.thenCompose(reached -> fetched);
        CompletableFuture<CompletableFuture<KvRead>> lookedUp = ready.isDone()
                ? ready.handle((done, failure) -> lookUp(key, options, begun, deadline, thread, failure))
                : ready.handleAsync((done, failure) -> lookUp(key, options, begun, deadline, thread, failure), thread);
        return counted(lookedUp.thenCompose(Function.identity())
                .whenComplete((read, failure) -> fetched.whenComplete((done, failed) -> reads.release())));
    }

    /**
     * Prefetches a key while the read waits for its barrier, so that it is usually cached afterwards. This runs after
     * the tasks already queued on the request's thread, as one of them may start that wait.
     */
    private CompletableFuture<?> fetch(byte[] key, CompletableFuture<?> fresh, Executor thread) {
        return CompletableFuture.supplyAsync(
                        () -> fresh.isDone() || tryLookUp(key) != null, task -> Threads.execute(thread, task))
                .thenCompose(done -> done ? DONE : CompletableFuture.runAsync(() -> fetchIfSmall(key), workers));
    }

    private void fetchIfSmall(byte[] key) {
        try {
            ReadBudget.within(FlowLimits.READ_BYTES, () -> onDisk(key, 0));
        } catch (ReadBudget.ExceededException e) {
            // a large record is read only once, when there is room for it
        }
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

    /** Runs a read of records once the store is fresh enough. The read has a deadline of its own. */
    <T> CompletableFuture<T> whenFresh(
            ReadOptions options, Executor thread, Executor reader, Function<LargeReads, CompletableFuture<T>> read) {
        return afterBarrier(options, thread, reader, deadline -> {
            requireNoMigration(options.consistency());
            return read.apply(large);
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
        if (!reads.tryAcquire()) {
            return counted(CompletableFuture.failedFuture(tooMany()));
        }
        Deadline deadline = options.deadline(scheduler);
        return counted(TimedRequest.timed(
                        thread,
                        Wait.BARRIER,
                        () -> barrier(options, deadline, thread)
                                .thenCompose(confirmed -> minRevision(options, deadline)))
                .thenComposeAsync(reached -> read.apply(deadline.latest()), reader)
                .whenComplete((done, failure) -> reads.release()));
    }

    private static FailureException tooMany() {
        return FailureException.unavailable(Cause.OVERLOADED, "too many reads are under way on this node");
    }

    /** The node's memory, for the services that build on this one. */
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

    /** Counts a failure for the metrics. */
    public <T> CompletableFuture<T> counted(CompletableFuture<T> operation) {
        return operation.whenComplete((result, failure) -> {
            if (failure != null) {
                metrics.failed(failure);
            }
        });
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

    private CompletableFuture<KvRead> lookUp(
            byte[] key,
            ReadOptions options,
            long begun,
            Deadline deadline,
            Executor thread,
            @Nullable Throwable failure) {
        if (failure != null) {
            TimedRequest.waited(thread, Wait.BARRIER, scheduler.nanoTime() - begun);
            return CompletableFuture.failedFuture(Threads.unwrap(failure));
        }
        requireNoMigration(options.consistency());
        if (options.consistency() == Consistency.LINEARIZABLE) {
            TimedRequest.waited(thread, Wait.BARRIER, metrics.barrier(begun));
        }
        // Before the read: a round that completes during it would make the response look fresher than it is.
        Duration staleness = options.consistency() == Consistency.STALE ? log.staleness() : null;
        Read found = null;
        if (options.revision() == 0) {
            long looked = scheduler.nanoTime();
            found = tryLookUp(key);
            metrics.memory(looked);
        }
        CompletableFuture<Read> read = found != null
                ? CompletableFuture.completedFuture(found)
                : DONE.thenComposeAsync(
                        now -> large.run(
                                FlowLimits.READ_BYTES, deadline.latest(), () -> onDisk(key, options.revision())),
                        workers);
        return read.thenApply(lookedUp ->
                new KvRead(lookedUp.revision(), lookedUp.record(), options.consistency(), staleness, clusterMillis()));
    }

    /** Looks a key up on this thread; null when that might take long. */
    private @Nullable Read tryLookUp(byte[] key) {
        try {
            return ReadBudget.<@Nullable Read>within(FlowLimits.READ_BYTES, () -> lookUpIfQuick(key));
        } catch (ReadBudget.ExceededException e) {
            return null;
        }
    }

    private @Nullable Read lookUpIfQuick(byte[] key) {
        boolean isQuick = diskLatency.isQuick();
        Read cached = store.isCached(key) || !isQuick ? fromStore(() -> store.tryRead(key, false)) : null;
        if (cached != null || !isQuick) { // a row may be cached, and its long value in a file
            return cached;
        }
        long begun = scheduler.nanoTime();
        Read read = fromStore(() -> store.tryRead(key, true));
        diskLatency.record(scheduler.nanoTime() - begun);
        return read;
    }

    private Read onDisk(byte[] key, long revision) {
        long begun = scheduler.nanoTime();
        Read read = fromStore(() -> revision == 0 ? store.read(key) : past(key, revision));
        if (revision == 0) {
            diskLatency.record(scheduler.nanoTime() - begun);
        }
        metrics.disk(begun);
        return read;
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

    private Read past(byte[] key, long revision) {
        PastRead past = store.readAt(key, revision);
        if (past instanceof PastRead.At at) {
            return at.read();
        } else if (past instanceof PastRead.Compacted compacted) {
            throw new FailureException(new Failure.Compacted(
                    compacted.compactedRevision(),
                    "revision " + revision + " is compacted; the oldest that can be read is "
                            + compacted.compactedRevision()));
        } else if (past instanceof PastRead.Future future) {
            throw new FailureException(new Failure.Invalid(
                    "future_revision",
                    "revision " + revision + " does not exist yet; the newest is " + future.revision()));
        }
        throw new AssertionError(past);
    }
}
