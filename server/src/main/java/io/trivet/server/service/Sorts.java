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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sorts ranges by something other than the key, within the node's pool for that. A sort does not know its size in advance. So it grows while there is
 * room. If there is none, it frees all that it has, waits for half as much again, and begins anew. A result that its client is slow to read gives its
 * values up to those that wait, and keeps only the keys. Thread-safe.
 */
final class Sorts {

    private final Scheduler scheduler;
    private final Executor executor;
    private final Pool pool;
    private final long largestBytes;

    /** Those that still have their values after {@link FlowLimits#KEEP_RESERVATION}. */
    private final Set<Sort> slow = ConcurrentHashMap.newKeySet();

    /** @param executor runs sorts that have waited */
    Sorts(Scheduler scheduler, NodeMemory memory, Executor executor) {
        this.scheduler = scheduler;
        this.executor = executor;
        this.pool = memory.sorts();
        this.largestBytes = memory.budget().largestSortBytes();
    }

    private static final class NoRoomException extends RuntimeException {
        final long bytes;

        NoRoomException(long bytes) {
            super(null, null, false, false);
            this.bytes = bytes;
        }
    }

    /**
     * Runs a read that may sort, and repeats it once there is the memory that it has lacked.
     *
     * @param read closes the sort at last, unless it fails
     */
    <T> CompletableFuture<T> withMemory(Deadline deadline, Function<Sort, CompletableFuture<T>> read) {
        return attempt(new Sort(), deadline, read);
    }

    private <T> CompletableFuture<T> attempt(Sort sort, Deadline deadline, Function<Sort, CompletableFuture<T>> read) {
        return CompletableFuture.completedFuture(sort).thenCompose(read).exceptionallyCompose(failure -> {
            sort.close();
            if (!(Threads.unwrap(failure) instanceof NoRoomException lack)) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<Sort> granted = new CompletableFuture<>();
            Pool.Reservation place = pool.new Account()
                    .reserve(
                            Math.min(lack.bytes * 3 / 2, largestBytes),
                            held -> granted.completeAsync(() -> sort, executor));
            sort.holds(place);
            giveWay();
            return deadline.bound(granted, Sorts::late)
                    .whenComplete((same, late) -> {
                        if (late != null) {
                            sort.close();
                        }
                    })
                    .thenComposeAsync(same -> attempt(sort, deadline, read), executor);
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
        private List<byte[]> keys = List.of();

        /** Null if only their keys are kept. */
        private @Nullable List<Found> records;

        private long count;
        private boolean hasMore;

        /** Set once the values have turned out too large. */
        private boolean dropsValues;

        private Scheduler.Timeout aging = () -> {};

        private synchronized void holds(Pool.Reservation reservation) {
            memory = reservation;
        }

        /**
         * Reads the whole range. Blocks.
         *
         * @param revision as of which; 0 for the newest
         * @throws FailureException when it would take more than any sort may
         */
        synchronized void run(
                KeyRange range, RangeFilter filter, long revision, Function<ListRequest, ListResult.Page> pages) {
            stopAging();
            records = null;
            FilteredRecords filtered = new FilteredRecords(dropsValues ? filter.withKeysOnly() : filter);
            long at = revision;
            for (KeyRange rest = range; rest != null; ) {
                ListResult.Page page = pages.apply(filtered.request(rest, at));
                filtered.add(page);
                at = page.revision();
                rest = page.rest();
                if (filtered.bytesInMemory() > largestBytes) {
                    if (dropsValues || filter.keysOnly() || filter.target() == RangeFilter.Target.VALUE) {
                        throw tooLarge(largestBytes);
                    }
                    dropsValues = true;
                    throw new NoRoomException(pool.limit() / 4);
                }
                grow(filtered.bytesInMemory());
            }
            long bytes = filtered.bytesInMemory();
            List<Found> sorted = filtered.take();
            keys = sorted.stream().map(Found::key).toList();
            records = sorted;
            count = filtered.count();
            hasMore = filtered.hasMore();
            if (dropsValues) {
                keepKeys();
            } else if (memory != null) {
                memory.resize(bytes);
                aging = Deadline.after(FlowLimits.KEEP_RESERVATION, scheduler).then(() -> executor.execute(this::age));
            }
        }

        /** A request's own reservation covers a tiny result. */
        private void grow(long bytes) {
            if (memory == null && bytes > FlowLimits.REQUEST_BYTES) {
                memory = pool.new Account().tryReserve(bytes);
            }
            if (bytes > FlowLimits.REQUEST_BYTES && (memory == null || !memory.tryGrow(bytes))) {
                throw new NoRoomException(bytes);
            }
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
            boolean hadValues = records != null;
            stopAging();
            records = null;
            if (hadValues && memory != null) {
                memory.resize(keys.stream()
                        .mapToLong(key -> FlowLimits.SORTED_KEY_BYTES + key.length)
                        .sum());
            }
        }

        synchronized int size() {
            return keys.size();
        }

        synchronized byte[] key(int index) {
            return keys.get(index);
        }

        /** Null if only its key is kept. */
        synchronized @Nullable Found record(int index) {
            return records == null ? null : records.get(index);
        }

        /** How many records the range has. */
        synchronized long count() {
            return count;
        }

        /** Whether the limit has left some out. */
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

    /** The failure of a range that would take more than so many bytes of memory. */
    static FailureException tooLarge(long limit) {
        return new FailureException(
                new Failure.Invalid("answer_too_large", "an answer has at most " + limit + " bytes; set a limit"));
    }
}
