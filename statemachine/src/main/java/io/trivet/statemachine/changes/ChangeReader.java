package io.trivet.statemachine.changes;

import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.PastRecordFinder;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.StoreState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a page of changes from one view of the store. Single use, one thread.
 *
 * <p>A change holds the previous record, not the one that it wrote. The written record is in the key's next change or,
 * after the last change that was read, is the key's record at that moment.
 */
public final class ChangeReader {
    /**
     * A page stops after examining this many changes, or {@link #MAX_READ_BYTES}, so that the view is not held for
     * long. Changes that do not match count too.
     */
    private static final int MAX_STEPS = 20_000;

    private static final long MAX_READ_BYTES = 16 << 20;

    /** The current records of this many changes are looked up together. */
    private static final int LOOKUPS = 128;

    private record Found(long revision, int ordinal, Change change) {}

    private final View view;
    private final StoreState state;
    private final ChangesRequest request;
    private final List<Found> found = new ArrayList<>();

    /** With {@link #ordinal}, the position at which the next page begins. */
    private long revision;

    private int ordinal;

    private ChangeReader(View view, StoreState state, ChangesRequest request) {
        this.view = view;
        this.state = state;
        this.request = request;
    }

    public static ChangesResult read(View view, ChangesRequest request) {
        StoreState state = Meta.state(view);
        if (request.revision() <= state.compactedRevision()
                && request.revision() < state.firstChange(Meta.recalled(view))) {
            return new ChangesResult.Compacted(state.compactedRevision());
        } else if (request.revision() > state.revision()) {
            return new ChangesResult.Page(List.of(), request.revision(), request.ordinal());
        }
        return new ChangeReader(view, state, request).page();
    }

    private ChangesResult.Page page() {
        find();
        List<KeyChange> changes = new ArrayList<>();
        List<byte @Nullable []> next = nextRows();
        PastRecordFinder history = new PastRecordFinder(view, state::compactedRevision);
        LongValues values = new LongValues(view);
        Map<Integer, byte @Nullable []> current = Map.of();
        long bytes = 0;
        for (int i = 0; i < found.size(); i++) {
            Found at = found.get(i);
            if (bytes >= request.maxBytes()) {
                return upTo(at.revision(), at.ordinal(), changes);
            }
            if (i % LOOKUPS == 0) {
                current = currentRows(next, i, request.maxBytes() - bytes);
            }
            byte[] key = at.change().key();
            byte[] row = next.get(i);
            if (row == null && at.change().kind().leavesRecord()) {
                byte[] known = current.get(i);
                row = history.rowAt(
                        key,
                        known != null ? known : view.get(Family.LATEST, key),
                        Math.max(at.revision(), revision - 1));
            }
            KeyChange change = new KeyChange(at.revision(), at.ordinal(), at.change(), row);
            changes.add(change.whole(values));
            bytes += change.bytes();
        }
        return upTo(revision, ordinal, changes);
    }

    /** Looks up the keys of the next changes that lack their row. Returns what it has found, by the index of the change. */
    private Map<Integer, byte @Nullable []> currentRows(List<byte @Nullable []> written, int from, long maxBytes) {
        List<Integer> lacking = IntStream.range(from, Math.min(found.size(), from + LOOKUPS))
                .filter(i ->
                        written.get(i) == null && found.get(i).change().kind().leavesRecord())
                .boxed()
                .toList();
        List<byte[]> keys =
                lacking.stream().map(i -> found.get(i).change().key()).toList();
        Iterator<byte @Nullable []> rows =
                view.getSome(Family.LATEST, keys, maxBytes).iterator();
        Map<Integer, byte @Nullable []> current = new HashMap<>();
        lacking.forEach(i -> current.put(i, rows.next()));
        return current;
    }

    /**
     * Builds the page up to a position. Only its first revision may be split; any other moves to the next page as a
     * whole.
     */
    private ChangesResult.Page upTo(long next, int nextOrdinal, List<KeyChange> changes) {
        if (next == request.revision()) {
            return new ChangesResult.Page(changes, next, nextOrdinal);
        }
        changes.removeIf(change -> change.revision() == next);
        return new ChangesResult.Page(changes, next, 0);
    }

    private void find() {
        revision = state.revision() + 1;
        long bytes = 0;
        long wantedBytes = 0;
        int steps = 0;
        int revisions = 0;
        long last = 0;
        try (Cursor rows = view.rows(Family.CHANGES, Keys.change(request.revision(), request.ordinal()), null)) {
            for (; rows.hasRow(); rows.next()) {
                ByteBuffer place = ByteBuffer.wrap(rows.key());
                long at = place.getLong();
                byte[] row = rows.value();
                Change change = Change.decode(row);
                boolean isWanted = request.keys().test(change.key());
                boolean isOneMore = isWanted && at > last;
                if (steps >= MAX_STEPS
                        || bytes >= MAX_READ_BYTES
                        || wantedBytes >= request.maxBytes()
                        || (isOneMore && revisions == request.maxRevisions())) {
                    revision = at;
                    ordinal = place.getInt();
                    return;
                }
                if (isWanted) {
                    found.add(new Found(at, place.getInt(), change));
                    wantedBytes += row.length + RecordCodec.bytesApart(change.previous());
                    revisions += isOneMore ? 1 : 0;
                    last = at;
                }
                bytes += row.length;
                steps++;
            }
        }
    }

    /** The row that each change wrote, taken from the key's next change; null if that was not read. */
    private List<byte @Nullable []> nextRows() {
        List<byte @Nullable []> rows = new ArrayList<>(Collections.nCopies(found.size(), null));
        Map<KeyBytes, Change> later = new HashMap<>();
        for (int i = found.size() - 1; i >= 0; i--) {
            Change change = found.get(i).change();
            Change next = later.put(new KeyBytes(change.key()), change);
            rows.set(i, next == null ? null : next.previous());
        }
        return rows;
    }
}
