package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.StoreState;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records of ranges, and caches the count of each span of about a thousand keys. The next count adds up the
 * spans within its range, and reads only the keys between them. Kubernetes needs this: the first page of each of its
 * lists counts all records after it.
 *
 * <p>All spans are valid at one revision. A count at a later one first corrects them by the changes since, or drops
 * them if these are too many or compacted. So writes pay nothing, and nothing is stored. A count whose view is older
 * than the spans reads all keys. A count at a past revision is the view's count, corrected by {@link CountChanges}.
 * Thread-safe; for the views of one database.
 */
public final class RangeCounts {
    static final int SPAN_KEYS = 1_000;

    /** A span that has grown beyond this is dropped, so that the next count splits it. */
    private static final int MAX_SPAN_KEYS = 4 * SPAN_KEYS;

    /** Reading this many changes takes about as long as counting a span again. */
    private static final int CHANGES_PER_SPAN = SPAN_KEYS / 8;

    /** The maximum number of changes read at once. Other counts block meanwhile. */
    private static final int MAX_CHANGES = 50_000;

    /** The memory limit, enough for tens of millions of keys. Beyond it all spans are dropped. */
    private static final long MAX_BYTES = 8 << 20;

    /** The approximate memory of a span, excluding its two keys. */
    private static final int SPAN_BYTES = 100;

    /** The spans by start key. None overlaps another. */
    private final TreeMap<byte[], Span> spans = new TreeMap<>(Arrays::compareUnsigned);

    /** Corrects counts at past revisions; null if those are counted key by key. */
    private final @Nullable CountChanges past;

    private long bytes;
    private long revision;

    /** Views from before this log index neither use spans nor add any. */
    private long firstIndex;

    /** @param end the exclusive end */
    private record Span(byte[] start, byte[] end, int keys) {
        KeyRange range() {
            return new KeyRange(start, end);
        }

        int bytes() {
            return SPAN_BYTES + start.length + end.length;
        }
    }

    /** @param rest the part of the range that is not counted yet; null for none */
    record Counted(long count, @Nullable KeyRange rest) {}

    public RangeCounts() {
        this(new CountChanges());
    }

    private RangeCounts(@Nullable CountChanges past) {
        this.past = past;
    }

    /**
     * An empty instance for a transaction, whose page boundaries must not depend on what a replica has counted before.
     */
    public static RangeCounts none() {
        return new RangeCounts(null);
    }

    /**
     * Drops all spans. Must be called before a log entry becomes visible that changes records without writing history.
     */
    public synchronized void invalidateBefore(long index) {
        firstIndex = index;
        clear();
    }

    /**
     * Counts at a revision that a view can read.
     *
     * @param state the view's state
     * @param maxKeys it stops soon after reading this many keys
     * @return null if the keys have to be walked, as too much has changed since
     */
    @Nullable Counted count(View view, StoreState state, KeyRange range, long at, int maxKeys) {
        if (at == state.revision()) {
            return count(view, state, range, maxKeys);
        } else if (past == null) {
            return null;
        }
        Counted now = count(view, state, range, maxKeys);
        KeyRange rest = now.rest();
        KeyRange counted = rest == null ? range : new KeyRange(range.start(), rest.start());
        Long added = past.addedSince(at, view, state, counted, now.count());
        return added == null ? null : new Counted(now.count() - added, rest);
    }

    private Counted count(View view, StoreState state, KeyRange range, int maxKeys) {
        long known = 0;
        long scanned = 0;
        for (KeyRange rest = range; !rest.isEmpty(); ) {
            Span next = nextSpan(view, state, rest);
            if (next == null || !Arrays.equals(next.start(), rest.start())) {
                Counted gap = scan(view, state, rest, next, maxKeys - scanned);
                scanned += gap.count();
                if (next == null || gap.rest() != null) {
                    return new Counted(known + scanned, gap.rest());
                }
            }
            known += next.keys();
            rest = rest.from(next.end());
        }
        return new Counted(known + scanned, null);
    }

    /** Counts the keys of a range up to a span, or to the range's end for null, and caches spans for them. */
    private Counted scan(View view, StoreState state, KeyRange range, @Nullable Span next, long maxKeys) {
        long count = 0;
        byte[] start = range.start();
        try (Cursor rows = view.rows(Family.LATEST, start, next == null ? range.end() : next.start())) {
            while (rows.hasRow() && count < maxKeys) {
                int keys = rows.skip(SPAN_KEYS);
                count += keys;
                if (rows.hasRow()) {
                    add(view, state, new Span(start, rows.key(), keys));
                    start = rows.key();
                } else if (next != null) {
                    add(view, state, new Span(start, next.start(), keys));
                }
            }
            return new Counted(count, rows.hasRow() ? range.from(start) : null);
        }
    }

    /** The first span within a range, at the view's revision. Null also if the spans are newer than the view. */
    private synchronized @Nullable Span nextSpan(View view, StoreState state, KeyRange range) {
        // Checked before advancing too, so that the count of a small range reads no changes.
        return firstWithin(range) != null && advanceTo(view, state) ? firstWithin(range) : null;
    }

    private @Nullable Span firstWithin(KeyRange range) {
        Map.Entry<byte[], Span> first = spans.ceilingEntry(range.start());
        return first != null && range.contains(first.getValue().range()) ? first.getValue() : null;
    }

    private synchronized void add(View view, StoreState state, Span span) {
        if (overlaps(span) || !advanceTo(view, state)) {
            return;
        }
        if (bytes + span.bytes() > MAX_BYTES) {
            clear();
        }
        spans.put(span.start(), span);
        bytes += span.bytes();
    }

    private boolean overlaps(Span span) {
        Map.Entry<byte[], Span> last = spans.lowerEntry(span.end());
        return last != null && Arrays.compareUnsigned(last.getValue().end(), span.start()) > 0;
    }

    /** Advances the spans to the view's revision. Returns whether they are valid at that revision now. */
    private boolean advanceTo(View view, StoreState state) {
        if (state.appliedIndex() < firstIndex) {
            return false;
        }
        if (revision < state.revision()) {
            boolean isCorrected = false;
            try {
                isCorrected = revision >= state.compactedRevision() && readChanges(view, state);
            } finally {
                if (!isCorrected) {
                    clear();
                }
            }
            revision = state.revision();
        }
        return revision == state.revision();
    }

    /** Corrects the spans by the changes since their revision. Returns false if there are too many. */
    private boolean readChanges(View view, StoreState state) {
        int left = Math.min(MAX_CHANGES, spans.size() * CHANGES_PER_SPAN);
        if (state.revision() - revision > left) {
            return false;
        }
        try (Cursor changes = view.rows(Family.CHANGES, Keys.change(revision + 1, 0), null)) {
            for (; changes.hasRow() && left > 0; changes.next()) {
                byte[] row = changes.value();
                correct(Change.decode(row));
                left -= 1 + row.length / LongValues.MIN_BYTES; // below level 8, long values are in the rows
            }
            return !changes.hasRow();
        }
    }

    private void correct(Change change) {
        int more = change.keyDelta();
        Map.Entry<byte[], Span> before = more == 0 ? null : spans.floorEntry(change.key());
        if (before == null || !before.getValue().range().contains(change.key())) {
            return;
        }
        Span span = before.getValue();
        if (span.keys() + more > MAX_SPAN_KEYS) {
            spans.remove(span.start());
            bytes -= span.bytes();
        } else {
            spans.put(span.start(), new Span(span.start(), span.end(), span.keys() + more));
        }
    }

    private void clear() {
        spans.clear();
        bytes = 0;
    }
}
