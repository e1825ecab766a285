package io.trivet.server.service;

import io.trivet.server.concurrent.Deadline;
import io.trivet.server.failure.FailureException;
import io.trivet.server.flow.FlowLimits;
import io.trivet.statemachine.HeldView;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.list.FilteredRecords;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.ListResult.Found;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a range that match a filter, a part at a time, all at one revision. So a response of any length
 * needs the memory of only one part. Its methods wait for the disk, and are for one thread at a time.
 */
public final class RangeReader implements AutoCloseable {

    private final ListService lists;
    private final PageCounts counts;
    private final HeldView view;
    private final KeyRange range;
    private final RangeFilter filter;

    private @Nullable Deadline deadline;
    private boolean skipsLongValues;
    private FilteredRecords filtered;
    private @Nullable KeyRange rest;

    /** Holds the records, if the range is sorted by something other than the key. */
    private final Sorts.Sort sort;

    /** How many records were read. */
    private long read;

    /** The key of the last record that was read; null before the first. */
    private byte @Nullable [] lastKey;

    /** The revision that is read, 0 before the first page. */
    private long revision;

    /** The store's revision, 0 before the first page. */
    private long newest;

    /** The number of records in the range, if that is known before its end. */
    private @Nullable Long known;

    /**
     * Records that were read together.
     *
     * @param bytes their approximate size in memory
     * @param after where the next part begins
     */
    public record Part(List<Found> records, long bytes, boolean isFirst, Position after) {
        public boolean isLast() {
            return after.isEnd();
        }
    }

    /** A position between two parts. It holds no records. */
    public static final class Position {
        private final FilteredRecords filtered;
        private final @Nullable KeyRange rest;
        private final long read;
        private final boolean isEnd;

        private Position(FilteredRecords filtered, @Nullable KeyRange rest, long read, boolean isEnd) {
            this.filtered = new FilteredRecords(filtered);
            this.rest = rest;
            this.read = read;
            this.isEnd = isEnd;
        }

        public boolean isStart() {
            return read == 0 && !isEnd;
        }

        public boolean isEnd() {
            return isEnd;
        }

        /** The length of the keys that it holds. */
        public long bytes() {
            return rest == null ? 0 : rest.boundBytes();
        }
    }

    /**
     * @param revision the revision to read; 0 for the newest
     * @param deadline for the first pass over the range; after that, the client sets the pace
     */
    RangeReader(
            ListService lists,
            PageCounts counts,
            HeldView view,
            KeyRange range,
            RangeFilter filter,
            long revision,
            Deadline deadline,
            Sorts.Sort sort) {
        this.sort = sort;
        this.lists = lists;
        this.counts = counts;
        this.view = view;
        this.range = range;
        this.filter = filter;
        this.revision = revision;
        this.deadline = deadline;
        this.filtered = new FilteredRecords(filter);
        this.rest = range;
    }

    /**
     * Reads the next part, which is one page of the store unless the range is sorted. So any part may be short or empty.
     * The records after the limit are counted in parts of their own: whether that takes one or many depends on caches, and
     * the parts with records must be the same in each pass.
     *
     * @param bytes the part ends at the latest with the record that brings it to about this size in memory
     * @throws FailureException when the revision cannot be read
     */
    public Part next(long bytes) {
        if (filtered.isSorted()) {
            return nextSorted(bytes);
        }
        boolean hasReadNothing = newest == 0;
        if (hasReadNothing && revision > 0 && filter.isPage()) {
            known = countByEarlierPage();
        }
        boolean isFirst = read == 0;
        if (known != null && filtered.detail() == Detail.COUNT) {
            rest = null;
        }
        readPage(Math.min(bytes, FlowLimits.PAGE_BYTES));
        long size = filtered.bytes();
        List<Found> items = filtered.take();
        read += items.size();
        byte[] last = items.isEmpty() ? lastKey : items.getLast().key();
        lastKey = last;
        if (isExhausted() && filter.isPage() && hasMore() && last != null) {
            counts.put(range.from(Arrays.copyOf(last, last.length + 1)), revision, count() - read);
        }
        return new Part(items, size, isFirst, new Position(filtered, rest, read, isExhausted()));
    }

    private Part nextSorted(long bytes) {
        if (known == null) {
            revision = sort.revision();
            newest = sort.newest();
            known = sort.count();
        }
        boolean isFirst = read == 0;
        FilteredRecords part = unfiltered();
        for (; read < sort.size() && part.bytes() < bytes; read++) {
            Found record = whole(sort.record((int) read));
            if (record != null) {
                part.add(record);
            } else {
                part.add(page(part.request(KeyRange.ofKey(sort.key((int) read)), revision)));
            }
        }
        rest = read < sort.size() ? range : null;
        long size = part.bytes();
        return new Part(part.take(), size, isFirst, new Position(filtered, rest, read, isExhausted()));
    }

