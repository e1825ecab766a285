package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult.Entry;
import io.trivet.statemachine.list.ListResult.Found;
import io.trivet.statemachine.list.ListResult.Item;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordFields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Receives the records of a range one by one, and keeps those that a {@link RangeFilter} selects, up to its limit. One
 * thread.
 *
 * <p>This reads a range from a store, a page at a time:
 *
 * <pre>{@code
 * FilteredRecords filtered = new FilteredRecords(filter);
 * for (KeyRange rest = range; rest != null; ) {
 *     ListRequest next = filtered.request(rest, revision);
 *     ListResult.Page page = (ListResult.Page) store.view(view -> view.list(next));
 *     filtered.add(page);
 *     revision = page.revision();
 *     rest = page.rest();
 * }
 * }</pre>
 */
public final class FilteredRecords {
    private static final int PAGE_RECORDS = 1_000;
    private static final long PAGE_BYTES = 1 << 20;

    /** The approximate memory of a record, excluding its key, value and content type. */
    private static final long ITEM_BYTES = 200;

    private final RangeFilter filter;
    private final long limit;

    /** Whether the records must be sorted, as they do not arrive in the requested order. */
    private final boolean isSorted;

    private final Comparator<Found> order;

    /**
     * The selected records. With sorting and a limit, this is a heap with the last record on top, so that a better one
     * can replace it.
     */
    private final Collection<Found> kept;

    /** How many records {@link #take} has removed. */
    private long taken;

    private long count;
    private boolean more;
    private long bytes;
    private long unreadBytes;

    public FilteredRecords(RangeFilter filter) {
        this.filter = filter;
        this.limit = filter.limit() == 0 ? Long.MAX_VALUE : filter.limit();
        this.isSorted = filter.target() != Target.KEY;
        this.order = order(filter);
        this.kept = isSorted && filter.limit() > 0 ? new PriorityQueue<>(order.reversed()) : new ArrayList<>();
    }

    /** Continues from another instance, whose records must all have been taken. */
    public FilteredRecords(FilteredRecords other) {
        this(other.filter);
        taken = other.taken;
        count = other.count;
        more = other.more;
    }

    private static Comparator<Found> order(RangeFilter filter) {
        Comparator<Found> byTarget = switch (filter.target()) {
            case KEY -> Comparator.comparing(Found::key, Arrays::compareUnsigned);
            case VERSION -> Comparator.comparingLong(found -> found.fields().version());
            case CREATE -> Comparator.comparingLong(found -> found.fields().createRevision());
            case MOD -> Comparator.comparingLong(found -> found.fields().modRevision());
            case VALUE -> Comparator.comparing(Found::fields, RecordFields::compareValue);
        };
        return (filter.order() == Order.DESCENDING ? byTarget.reversed() : byTarget)
                .thenComparing(Found::key, Arrays::compareUnsigned);
    }

    /** Whether the records must be sorted, so that no part of the response is known before the last record is read. */
    public boolean isSorted() {
        return isSorted;
    }

    /** Whether the records must arrive in descending key order. */
    public boolean isReverse() {
        return !isSorted && filter.order() == Order.DESCENDING;
    }

    /** How much of the next records it needs. */
    public Detail detail() {
        if (filter.countOnly() || (!isSorted && more)) {
            return Detail.COUNT;
        }
        return filter.keysOnly() && filter.target() != Target.VALUE ? Detail.WITHOUT_VALUE : Detail.RECORD;
    }

    /**
     * Builds the request for the next page.
     *
     * @param rest the remainder of the range
     * @param revision the revision of the first page; 0 for the newest
     */
    public ListRequest request(KeyRange rest, long revision) {
        // One extra record shows whether there are more.
        long records = isSorted ? PAGE_RECORDS : Math.min(PAGE_RECORDS, limit - taken - kept.size()) + 1;
        return new ListRequest(rest, revision, isReverse(), detail(), Folding.NONE, (int) records, PAGE_BYTES);
    }

    /** Adds a page that was read with {@link #request}. */
    public void add(ListResult.Page page) {
        for (Entry entry : page.entries()) {
            add((Found) entry);
        }
        count += page.count() - page.entries().size();
    }

    /** Counts records that it need not see; see {@link #detail}. */
    public void addCount(long records) {
        count += records;
    }

    public void add(byte[] key, KeyRecord record) {
        add(new Item(key, record));
    }

    public void add(Found found) {
        count++;
        if (filter.countOnly() || !isWanted(found.fields())) {
            return;
        }
        Found item = detail() == Detail.RECORD ? found : found.withoutValue();
        if (isFull()) {
            more = true;
            if (!(kept instanceof PriorityQueue<Found> sorted) || order.compare(item, sorted.element()) >= 0) {
                return;
            }
            Found last = sorted.remove();
            bytes -= bytes(last);
            unreadBytes -= unreadBytes(last);
        }
        kept.add(item);
        bytes += bytes(item);
        unreadBytes += unreadBytes(item);
    }

    /** Whether the limit is reached. */
    public boolean isFull() {
        return taken + kept.size() >= limit;
    }

    private boolean isWanted(RecordFields record) {
        return isWithin(record.modRevision(), filter.minModRevision(), filter.maxModRevision())
                && isWithin(record.createRevision(), filter.minCreateRevision(), filter.maxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private static long bytes(Found found) {
        return ITEM_BYTES
                + found.key().length
                + found.valueLength()
                + found.fields().contentTypeLength();
    }

    /** The approximate size of the records that it currently keeps. */
    public long bytes() {
        return bytes;
    }

    /** The part of {@link #bytes} that is in memory: without {@link ListResult.Unread} values. */
    public long bytesInMemory() {
        return bytes - unreadBytes;
    }

    private static long unreadBytes(Found found) {
        return (long) found.valueLength() - found.fields().valueLength();
    }

    /** The selected records, in the requested order. Only {@link Item}s may have been added. */
    public List<Item> items() {
        return selected().stream().map(Item.class::cast).toList();
    }

    private List<Found> selected() {
        List<Found> items = new ArrayList<>(kept);
        if (isSorted) {
            items.sort(order);
        }
        if (filter.keysOnly()) {
            items.replaceAll(Found::withoutValue);
        }
        return items;
    }

    /**
     * Removes and returns the records selected so far, in the requested order. If it {@link #isSorted}, call this only
     * at the end.
     */
    public List<Found> take() {
        List<Found> items = selected();
        taken += items.size();
        kept.clear();
        bytes = 0;
        unreadBytes = 0;
        return items;
    }

    /** How many records the range has, selected or not. */
    public long count() {
        return count;
    }

    /** Whether the limit has cut off matching records. */
    public boolean hasMore() {
        return more;
    }
}
