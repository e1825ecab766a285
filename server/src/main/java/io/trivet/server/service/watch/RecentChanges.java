package io.trivet.server.service.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The latest change sets, up to a size limit. An evicted set drops its content, even if a watch still references it.
 * Not thread-safe.
 */
final class RecentChanges {
    /** A larger revision is read from the store, in parts. */
    static final int MAX_SET_BYTES = 2 << 20;

    private static final int MAX_SETS = 10_000;

    private final Deque<ChangeSet> sets = new ArrayDeque<>();
    private final long maxBytes;
    private long bytes;

    RecentChanges(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds sets that are kept together, however long they are. */
    void add(List<ChangeSet> more) {
        sets.addAll(more);
        bytes += more.stream().mapToLong(ChangeSet::bytes).sum();
        while (sets.size() > more.size() && (bytes > maxBytes || sets.size() > MAX_SETS)) {
            removeFirst();
        }
    }

    private void removeFirst() {
        ChangeSet first = sets.remove();
        bytes -= first.bytes();
        first.evict();
    }

    Deque<ChangeSet> sets() {
        return sets;
    }

    void clear() {
        while (!sets.isEmpty()) {
            removeFirst();
        }
    }
}
