package io.trivet.statemachine;

import io.trivet.statemachine.command.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Groups the entries of a replay for {@link Store#apply}. A batch is small enough for {@link Store#revisionUpTo} to
 * know all its entries. One thread.
 */
public final class EntryBatcher {
    private static final int MAX_ENTRIES = EntryRevisions.SIZE / 2;
    private static final int MAX_BYTES = 8 << 20;

    private final Consumer<List<Entry>> target;
    private List<Entry> batch = new ArrayList<>();
    private long bytes;

    public EntryBatcher(Consumer<List<Entry>> target) {
        this.target = target;
    }

    public void add(Entry entry) {
        batch.add(entry);
        bytes += entry.data().remaining();
        if (batch.size() >= MAX_ENTRIES || bytes >= MAX_BYTES) {
            flush();
        }
    }

    /** Passes on the buffered entries, if there are any. */
    public void flush() {
        if (!batch.isEmpty()) {
            target.accept(batch);
            batch = new ArrayList<>();
            bytes = 0;
        }
    }
}
