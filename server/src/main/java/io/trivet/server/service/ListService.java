package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.Failure.Cause;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.Pool;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.Store;
import io.trivet.statemachine.StoreView;
import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.history.HistoryPage;
import io.trivet.statemachine.history.HistoryRequest;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.locks.LockQuery;
import io.trivet.statemachine.storage.StoreState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists of records and of locks. Thread-safe. They run on dedicated threads, so that a long list does not delay reads
 * of single keys. Each page reads the store only briefly, so that it does not delay the installation of a snapshot
 * either; a list of locks may delay it for a second. Futures fail with {@link FailureException}.
 *
 * <p>No task reads more than a few pages of the store. A read that needs more continues in a new task, and meanwhile holds
 * no records that are not counted.
 */
public final class ListService implements AutoCloseable {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final int PAGE_THREADS = 2;
    private static final int MAX_LOCK_LISTS = 16;

    private final Scheduler scheduler;
    private final StoreAccess access;
    private final Store store;
    private final PageCounts pageCounts = new PageCounts();
    private final Sorts sorts;
    private final Executor pages;
    private final Executor parts;

    /** Runs the lists of locks. One may take a second, so they do not share the threads for pages. */
    private final Executor locks;

    private final Semaphore lockLists = new Semaphore(MAX_LOCK_LISTS);
    private volatile boolean stopping;

    /** @param partThreads how many parts of long responses may be read at the same time */
    public ListService(Scheduler scheduler, StoreAccess access, Store store, int partThreads) {
        this.scheduler = scheduler;
        this.access = access;
        this.store = store;
        this.pages = scheduler.pool("trivet-lists", PAGE_THREADS);
        this.sorts = new Sorts(scheduler, access.memory(), pages);
        this.parts = scheduler.pool("trivet-parts", partThreads);
        this.locks = scheduler.pool("trivet-lock-lists", 1);
        store.listen(pageCounts);
    }

    /** Reads a page. */
    public CompletableFuture<KvList> list(ListRequest request, ReadOptions options, Executor thread) {
        Deadline deadline = options.deadline(scheduler).latest();
        return access.beginWhenFresh(options, thread, pages, () -> {
            Duration staleness = staleness(options);
            ListRequest first =
                    options.at() == null ? request : request.withRevision(PastRevisions.of(options, access));
            CompletableFuture<ListResult.Page> found = first.detail() == Detail.COUNT
                    ? count(first, deadline)
                    : firstEntries(next -> store.view(view -> view.list(next)), first, deadline);
            return found.thenApply(page -> new KvList(page, options.consistency(), staleness));
        });
    }

    /**
     * Reads until there is an entry or the range is exhausted, because a page of the store may be empty, and its count
     * covers only part of the range.
     */
    private CompletableFuture<ListResult.Page> firstEntries(
            Function<ListRequest, ListResult> source, ListRequest request, Deadline deadline) {
        return DONE.thenCompose(
                        now -> access.large.run(FlowLimits.READ_BYTES, deadline, () -> page(source, request, deadline)))
                .thenCompose(page -> !page.entries().isEmpty() || page.rest() == null
                        ? CompletableFuture.completedFuture(page)
                        : DONE.thenComposeAsync(turn -> firstEntries(source, request.rest(page), deadline), pages)
                                .thenApply(later -> joined(page, later)));
    }

    private static ListResult.Page joined(ListResult.Page empty, ListResult.Page later) {
        return new ListResult.Page(
                empty.revision(), empty.newest(), later.entries(), empty.count() + later.count(), later.rest());
    }

    /**
     * Counts within one held view, in which the revision stays the newest despite concurrent writes. A count at an
     * earlier revision would have to read the changes since.
     */
    private CompletableFuture<ListResult.Page> count(ListRequest request, Deadline deadline) {
        HeldView view = hold();
        return firstEntries(view::list, request, deadline).whenComplete((page, failure) -> view.close());
    }

    /**
     * The result of a read of one view.
     *
     * @param revision the store's revision
     * @param staleness for stale reads, the maximum staleness; null if unknown
     */
    public record Viewed<T>(
            T result, long revision, @Nullable Duration staleness) {}

    /** Runs a read that takes about as long as a page. It may run twice. */
    public <T> CompletableFuture<Viewed<T>> view(ReadOptions options, Executor thread, Function<StoreView, T> read) {
        Deadline deadline = options.deadline(scheduler).latest();
        return access.whenFresh(options, thread, pages, FlowLimits.READ_BYTES, () -> {
            checkDeadline(deadline);
            Duration staleness = staleness(options);
            return access.view(
                    view -> new Viewed<>(read.apply(view), view.state().revision(), staleness));
        });
    }

    /** Reads a page of history. If the options name a past state, the page begins with the change that led to it. */
    public CompletableFuture<Viewed<HistoryPage>> history(
            HistoryRequest request, ReadOptions options, Executor thread) {
        return view(options, thread, view -> {
            long past = PastRevisions.of(options, view);
            StoreState state = view.state();
            if (past > state.revision()) {
                throw refusal(new ListResult.Future(state.revision()));
            } else if (past > 0 && past < state.compactedRevision()) {
                throw refusal(new ListResult.Compacted(state.compactedRevision()));
            }
            return view.history(past == 0 ? request : request.before(new ChangePosition(past + 1, 0)));
        });
    }

