package io.trivet.server.service.watch;

import io.trivet.statemachine.changes.KeyChange;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one revision, or a part of them, shared by all their watches. They are evicted when
 * {@link RecentChanges} needs the memory; a watch that was too slow then reads them from the store. Thread-safe.
 */
public final class ChangeSet {
    private final long revision;
    private final int ordinal;
    private final boolean more;
    private final int bytes;
    private @Nullable List<KeyChange> changes;
    private final Map<Object, Reference<byte[]>> encoded = new HashMap<>();

    /**
     * @param changes at least one, all of one revision
     * @param more whether the revision has further changes after them
     */
    ChangeSet(List<KeyChange> changes, boolean more) {
        this.revision = changes.get(0).revision();
        this.ordinal = changes.get(0).ordinal();
        this.more = more;
        this.changes = changes;
        this.bytes = changes.stream().mapToInt(KeyChange::bytes).sum();
    }

    public long revision() {
        return revision;
    }

    /** The index of the first change in its revision. */
    int ordinal() {
        return ordinal;
    }

    /** Whether the revision has further changes, which are in the next set. */
    public boolean more() {
        return more;
    }

    int bytes() {
        return bytes;
    }

    /** Returns null once the changes are evicted. */
    synchronized @Nullable List<KeyChange> changes() {
        return changes;
    }

    /** Splits changes where a new revision begins. */
    static List<List<KeyChange>> byRevision(List<KeyChange> changes) {
        List<List<KeyChange>> revisions = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= changes.size(); to++) {
            if (to == changes.size()
                    || changes.get(to).revision() > changes.get(from).revision()) {
                revisions.add(List.copyOf(changes.subList(from, to)));
                from = to;
            }
        }
        return revisions;
    }

    /** Whether the set is still in memory and has changes of these keys. */
    boolean concerns(WatchedKeys keys) {
        List<KeyChange> known = changes();
        return known != null && known.stream().anyMatch(change -> keys.contains(change.key()));
    }

    synchronized void evict() {
        changes = null;
    }

    /**
     * Encodes all changes. Watches that use the same form share the bytes, as long as one of them holds a reference.
     */
    public synchronized byte[] encoded(Object form, Supplier<byte[]> encoder) {
        Reference<byte[]> known = encoded.get(form);
        byte[] bytes = known == null ? null : known.get();
        if (bytes == null) {
            bytes = encoder.get();
            encoded.put(form, new WeakReference<>(bytes));
        }
        return bytes;
    }
}
