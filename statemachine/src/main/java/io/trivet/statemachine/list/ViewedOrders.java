package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.list.CreationOrder.First;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.Version;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link CreationOrder}s that reads have asked for. As in {@link RangeCounts}, an order is valid at one revision, and
 * a read at a later one first corrects it by the changes since. So writes pay nothing, and never wait for a read. Views
 * overtake each other, so the last corrections can be undone. Thread-safe; for the views of one database.
 */
public final class ViewedOrders {
    /** How much memory of an order is for undoing corrections. */
    private static final long MAX_UNDO_BYTES = 128 << 10;

    /** The approximate memory of a correction, excluding its key. */
    private static final int CORRECTION_BYTES = 64;

    private final Map<KeyRange, Cached> orders = new HashMap<>();
    private long memoryBytes;

    /** Views from before this log index neither use orders nor add any. */
    private long firstIndex;

    /** A key that a revision has added to a range, or removed. */
    private record Correction(long revision, byte[] key, long createRevision, boolean isAdded) {
        long bytes() {
            return (long) CORRECTION_BYTES + key.length;
        }
    }

    /** An order at one revision. */
    private static final class Cached {
        private final CreationOrder order;
        private final Deque<Correction> corrections = new ArrayDeque<>();
        private long undoBytes;
        private long revision;

        /** The oldest revision to which it can go back. */
        private long oldest;

        Cached(CreationOrder order, long revision) {
            this.order = order;
            this.revision = revision;
            this.oldest = revision;
        }

        long memoryBytes() {
            return order.memoryBytes() + undoBytes;
        }

        /** Returns false if a scan is needed, or quicker. The order is then not valid any more. */
        boolean moveTo(View view, StoreState state) {
            if (state.revision() > revision && !(revision >= state.compactedRevision() && readChanges(view))) {
                return false;
            }
            revision = state.revision();
            while (!corrections.isEmpty() && corrections.getLast().revision() > revision) {
                Correction last = corrections.removeLast();
                undoBytes -= last.bytes();
                apply(last, !last.isAdded());
            }
            return true;
        }

        private boolean readChanges(View view) {
            try (Cursor changes = view.rows(Family.CHANGES, Keys.change(revision + 1, 0), null)) {
                for (int left = order.count(); changes.hasRow() && left > 0; changes.next(), left--) {
                    correct(ByteBuffer.wrap(changes.key()).getLong(), Change.decode(changes.value()));
                }
                return !changes.hasRow();
            }
        }

        private void correct(long at, Change change) {
            byte[] previous = change.previous();
            if (!order.range().contains(change.key()) || (change.kind() == Change.Kind.PUT && previous != null)) {
                return;
            }
            if (previous != null) {
                correct(new Correction(at, change.key(), Version.of(previous).createRevision(), false));
            }
            if (change.kind().leavesRecord()) {
                correct(new Correction(at, change.key(), at, true));
            }
        }

        private void correct(Correction correction) {
            apply(correction, correction.isAdded());
            corrections.addLast(correction);
            undoBytes += correction.bytes();
            while (undoBytes > MAX_UNDO_BYTES) {
                Correction first = corrections.removeFirst();
                undoBytes -= first.bytes();
                oldest = first.revision();
            }
        }

        private void apply(Correction correction, boolean adds) {
            if (adds) {
                order.add(correction.key(), correction.createRevision());
            } else {
                order.remove(correction.key(), correction.createRevision());
            }
        }
    }

    /** Drops all orders. Must be called before a log entry becomes visible that changes records without writing history. */
    public synchronized void invalidateBefore(long index) {
        firstIndex = index;
        clear();
    }

    /**
     * Finds up to {@code max} keys in a filter's order; null if the range is too large.
     *
     * @param state the view's state
     */
    public @Nullable First first(View view, StoreState state, KeyRange range, RangeFilter filter, int max) {
        First known = cached(view, state, range, filter, max);
        if (known != null) {
            return known;
        }
        Cursor rows = view.rows(Family.LATEST, range.start(), range.end());
        CreationOrder order = CreationOrder.scan(range, rows, new CreationOrder.Size(), () -> {});
        if (order == null) {
            return null;
        }
        First found = order.first(filter, max);
        if (order.count() >= CreationOrder.MIN_KEYS) {
            keep(new Cached(order, state.revision()), state);
        }
        return found;
    }

    private synchronized @Nullable First cached(
            View view, StoreState state, KeyRange range, RangeFilter filter, int max) {
        Cached known = orders.get(range);
        if (known == null || state.revision() < known.oldest || state.appliedIndex() < firstIndex) {
            return null;
        }
        orders.remove(range); // a read that fails may leave it half corrected
        memoryBytes -= known.memoryBytes();
        if (!known.moveTo(view, state)) {
            return null;
        }
        keep(known, state);
        return known.order.first(filter, max);
    }

    private synchronized void keep(Cached cached, StoreState state) {
        KeyRange range = cached.order.range();
        if (state.appliedIndex() < firstIndex
                || orders.containsKey(range)
                || cached.memoryBytes() > CreationOrder.MAX_BYTES) {
            return;
        }
        if (memoryBytes + cached.memoryBytes() > CreationOrder.MAX_BYTES) {
            clear();
        }
        orders.put(range, cached);
        memoryBytes += cached.memoryBytes();
    }

    private void clear() {
        orders.clear();
        memoryBytes = 0;
    }
}
