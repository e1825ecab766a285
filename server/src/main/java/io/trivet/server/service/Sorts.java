package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.concurrent.Scheduler;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.failure.Failure;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.flow.NodeMemory;
import io.trivet.server.flow.Pool;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.list.FilteredRecords;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.ListResult.Found;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sorts ranges by something other than the key. A sort does not know its size in advance. So large ones run one at a
 * time, each once the pool has room, and the result's memory is counted when the sort finishes. A small one needs the pool only if
 * its result outlasts the read. If other sorts wait, a result whose client reads slowly drops its values and keeps only the keys. Thread-safe.
 */
final class Sorts {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Scheduler scheduler;
    private final Executor executor;
    private final Executor sorter;
    private final NodeMemory node;
    private final Pool pool;
    private final long largestBytes;

    /** A lock with a queue: each reservation is above the limit, and so the only one. */
    private final Pool turns = new Pool(() -> 0, 0);

    /** The sorts that still hold their values after {@link FlowLimits#KEEP_RESERVATION}. */
    private final Set<Sort> slow = ConcurrentHashMap.newKeySet();

    /** @param executor runs short tasks */
    Sorts(Scheduler scheduler, NodeMemory memory, Executor executor) {
        this.scheduler = scheduler;
        this.executor = executor;
        this.sorter = scheduler.pool("trivet-sorts", 1);
        this.node = memory;
        this.pool = memory.sorts();
        this.largestBytes = memory.budget().largestSortBytes();
    }

    /** Aborts a sort that has to wait for its turn. */
    private static final class LargeException extends RuntimeException {
        LargeException() {
            super(null, null, false, false);
        }
    }

    /**
     * Runs a read that may sort. It is repeated in its turn if the sort is large.
     *
     * @param beforeWait is called with the pool before the read waits for it
     * @param read must eventually close the sort, unless it fails
     */
    <T> CompletableFuture<T> read(
            LargeReads large, Deadline deadline, Consumer<Pool> beforeWait, Function<Sort, T> read) {
        return DONE.thenCompose(now -> large.run(FlowLimits.PAGE_BYTES, deadline, () -> attempt(null, read)))
                .exceptionallyCompose(failure -> Threads.unwrap(failure) instanceof LargeException
                        ? inTurn(deadline, beforeWait, read)
                        : CompletableFuture.failedFuture(failure));
    }

    private <T> CompletableFuture<T> inTurn(Deadline deadline, Consumer<Pool> beforeWait, Function<Sort, T> read) {
        if (node.isHeapFull()) {
            throw FailureException.heapFull();
        }
        beforeWait.accept(pool);
        return reserve(turns, deadline)
                .thenCompose(turn -> reserve(pool, deadline)
                        .thenApplyAsync(memory -> attempt(memory, read), sorter)
                        .whenComplete((result, failure) -> turn.close()));
    }

    private CompletableFuture<Pool.Reservation> reserve(Pool from, Deadline deadline) {
        CompletableFuture<Pool.Reservation> granted = new CompletableFuture<>();
        Pool.Reservation place =
                from.new Account().reserve(FlowLimits.READ_BYTES, held -> granted.completeAsync(() -> held, executor));
        giveWay();
        return deadline.bound(granted, Sorts::late).whenComplete((held, late) -> {
            if (late != null) {
                place.close();
            }
        });
    }

    private <T> T attempt(Pool.@Nullable Reservation memory, Function<Sort, T> read) {
        Sort sort = new Sort(memory);
        try {
            return read.apply(sort);
        } catch (RuntimeException | Error e) {
            sort.close();
            throw e;
        }
    }

    private void giveWay() {
        if (pool.hasWaiting()) {
            slow.forEach(Sort::keepKeys);
        }
    }

    private static FailureException late() {
        return FailureException.unavailable(
                Failure.Cause.OVERLOADED, "too many sorted ranges are under way on this node");
    }

    /** The records of one range, in their order. Long values stay in the store, and short ones too if memory is short. */
    final class Sort implements AutoCloseable {
        private Pool.@Nullable Reservation memory;

        /** Empty while {@link #records} is set. */
        private List<byte[]> keys = List.of();