    /** Lists locks. One list is read at a time, and a few wait for that; more are refused as overloaded. */
    public CompletableFuture<KvLocks> locks(LockQuery query, ReadOptions options, Executor thread) {
        if (!lockLists.tryAcquire()) {
            return access.refuse(FailureException.unavailable(
                    Cause.OVERLOADED, "too many lists of locks are under way on this node"));
        }
        Deadline deadline = options.deadline(scheduler).latest();
        return access.whenFresh(options, thread, locks, () -> {
                    checkDeadline(deadline);
                    access.requireNoMigration(options.consistency());
                    Duration staleness = staleness(options);
                    return new KvLocks(access.view(view -> view.locks(query)), staleness, access.clusterMillis());
                })
                .whenComplete((read, failure) -> lockLists.release());
    }

    /**
     * Must be called before the read: a round that completes during the read would make the response look fresher than
     * it is.
     */
    private @Nullable Duration staleness(ReadOptions options) {
        return options.consistency() == Consistency.STALE ? access.staleness() : null;
    }

    /**
     * Records that were selected, all as of one revision.
     *
     * @param newest the store's revision when they were read
     */
    public record Selected(long newest, List<ListResult.Found> items) {}

    /**
     * Reads a single key or a sorted range, as one result, at {@link ReadOptions#revision}. A request that has
     * reserved memory for its response may sort for only one record, which needs no turn.
     */
    public CompletableFuture<Selected> select(
            KeyRange range, RangeFilter filter, ReadOptions options, Executor thread) {
        long largest = access.memory().budget().largestResultBytes();
        return read(range, filter, options, thread, pool -> {}, reader -> {
            RangeReader.Part all = reader.next(largest);
            if (!all.isLast()) {
                throw Sorts.tooLarge(largest);
            }
            reader.close();
            return new Selected(reader.newest(), all.records());
        });
    }

    /**
     * Reads the records of a range that match a filter, with no limit on their size.
     *
     * @param beforeWait see {@link io.trivet.server.flow.RequestMemory#beforeWait}
     * @param first starts reading, on a thread that may wait for the disk; is called again if {@link LargeReads} or
     *     {@link Sorts} abort it; unless it fails, it is responsible for closing the reader
     */
    public <T> CompletableFuture<T> read(
            KeyRange range,
            RangeFilter filter,
            ReadOptions options,
            Executor thread,
            Consumer<Pool> beforeWait,
            Function<RangeReader, T> first) {
        Deadline deadline = options.deadline(scheduler).latest();
        Function<Sorts.Sort, CompletableFuture<T>> read = sort -> {
            HeldView view = hold();
            Supplier<T> begin = () -> {
                T result = first.apply(
                        new RangeReader(this, pageCounts, view, range, filter, options.revision(), deadline, sort));
                sort.outlastRead();
                return result;
            };
            Function<ListRequest, ListResult> source =
                    filter.target() == Target.VALUE ? view::list : next -> view.outline(next, filter);
            CompletableFuture<Void> sorted = filter.target() == Target.KEY
                    ? DONE
                    : sort.run(range, filter, options.revision(), next -> page(source, next, deadline));
            return sorted.thenCompose(done -> access.large.run(FlowLimits.PAGE_BYTES, deadline, begin))
                    .whenComplete((result, failure) -> {
                        if (failure != null) {
                            view.close();
                        }
                    });
        };
        return access.beginWhenFresh(options, thread, pages, () -> sorts.read(deadline, beforeWait, read));
    }

    /** Opens a view of the current store, for the pages of one list. The caller closes it. */
    public HeldView hold() {
        return access.fromStore(store::hold);
    }

    Deadline deadline(Duration timeout) {
        return Deadline.after(timeout, scheduler);
    }

    /** The store's revision. */
    public long revision() {
        return store.revision();
    }

    /** The newest revision whose state and changes may have been compacted. */
    public long compactedRevision() {
        return store.compactedRevision();
    }

    /** See {@link Store#clientCompacted}. */
    public long clientCompacted() {
        return store.clientCompacted();
    }

    /** The cluster's time, by which records expire. */
    public long clusterMillis() {
        return access.clusterMillis();
    }

    /**
     * Reads the next page of a list, which may be empty. Blocks.
     *
     * @throws FailureException when the view does not have the revision, or the node stops
     */
    public ListResult.Page next(HeldView view, ListRequest request) {
        return page(view::items, request, null);
    }

    /** @param source the store, or a view of it */
    ListResult.Page page(Function<ListRequest, ListResult> source, ListRequest request, @Nullable Deadline deadline) {
        checkDeadline(deadline);
        return found(access.fromStore(() -> source.apply(request)));
    }

    /** See {@link HeldView#readValues}. */
    boolean readValues(HeldView view, List<HeldView.Gap> gaps, byte[] into) {
        checkDeadline(null);
        return access.fromStore(() -> view.readValues(gaps, into));
    }

    private void checkDeadline(@Nullable Deadline deadline) {
        if (stopping) {
            throw FailureException.stopping();
        } else if (deadline != null && deadline.hasPassed()) {
            throw FailureException.late("the list was not ready within the request's timeout");
        }
    }

    /** @throws FailureException when that revision is compacted or in the future */
    public static ListResult.Page found(ListResult result) {
        if (result instanceof ListResult.Page page) {
            return page;
        }
        throw refusal(result);
    }

    private static FailureException refusal(ListResult result) {
        if (result instanceof ListResult.Compacted compacted) {
            return new FailureException(new Failure.Compacted(
                    compacted.compactedRevision(),
                    "that revision is compacted; the oldest that can be read is " + compacted.compactedRevision()));
        }
        return new FailureException(new Failure.Invalid(
                "future_revision",
                "that revision does not exist yet; the newest is " + ((ListResult.Future) result).revision()));
    }

    /** The threads that read the parts of long responses, in turns. Shorter responses do not wait for them. */
    public Executor parts() {
        return parts;
    }

    /** Aborts the lists in progress after their current page. */
    @Override
    public void close() {
        stopping = true; // the threads exit when they are idle
    }
}
