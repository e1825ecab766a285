package io.trivet.server.service;

import io.trivet.statemachine.ChangeListener;
import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.command.KeyRange;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches how many records follow the most recently read pages. Kubernetes lists page by page, all at one revision, and
 * wants the number of remaining records each time. Counting them takes as long as reading them, so without this cache
 * each page would cost as much as the rest of the list. Thread-safe.
 */
final class PageCounts implements ChangeListener {
    private static final int MAX_PAGES = 1_000;

    /** The limit on the total size of the ranges' bounds, whose length the clients choose. */
    static final int MAX_BYTES = 2 << 20;

    private record Rest(KeyRange range, long revision) {
        long bytes() {
            return range.boundBytes();
        }
    }

    private final Map<Rest, Counted> counts = new LinkedHashMap<>();
    private long bytes;

    /** A range and the number of its records. */
    record Counted(KeyRange range, long count) {}

    /**
     * The shortest counted range that contains this one and has the same end; null when there is none. It starts
     * earlier if other nodes have served the pages in between, because etcd's client uses the nodes round-robin.
     */
    synchronized @Nullable Counted find(KeyRange range, long revision) {
        Counted best = counts.get(new Rest(range, revision));
        if (best != null || range.isEmpty()) {
            return best;
        }
        for (Map.Entry<Rest, Counted> entry : counts.entrySet()) {
            KeyRange counted = entry.getValue().range();
            if (entry.getKey().revision() == revision
                    && Arrays.equals(counted.end(), range.end())
                    && beginsBefore(counted, range)
                    && (best == null || beginsBefore(best.range(), counted))) {
                best = entry.getValue();
            }
        }
        return best;
    }

    private static boolean beginsBefore(KeyRange one, KeyRange other) {
        return Arrays.compareUnsigned(one.start(), other.start()) < 0;
    }

    synchronized void put(KeyRange range, long revision, long count) {
        Rest rest = new Rest(range, revision);
        if (counts.putIfAbsent(rest, new Counted(range, count)) == null) {
            bytes += rest.bytes();
        }
        for (Iterator<Rest> oldest = counts.keySet().iterator(); counts.size() > MAX_PAGES || bytes > MAX_BYTES; ) {
            bytes -= oldest.next().bytes();
            oldest.remove();
        }
    }

    @Override
    public void changed(List<KeyChange> changes) {}

    @Override
    public boolean wantsChanges() {
        return false;
    }

    /** Clears the cache, because a migration's copy changes records without a new revision. */
    @Override
    public synchronized void replaced() {
        counts.clear();
        bytes = 0;
    }
}