        /** Null if only the keys are kept. */
        private @Nullable List<Found> records;

        private long bytes;
        private long count;
        private boolean hasMore;

        private Scheduler.Timeout aging = () -> {};

        /** @param memory null if the sort does not have its turn */
        private Sort(Pool.@Nullable Reservation memory) {
            this.memory = memory;
        }

        /**
         * Reads the whole range. Blocks.
         *
         * @param revision the revision to read; 0 for the newest
         * @throws FailureException when the records exceed the memory limit of a sort
         */
        synchronized void run(
                KeyRange range, RangeFilter filter, long revision, Function<ListRequest, ListResult.Page> pages) {
            FilteredRecords whole = scan(range, filter, revision, pages);
            boolean cannotShrink = filter.keysOnly() || filter.target() == RangeFilter.Target.VALUE;
            FilteredRecords filtered =
                    whole != null || cannotShrink ? whole : scan(range, filter.withKeysOnly(), revision, pages);
            if (filtered == null) {
                throw tooLarge(largestBytes);
            }
            bytes = filtered.bytesInMemory();
            if (memory != null) {
                memory.resize(bytes);
            }
            records = filtered.take();
            count = filtered.count();
            hasMore = filtered.hasMore();
            if (whole == null) {
                keepKeys();
            }
        }

        /** Returns null if the records are too large. */
        private @Nullable FilteredRecords scan(
                KeyRange range, RangeFilter filter, long revision, Function<ListRequest, ListResult.Page> pages) {
            FilteredRecords filtered = new FilteredRecords(filter);
            long at = revision;
            for (KeyRange rest = range; rest != null; ) {
                ListResult.Page page = pages.apply(filtered.request(rest, at));
                filtered.add(page);
                at = page.revision();
                rest = page.rest();
                if (memory == null && filtered.bytesInMemory() > FlowLimits.READ_BYTES) {
                    throw new LargeException();
                } else if (filtered.bytesInMemory() > largestBytes) {
                    return null;
                }
            }
            return filtered;
        }

        /** Counts a result that is still open after the read, unless it is so small that the request's own reservation covers it. */
        synchronized void outlastRead() {
            if (records == null || (memory == null && bytes <= FlowLimits.REQUEST_BYTES)) {
                return;
            }
            memory = memory == null ? pool.new Account().tryReserve(bytes) : memory;
            if (memory == null) {
                throw new LargeException();
            }
            aging = Deadline.after(FlowLimits.KEEP_RESERVATION, scheduler).then(() -> executor.execute(this::age));
        }

        /** Whether the sort has had its turn, and holds memory of the pool. */
        synchronized boolean isLarge() {
            return memory != null;
        }

        private void age() {
            synchronized (this) {
                if (records != null) {
                    slow.add(this);
                }
            }
            giveWay();
        }

        private void stopAging() {
            aging.cancel();
            slow.remove(this);
        }

        private synchronized void keepKeys() {
            stopAging();
            if (records != null && memory != null) {
                keys = records.stream().map(Found::key).toList();
                records = null;
                memory.resize(keys.stream()
                        .mapToLong(key -> FlowLimits.SORTED_KEY_BYTES + key.length)
                        .sum());
            }
        }

        synchronized int size() {
            return records == null ? keys.size() : records.size();
        }

        synchronized byte[] key(int index) {
            return records == null ? keys.get(index) : records.get(index).key();
        }

        /** Returns null if only the record's key is kept. */
        synchronized @Nullable Found record(int index) {
            return records == null ? null : records.get(index);
        }

        /** How many records the range has. */
        synchronized long count() {
            return count;
        }

        /** Whether the limit has left out records. */
        synchronized boolean hasMore() {
            return hasMore;
        }

        @Override
        public synchronized void close() {
            stopAging();
            keys = List.of();
            records = null;
            if (memory != null) {
                memory.close();
                memory = null;
            }
        }
    }

    /** The failure of a range that needs more than {@code limit} bytes of memory. */
    static FailureException tooLarge(long limit) {
        return new FailureException(
                new Failure.Invalid("answer_too_large", "a response has at most " + limit + " bytes; set a limit"));
    }
}
