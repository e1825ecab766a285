package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult.Entry;
import io.trivet.statemachine.list.ListResult.Folder;
import io.trivet.statemachine.list.ListResult.Found;
import io.trivet.statemachine.list.ListResult.Item;
import io.trivet.statemachine.list.ListResult.Row;
import io.trivet.statemachine.list.ListResult.Unread;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RecordFields;
import io.trivet.statemachine.storage.StoreState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds one page of a list from one view of the store. Single use, one thread. */
public final class Lister {
    /** A page stops after examining this many keys, listed or not, so that the view is not held for long. */
    private static final int MAX_STEPS = 20_000;

    private final View view;
    private final RangeCounts counts;
    private final ListRequest request;
    private final Decoder decoder;
    private final List<Entry> entries = new ArrayList<>();
    private long count;
    private long bytes;

    /** Builds the entry for a key and its row. It reads a value only if that is requested. */
    private interface Decoder {
        Found decode(byte[] key, byte[] row);
    }

    private Lister(View view, RangeCounts counts, ListRequest request, Decoder decoder) {
        this.view = view;
        this.counts = counts;
        this.request = request;
        this.decoder = decoder;
    }

    /**
     * Lists records as {@link Item}s.
     *
     * @param time the clock by which records expire
     */
    public static ListResult list(View view, RangeCounts counts, ClusterTime time, ListRequest request) {
        LongValues values = new LongValues(view);
        Function<byte[], KeyRecord> record =
                request.detail() == Detail.RECORD ? values::record : RecordCodec::decodeWithoutValue;
        return list(
                view,
                counts,
                request,
                (key, row) -> new Item(key, ExpiryRows.withExpiry(view, time, record.apply(row))));
    }

    /** Lists records as {@link Row}s. */
    public static ListResult rows(View view, RangeCounts counts, ListRequest request) {
        return list(view, counts, request, asRow(view, request));
    }

    private static Decoder asRow(View view, ListRequest request) {
        LongValues values = new LongValues(view);
        Function<byte[], RecordFields> fields = request.detail() == Detail.RECORD
                ? values::fields
                : row -> RecordCodec.fields(row).withoutValue();
        return (key, row) -> new Row(key, fields.apply(row));
    }

    /** Lists like {@link #rows}, with the same pages, but a record whose value is stored apart is {@link Unread}. */
    public static ListResult outline(View view, RangeCounts counts, ListRequest request) {
        return list(view, counts, request, asOutline(view, request));
    }

    private static Decoder asOutline(View view, ListRequest request) {
        if (request.detail() != Detail.RECORD) {
            return asRow(view, request);
        }
        return (key, row) -> RecordCodec.isValueApart(row)
                ? new Unread(key, RecordCodec.fields(row), LongValues.ref(row))
                : new Row(key, RecordCodec.fields(row));
    }

    /**
     * Lists like {@link #outline} for a sort. If an order can serve the filter, the only page counts all records, but has only
     * the selected one, and the next one to show that there are more.
     */
    public static ListResult outline(
            View view, RangeCounts counts, ViewedOrders orders, ListRequest request, RangeFilter filter) {
        if (request.revision() == 0 && CreationOrder.serves(request.range(), filter)) {
            StoreState state = Meta.state(view);
            CreationOrder.First first = orders.first(view, state, request.range(), filter, 2);
            if (first != null) {
                Decoder decoder = asOutline(view, request);
                List<Entry> entries = first.keys().stream()
                        .<Entry>map(key -> decoder.decode(key, Objects.requireNonNull(view.get(Family.LATEST, key))))
                        .toList();
                return new ListResult.Page(state.revision(), state.revision(), entries, first.count(), null);
            }
        }
        return outline(view, counts, request);
    }

    private static ListResult list(View view, RangeCounts counts, ListRequest request, Decoder decoder) {
        StoreState state = Meta.state(view);
        long revision = request.revision() == 0 ? state.revision() : request.revision();
        if (revision > state.revision()) {
            return new ListResult.Future(state.revision());
        } else if (revision < state.compactedRevision()) {
            return new ListResult.Compacted(state.compactedRevision());
        }
        return new Lister(view, counts, request, decoder).page(state, revision);
    }

    private ListResult.Page page(StoreState state, long revision) {
        if (request.range().isEmpty()) {
            return new ListResult.Page(revision, state.revision(), entries, 0, null);
        }
        RangeCounts.Counted counted =
                isPlainCount() ? counts.count(view, state, request.range(), revision, MAX_STEPS) : null;
        KeyRange rest;
        if (counted != null) {
            count = counted.count();
            rest = counted.rest();
        } else {
            try (RangeWalk walk = new RangeWalk(view, state, request, revision, MAX_STEPS)) {
                rest = fill(walk);
            }
        }
        return new ListResult.Page(revision, state.revision(), entries, count, rest);
    }

    private boolean isPlainCount() {
        return request.detail() == Detail.COUNT
                && !request.reverse()
                && request.folding().delimiter().length == 0;
    }

    /** Fills the page, and returns the range that is left for the next one. */
    private @Nullable KeyRange fill(RangeWalk walk) {
        boolean hasPassedKeys = false;
        while (walk.next()) {
            byte[] row = walk.row();
            if ((isFull() && row != null) || (walk.hasExceededSteps() && hasPassedKeys)) {
                return request.reverse()
                        ? request.range().upTo(walk.key())
                        : request.range().from(walk.key());
            } else if (row != null) {
                add(walk, row);
            }
            hasPassedKeys = true;
        }
        return null;
    }

    private boolean isFull() {
        return request.detail() != Detail.COUNT && (count >= request.limit() || bytes >= request.maxBytes());
    }

    private void add(RangeWalk walk, byte[] row) {
        count++;
        byte[] folder = folder(walk.key());
        if (folder != null) {
            walk.skip(folder);
        }
        if (request.detail() == Detail.COUNT) {
            return;
        } else if (folder != null) {
            bytes += folder.length;
            entries.add(new Folder(folder));
            return;
        }
        Found found = decoder.decode(walk.key(), row);
        bytes += walk.key().length + found.valueLength();
        entries.add(found);
    }

    /** The folder that a key is in; null when it is in none. */
    private byte @Nullable [] folder(byte[] key) {
        Folding folding = request.folding();
        byte[] delimiter = folding.delimiter();
        if (delimiter.length == 0) {
            return null;
        }
        for (int at = folding.prefixLength(); at + delimiter.length <= key.length; at++) {
            if (Arrays.equals(key, at, at + delimiter.length, delimiter, 0, delimiter.length)) {
                return Arrays.copyOf(key, at + delimiter.length);
            }
        }
        return null;
    }
}
