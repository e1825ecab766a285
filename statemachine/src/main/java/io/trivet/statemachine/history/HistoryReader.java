package io.trivet.statemachine.history;

import io.trivet.statemachine.changes.ChangePosition;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.PastRecordFinder;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RevisionTimes;
import io.trivet.statemachine.storage.Stamp;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.Version;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads a page of history from one view of the store. Single use, one thread.
 *
 * <p>There are two ways to the changes of a range. A scan of {@code changes} is quick for a range that has many of the store's writes.
 * The chains of its keys' versions cost the same however much else was written, but each key must be looked at. So a page scans a while, and
 * then merges the chains if the range has few keys. Otherwise it ends early, perhaps empty. A single key needs no scan.
 */
public final class HistoryReader {
    /** The limits on the changes that a page scans, and on the keys that it merges. */
    private static final int MAX_ROWS = 10_000;

    private static final long MAX_BYTES = 4 << 20;

    private static final Comparator<Head> NEWEST_FIRST = Comparator.comparingLong(
                    (Head head) -> head.position().revision())
            .thenComparingInt(head -> head.position().ordinal())
            .reversed();

    /** The newest change of a key that the page does not have yet. */
    private record Head(byte[] key, ChangePosition position) {}

    private final View view;
    private final StoreState state;
    private final HistoryRequest request;
    private final PastRecordFinder past;
    private final LongValues values;
    private final List<HistoryPage.Item> items = new ArrayList<>();

    /** For each key on the page, the row that its oldest change there has superseded. Its next older change wrote that row. */
    private final Map<KeyBytes, byte @Nullable []> superseded = new HashMap<>();

    /** All changes from this position on are dealt with. */
    private ChangePosition before;

    private long bytes;

    private HistoryReader(View view, HistoryRequest request) {
        this.view = view;
        this.state = Meta.state(view);
        this.request = request;
        this.past = new PastRecordFinder(view, state::compactedRevision);
        this.values = new LongValues(view);
        this.before = request.before().revision() > state.revision()
                ? new ChangePosition(state.revision() + 1, 0)
                : request.before();
    }

    public static HistoryPage read(View view, HistoryRequest request) {
        return new HistoryReader(view, request).page();
    }

    private HistoryPage page() {
        KeyRange range = request.range();
        boolean isComplete = before.revision() <= state.compactedRevision()
                || (range.isKey() ? merge(List.of(range.start())) : scan() || (!isFull() && mergeIfFew(range)));
        RevisionTimes.Moment oldest = RevisionTimes.oldest(view);
        long compacted = state.compactedRevision();
        return new HistoryPage(
                state.revision(),
                items,
                isComplete ? null : before,
                compacted,
                oldest != null && oldest.revision() == compacted ? oldest.millis() : 0);
    }

    private boolean isFull() {
        return items.size() == request.limit() || bytes >= request.maxBytes();
    }

    /** Returns whether it has reached the end of the history. */
    private boolean scan() {
        byte[] first = Keys.change(state.compactedRevision() + 1, 0);
        try (Cursor rows = view.rows(Family.CHANGES, first, Keys.change(before.revision(), before.ordinal()))) {
            rows.toLast();
            for (long count = 0, scanned = 0;
                    rows.hasRow() && count < MAX_ROWS && scanned < MAX_BYTES && !isFull();
                    count++) {
                ByteBuffer position = ByteBuffer.wrap(rows.key());
                before = new ChangePosition(position.getLong(), position.getInt());
                byte[] row = rows.value();
                scanned += row.length;
                Change change = Change.decode(row);
                if (request.range().contains(change.key())) {
                    add(change);
                }
                rows.previous();
            }
            return !rows.hasRow();
        }
    }

