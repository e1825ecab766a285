package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimedRequest;
import io.trivet.server.concurrent.TimedRequest.Wait;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.raft.ReplicatedLog;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.PastRead;
import io.trivet.statemachine.Read;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.outcome.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads single keys, and runs transactions that only read. Thread-safe; no method waits for more than a fast disk. Futures fail
 * with {@link FailureException}.
 */
public final class ReadService {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final StoreAccess access;
    private final Scheduler scheduler;
    private final Store store;
    private final DiskLatency diskLatency = new DiskLatency();

    public ReadService(StoreAccess access) {
        this.access = access;
        this.scheduler = access.scheduler;
        this.store = access.store;
    }

    /** Runs a read-only transaction on a worker thread. */
    public CompletableFuture<Outcome> read(Command.Transaction transaction, ReadOptions options, Executor thread) {
        return access.whenFresh(
                options,
                thread,
                access.workers,
                FlowLimits.READ_BYTES,
                () -> access.view(view -> view.read(transaction)));
    }

    /**
     * Reads a key: waits until the store is fresh, prefetches the key meanwhile, and then looks it up.
     *
     * @param thread as in {@link ReplicatedLog#readBarrier}. The key is looked up there, and the future completes there, unless it is
     *     done at once, or the look-up needs a worker: see {@link DiskLatency} and {@link LargeReads}
     */
    public CompletableFuture<KvRead> read(byte[] key, ReadOptions options, Executor thread) {
        if (!access.permits.tryAcquire()) {
            return access.overloaded();
        }
        long begun = scheduler.nanoTime();
        Deadline deadline = options.deadline(scheduler);
        CompletableFuture<?> fresh =
                TimedRequest.timed(thread, Wait.BARRIER, () -> access.fresh(options, deadline, thread));
        CompletableFuture<?> prefetched =
                fresh.isDone() || options.isPast() || store.isCached(key) ? DONE : prefetch(key, fresh, thread);
        CompletableFuture<?> ready = fresh.thenCompose(reached -> prefetched);
        BiFunction<Object, @Nullable Throwable, CompletableFuture<KvRead>> next = (done, failure) -> {
            if (failure != null) {
                return CompletableFuture.failedFuture(Threads.unwrap(failure));
            }
            access.requireNoMigration(options.consistency());
            if (options.consistency() == Consistency.LINEARIZABLE) {
                access.metrics.barrier(begun);
            }
            return lookUp(key, options, deadline);
        };
        return access.counted(
                options.timeout(),
                begun,
                (ready.isDone() ? ready.handle(next) : ready.handleAsync(next, thread))
                        .thenCompose(Function.identity())
                        .whenComplete((read, failure) ->
                                prefetched.whenComplete((done, failed) -> access.permits.release())));
    }

    /**
     * Reads a key while the request waits for its barrier, so that it is usually cached afterwards. This runs after the
     * tasks already queued on the request's thread, as one of them may start that wait. A large record is left out: it is
     * read only once, when there is room for it.
     */
    private CompletableFuture<?> prefetch(byte[] key, CompletableFuture<?> fresh, Executor thread) {
        return CompletableFuture.supplyAsync(
                        () -> fresh.isDone() || ifSmall(() -> onIoThread(key)) != null,
                        task -> Threads.execute(thread, task))
                .thenCompose(done -> done
                        ? DONE
                        : CompletableFuture.runAsync(() -> ifSmall(() -> onWorker(key, 0)), access.workers));
    }

    /** Looks a key up on this thread if that is quick, and otherwise on a worker. */
    private CompletableFuture<KvRead> lookUp(byte[] key, ReadOptions options, Deadline deadline) {
        // Before the read: a round that completes during it would make the response look fresher than it is.
        Duration staleness = options.consistency() == Consistency.STALE ? access.staleness() : null;
        Read quick = null;
        if (!options.isPast()) {
            long begun = scheduler.nanoTime();
            quick = ifSmall(() -> onIoThread(key));
            access.metrics.memory(begun);
        }
        CompletableFuture<Read> read = quick != null
                ? CompletableFuture.completedFuture(quick)
                : DONE.thenComposeAsync(
                        now -> access.large.run(
                                FlowLimits.READ_BYTES,
                                deadline.latest(),
                                () -> onWorker(key, PastRevisions.of(options, access))),
                        access.workers);
        return read.thenApply(found ->
                new KvRead(found.revision(), found.record(), options.consistency(), staleness, access.clusterMillis()));
    }

    /** Null if the record is large. */
    private static @Nullable Read ifSmall(Supplier<@Nullable Read> read) {
        try {
            return ReadBudget.<@Nullable Read>within(FlowLimits.READ_BYTES, read);
        } catch (ReadBudget.ExceededException e) {
            return null;
        }
    }

    /** Reads from memory, and from files only while the disk is quick. Null if the read might take long. */
    private @Nullable Read onIoThread(byte[] key) {
        boolean isQuick = diskLatency.isQuick();
        Read cached = store.isCached(key) || !isQuick ? access.fromStore(() -> store.tryRead(key, false)) : null;
        if (cached != null || !isQuick) { // a row may be cached, and its long value in a file
            return cached;
        }
        long begun = scheduler.nanoTime();
        Read read = access.fromStore(() -> store.tryRead(key, true));
        diskLatency.record(scheduler.nanoTime() - begun);
        return read;
    }

    /** May wait for the disk. The revision is 0 for the current record. */
    private Read onWorker(byte[] key, long revision) {
        long begun = scheduler.nanoTime();
        Read read = access.fromStore(() -> revision == 0 ? store.read(key) : past(key, revision));
        if (revision == 0) {
            diskLatency.record(scheduler.nanoTime() - begun);
        }
        access.metrics.disk(begun);
        return read;
    }

    private Read past(byte[] key, long revision) {
        PastRead past = store.readAt(key, revision);
        return switch (past) {
            case PastRead.At at -> at.read();
            case PastRead.Compacted compacted ->
                throw new FailureException(new Failure.Compacted(
                        compacted.compactedRevision(),
                        "revision " + revision + " is compacted; the oldest that can be read is "
                                + compacted.compactedRevision()));
            case PastRead.Future future ->
                throw new FailureException(new Failure.Invalid(
                        "future_revision",
                        "revision " + revision + " does not exist yet; the newest is " + future.revision()));
        };
    }
}
