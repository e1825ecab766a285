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
    private final NodeMemory node;
    private final Pool pool;
    private final long largestBytes;

    /** A lock with a queue: each reservation is above the limit, and so the only one. */
    private final Pool turns = new Pool(() -> 0, 0);

    /** The sorts that still hold their values after {@link FlowLimits#KEEP_RESERVATION}. */
    private final Set<Sort> slow = ConcurrentHashMap.newKeySet();

    /** @param executor runs short tasks, such as the read of one page */
    Sorts(Scheduler scheduler, NodeMemory memory, Executor executor) {
        this.scheduler = scheduler;
        this.executor = executor;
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
            Deadline deadline, Consumer<Pool> beforeWait, Function<Sort, CompletableFuture<T>> read) {
        return attempt(null, read)
                .exceptionallyCompose(failure -> Threads.unwrap(failure) instanceof LargeException
                        ? inTurn(deadline, beforeWait, read)
                        : CompletableFuture.failedFuture(failure));
    }

    private <T> CompletableFuture<T> inTurn(
            Deadline deadline, Consumer<Pool> beforeWait, Function<Sort, CompletableFuture<T>> read) {
        if (node.isHeapFull()) {
            throw FailureException.heapFull();
        }
        beforeWait.accept(pool);
        return reserve(turns, deadline)
                .thenCompose(turn -> reserve(pool, deadline)
                        .thenComposeAsync(memory -> attempt(memory, read), executor)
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

    private <T> CompletableFuture<T> attempt(
            Pool.@Nullable Reservation memory, Function<Sort, CompletableFuture<T>> read) {
        Sort sort = new Sort(memory);
        return DONE.thenCompose(now -> read.apply(sort)).whenComplete((result, failure) -> {
            if (failure != null) {
                sort.close();
            }
        });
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
        private long revision;
        private long newest;
        private boolean hasMore;

        private Scheduler.Timeout aging = () -> {};

        /** @param memory null if the sort does not have its turn */
        private Sort(Pool.@Nullable Reservation memory) {
            this.memory = memory;
        }

        /**
         * Reads the whole range, a page in each task. Fails if the records exceed the memory limit of a sort.
         *
         * @param at the revision to read; 0 for the newest
         */
        CompletableFuture<Void> run(
                KeyRange range, RangeFilter filter, long at, Function<ListRequest, ListResult.Page> pages) {
            Scan scan = new Scan(range, filter, at, pages);
            return Turns.until(scan::step, executor).whenComplete((done, failure) -> scan.release());
        }

        /** The state of {@link #run} between two pages. One thread at a time. */
        private final class Scan {
            private final KeyRange range;
            private final RangeFilter filter;
            private final Function<ListRequest, ListResult.Page> pages;
            private FilteredRecords filtered;
            private KeyRange rest;
            private long at;
            private long storeRevision;
            private boolean hasDroppedValues;

            /** Covers the records of a small sort while it waits for a thread. */
            private Pool.@Nullable Reservation waiting;

            Scan(KeyRange range, RangeFilter filter, long at, Function<ListRequest, ListResult.Page> pages) {
                this.range = range;
                this.filter = filter;
                this.pages = pages;
                this.filtered = new FilteredRecords(filter);
                this.rest = range;
                this.at = at;
            }

            /** Returns whether it has read the last page. */
            boolean step() {
                ListResult.Page page = pages.apply(filtered.request(rest, at));
                filtered.add(page);
                at = page.revision();
                storeRevision = storeRevision == 0 ? page.newest() : storeRevision;
                long held = filtered.bytesInMemory();
                KeyRange next = page.rest();
                if (!isLarge() && (held > FlowLimits.READ_BYTES || (next != null && !tryCover(held)))) {
                    throw new LargeException();
                } else if (held > largestBytes) {
                    restartWithKeys();
                    return false;
                } else if (next != null) {
                    rest = next;
                    return false;
                }
                finish(this);
                return true;
            }

            private boolean tryCover(long held) {
                if (waiting == null && held > FlowLimits.REQUEST_BYTES) {
                    waiting = pool.new Account().tryReserve(FlowLimits.READ_BYTES);
                    return waiting != null;
                }
                return true;
            }

            private void restartWithKeys() {
                if (hasDroppedValues || filter.keysOnly() || filter.target() == RangeFilter.Target.VALUE) {
                    throw tooLarge(largestBytes);
                }
                hasDroppedValues = true;
                filtered = new FilteredRecords(filter.withKeysOnly());
                rest = range;
            }

            void release() {
                if (waiting != null) {
                    waiting.close();
                }
            }
        }

        private synchronized void finish(Scan scan) {
            bytes = scan.filtered.bytesInMemory();
            if (memory != null) {
                memory.resize(bytes);
            }
            records = scan.filtered.take();
            count = scan.filtered.count();
            hasMore = scan.filtered.hasMore();
            revision = scan.at;
            newest = scan.storeRevision;
            if (scan.hasDroppedValues) {
                keepKeys();
            }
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

        /** The revision that was read. */
        synchronized long revision() {
            return revision;
        }

        /** The store's revision when the read began. */
        synchronized long newest() {
            return newest;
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
