package io.trivet.statemachine.list;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.list.CreationOrder.Size;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Version;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link CreationOrder}s that transactions have asked for. It receives every change of a row, and so has
 * exactly what a scan would find: replicas must decide alike, whatever they have cached. Confined to the apply thread.
 */
public final class AppliedOrders {
    private final Database database;

    /** The orders by the start of their ranges. None overlaps another. */
    private final NavigableMap<byte[], Sized> orders = new TreeMap<>(Arrays::compareUnsigned);

    private long memoryBytes;

    private record Sized(CreationOrder order, Size size) {}

    /** @param bytes the size of all records in the range */
    public record Found(CreationOrder.First first, long bytes) {}

    public AppliedOrders(Database database) {
        this.database = database;
    }

    /**
     * Finds up to {@code max} keys in a filter's order; null if the range is too large. All changes must be in the database.
     *
     * @param progress called for each row that is scanned
     */
    public @Nullable Found first(KeyRange range, RangeFilter filter, int max, Runnable progress) {
        Sized known = orders.get(range.start());
        if (known == null || !known.order().range().equals(range)) {
            Size size = new Size();
            CreationOrder order =
                    CreationOrder.scan(range, database.rows(Family.LATEST, range.start(), range.end()), size, progress);
            if (order == null) {
                return null;
            }
            known = new Sized(order, size);
            keep(known);
        }
        return new Found(known.order().first(filter, max), known.size().bytes(!filter.keysOnly()));
    }

    private void keep(Sized scanned) {
        if (scanned.order().count() < CreationOrder.MIN_KEYS) {
            return;
        }
        KeyRange range = scanned.order().range();
        for (Sized other = overlapping(range); other != null; other = overlapping(range)) {
            drop(other);
        }
        if (memoryBytes + scanned.order().memoryBytes() > CreationOrder.MAX_BYTES) {
            clear();
        }
        orders.put(range.start(), scanned);
        memoryBytes += scanned.order().memoryBytes();
    }

    private @Nullable Sized overlapping(KeyRange range) {
        Map.Entry<byte[], Sized> last = range.end() == null ? orders.lastEntry() : orders.lowerEntry(range.end());
        return last != null
                        && !last.getValue().order().range().from(range.start()).isEmpty()
                ? last.getValue()
                : null;
    }

    /** Records that a key's row was replaced, created or deleted. */
    public void replaced(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        Map.Entry<byte[], Sized> nearest = orders.floorEntry(key);
        if (nearest == null || !nearest.getValue().order().range().contains(key)) {
            return;
        }
        CreationOrder order = nearest.getValue().order();
        memoryBytes -= order.memoryBytes();
        if (before != null) {
            order.remove(key, Version.of(before).createRevision());
            nearest.getValue().size().add(key, before, -1);
        }
        if (after != null) {
            order.add(key, Version.of(after).createRevision());
            nearest.getValue().size().add(key, after, 1);
        }
        memoryBytes += order.memoryBytes();
        if (order.count() < CreationOrder.MIN_KEYS || memoryBytes > CreationOrder.MAX_BYTES) {
            drop(nearest.getValue());
        }
    }

    private void drop(Sized dropped) {
        orders.remove(dropped.order().range().start());
        memoryBytes -= dropped.order().memoryBytes();
    }

    private void clear() {
        orders.clear();
        memoryBytes = 0;
    }
}
