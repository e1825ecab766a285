package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.Family;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.StoreState;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records of ranges, and remembers how many it found in each span of about a thousand keys. The next count adds up the spans
 * within its range, and reads only the keys between them. Each first page of Kubernetes counts all records behind it.
 *
 * <p>All spans are of one revision. A count at a later one first corrects them by the changes since, or forgets them if these are too many
 * or compacted. So writes pay nothing, and nothing is stored. A count whose view is older than the spans reads all keys. A count
 * of the past is that of its view, corrected by {@link CountChanges}. Thread-safe; for the views of one database.
 */
public final class RangeCounts {
    static final int SPAN_KEYS = 1_000;

    /** A span that has grown beyond this is forgotten, so that the next count splits it. */
    private static final int MAX_SPAN_KEYS = 4 * SPAN_KEYS;

    /** Reading so many changes takes about as long as counting a span again. */
    private static final int CHANGES_A_SPAN = SPAN_KEYS / 8;

    /** Other counts wait while changes are read. */
    private static final int MAX_CHANGES = 50_000;

    /** Enough for tens of millions of keys. Beyond it all spans are forgotten. */
    private static final long MAX_BYTES = 8 << 20;

    /** What a span takes in memory beside its two keys, about. */
    private static final int SPAN_BYTES = 100;

    /** By their starts. None overlaps another. */
    private final TreeMap<byte[], Span> spans = new TreeMap<>(Arrays::compareUnsigned);

    /** Null where the past is counted key by key. */
    private final @Nullable CountChanges past;

    private long bytes;
    private long revision;

    /** Views from before this log index neither use spans nor add any. */
    private long firstIndex;

    /** @param end the first key behind it */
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

    /** For a transaction: where its pages end must not depend on what a replica has counted before. */
    public static RangeCounts none() {
        return new RangeCounts(null);
    }

    /** Must be called before a log entry becomes visible that changes records without a change in the history. */
    public synchronized void forgetBefore(long index) {
        firstIndex = index;
        clear();
    }

    /**
     * Counts at a revision that a view can read.
     *
     * @param state that of the view
     * @param maxKeys it stops soon after it has read so many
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

    /** Reads the keys of a range before a span, or all of them for null. */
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
        // Asked twice, so that the count of a small range reads no changes.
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

    /** Returns whether the spans are of the view's revision now. */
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

    /** Returns false where it gives up, as there are too many changes. */
    private boolean readChanges(View view, StoreState state) {
        int left = Math.min(MAX_CHANGES, spans.size() * CHANGES_A_SPAN);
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
        int more = change.keysMore();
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