    /** Merges the chains of all keys that have a record or a retained deletion, unless they are too many. */
    private boolean mergeIfFew(KeyRange range) {
        Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        byte[] end = range.end();
        try (Cursor current = view.rows(Family.LATEST, range.start(), end);
                Cursor noted = view.rows(
                        Family.HISTORY,
                        Keys.firstHistory(range.start()),
                        end == null ? null : Keys.firstHistory(end))) {
            for (long keyBytes = 0; current.hasRow() || noted.hasRow(); ) {
                byte[] key = current.hasRow() ? current.key() : Keys.historyKey(noted.key());
                keyBytes += keys.add(key) ? key.length : 0;
                if (keys.size() > MAX_ROWS || keyBytes > MAX_BYTES) {
                    return false;
                } else if (current.hasRow()) {
                    current.next();
                } else {
                    noted.seek(Keys.history(key, 0));
                }
            }
        }
        return merge(keys);
    }

    /** Returns whether the keys have no further change. */
    private boolean merge(Collection<byte[]> keys) {
        Queue<Head> heads = new PriorityQueue<>(NEWEST_FIRST);
        for (byte[] key : keys) {
            ChangePosition newest = lastChange(key, before.revision());
            offer(
                    heads,
                    key,
                    newest == null || newest.isBefore(before) ? newest : lastChange(key, before.revision() - 1));
        }
        while (!heads.isEmpty() && !isFull()) {
            Head head = heads.remove();
            before = head.position();
            byte[] row = view.get(Family.CHANGES, Keys.change(before.revision(), before.ordinal()));
            if (row == null) {
                throw new StoreException("the store has lost the change of revision " + before.revision());
            }
            Change change = Change.decode(row);
            add(change);
            offer(heads, head.key(), lastChange(head.key(), before.revision() - 1, change.previous()));
        }
        return heads.isEmpty();
    }

    private void offer(Queue<Head> heads, byte[] key, @Nullable ChangePosition position) {
        if (position != null && position.revision() > state.compactedRevision()) {
            heads.add(new Head(key, position));
        }
    }

    private @Nullable ChangePosition lastChange(byte[] key, long revision) {
        return lastChange(key, revision, rowAt(key, revision));
    }

    /**
     * Finds a key's last change up to a revision. It wrote the key's row at that revision. If there was none, it is a deletion, and each
     * retained one has a note.
     */
    private @Nullable ChangePosition lastChange(byte[] key, long revision, byte @Nullable [] row) {
        if (row != null) {
            Version version = Version.of(row);
            return new ChangePosition(version.modRevision(), version.ordinal());
        }
        try (Cursor notes = view.rows(Family.HISTORY, Keys.history(key, revision), Keys.history(key, 0))) {
            return notes.hasRow()
                    ? new ChangePosition(Keys.historyRevision(notes.key()), Change.ordinal(notes.value()))
                    : null;
        }
    }

    private byte @Nullable [] rowAt(byte[] key, long revision) {
        return past.rowAt(key, view.get(Family.LATEST, key), revision);
    }

    /** Adds the change at {@link #before} to the page. */
    private void add(Change change) {
        byte[] key = change.key();
        byte[] previous = change.previous();
        byte[] row = superseded.put(new KeyBytes(key), previous);
        KeyRecord record = null;
        if (change.kind().leavesRecord()) {
            row = Objects.requireNonNull(row == null ? rowAt(key, before.revision()) : row);
            record = request.withValues() ? values.record(row) : RecordCodec.decodeWithoutValue(row);
            bytes += record.value().length;
        }
        bytes += key.length + (previous == null ? 0 : previous.length);
        items.add(new HistoryPage.Item(before.revision(), stamp(change, record), change.kind(), key, record));
    }

    /** A revision from before {@link Level#STAMPS} has its time only in the records that it wrote. */
    private Stamp stamp(Change change, @Nullable KeyRecord record) {
        Stamp stamp = before.ordinal() == 0 ? change.stamp() : Stamp.of(view, before.revision());
        return stamp != null ? stamp : new Stamp(record == null ? 0 : record.modifiedMillis(), "");
    }
}