    private FilteredRecords unfiltered() {
        return new FilteredRecords(filter.keysOnly() ? RangeFilter.ALL.withKeysOnly() : RangeFilter.ALL);
    }

    /** Reads the last record again that a part has had. Only for a range that is not sorted. */
    public Found lastRecord() {
        FilteredRecords one = unfiltered();
        one.add(page(one.request(KeyRange.ofKey(Objects.requireNonNull(lastKey)), revision)));
        return one.take().getFirst();
    }

    /** A record with its long value, unless those are skipped; null if it has to be looked up again. */
    private @Nullable Found whole(@Nullable Found record) {
        if (skipsLongValues || !(record instanceof ListResult.Unread unread)) {
            return record;
        }
        ReadBudget.spend(unread.valueLength());
        byte[] value = new byte[unread.valueLength()];
        return readValues(List.of(new HeldView.Gap(0, unread.value())), value)
                ? new ListResult.Row(unread.key(), unread.fields().withValue(value))
                : null;
    }

    /** Derives the range's count from an earlier page; null if this node has served none shortly before it. */
    private @Nullable Long countByEarlierPage() {
        PageCounts.Counted earlier = counts.find(range, revision);
        if (earlier == null) {
            return null;
        }
        KeyRange between = new KeyRange(earlier.range().start(), range.start());
        ListRequest request =
                new ListRequest(between, revision, false, Detail.COUNT, Folding.NONE, 1, FlowLimits.PAGE_BYTES);
        ListResult.Page skipped = lists.page(view::list, request, deadline);
        return skipped.rest() == null ? earlier.count() - skipped.count() : null;
    }

    private void readPage(long bytes) {
        KeyRange from = rest;
        if (from == null) {
            return;
        }
        ListResult.Page page = page(filtered.request(from, revision).withMaxBytes(bytes));
        filtered.add(page);
        rest = page.rest();
    }

    private ListResult.Page page(ListRequest request) {
        ListResult.Page page = lists.page(skipsLongValues ? view::outline : view::list, request, deadline);
        newest = newest == 0 ? page.newest() : newest;
        revision = page.revision();
        return page;
    }

    /** Whether everything was read. */
    private boolean isExhausted() {
        return rest == null;
    }

    /** Whether as many records were read as the limit allows. */
    public boolean isAtLimit() {
        return filtered.isFull();
    }

    /**
     * Sums a size over all remaining parts, in turns with the executor's other tasks.
     *
     * @param bytes how much to read in each turn
     * @param timeout for the whole sum, which takes longer than a short response
     */
    public CompletableFuture<Long> sum(Executor executor, long bytes, Duration timeout, ToLongFunction<Part> size) {
        deadline = lists.deadline(timeout);
        AtomicLong sum = new AtomicLong();
        BooleanSupplier step = () -> {
            sum.addAndGet(size.applyAsLong(next(bytes)));
            return isExhausted();
        };
        return CompletableFuture.supplyAsync(() -> Turns.until(step, executor), executor)
                .thenCompose(steps -> steps.thenApply(done -> sum.get()));
    }

    /**
     * Skips long values until {@link #goTo}: parts may have {@link ListResult.Unread} records, but keep their
     * boundaries.
     */
    public void skipLongValues() {
        skipsLongValues = true;
    }

    /** Copies values that were skipped into an array. Returns false if their part has to be read again, as a snapshot was installed. */
    public boolean readValues(List<HeldView.Gap> gaps, byte[] into) {
        return gaps.isEmpty() || lists.readValues(view, gaps, into);
    }

    /** Whether the range is sorted, and has had to wait for its turn for that. */
    public boolean isLargeSort() {
        return sort.isLarge();
    }

    /** The position before the first part. */
    public Position start() {
        return new Position(new FilteredRecords(filter), range, 0, false);
    }

    /**
     * Continues from another position, at the same revision and without a deadline. Parts of the same size have the
     * same records as before.
     */
    public void goTo(Position position) {
        deadline = null;
        skipsLongValues = false;
        known = isExhausted() ? (Long) count() : known; // so that the records after the limit are counted only once
        filtered = new FilteredRecords(position.filtered);
        rest = position.rest;
        read = position.read;
    }

    /** The store's revision when the read began; known after the first part. */
    public long newest() {
        return newest;
    }

    /** How many records the range has, selected or not; known after the last part. */
    public long count() {
        return known == null ? filtered.count() : known;
    }

    /** Whether the limit has left out matching records; known after the last part. */
    public boolean hasMore() {
        return sort.hasMore() || filtered.hasMore();
    }

    @Override
    public void close() {
        view.close();
        sort.close();
    }
}
