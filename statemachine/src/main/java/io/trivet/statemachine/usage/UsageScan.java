package io.trivet.statemachine.usage;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.Keys;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.usage.Usage.Size;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes a {@link Usage} in short steps. It reads no value that is stored apart, and fills no cache. One thread.
 *
 * <p>A pass reads all of {@code changes}, which is in the order of revisions, and sorts the sizes of the superseded records by key. It
 * then merges them with {@code latest}. If they do not fit in memory, the pass covers only the lower keys, and another one follows.
 */
public final class UsageScan {
    private static final int STEP_BYTES = 1 << 20;
    private static final int MAX_SORT_BYTES = 256 << 20;

    private final TreeMap<byte[], KeyRange> readable = new TreeMap<>(Arrays::compareUnsigned);
    private final int sortBytes;
    private final int stepBytes;
    private final Ranking ranking;

    /** The keys that are not ranked yet. */
    private KeyRange remaining;

    private SortedSums history;

    /** Where this pass continues in {@code changes}; null after the last change. */
    private byte @Nullable [] nextChange = Keys.change(0, 0);

    private long historyRevision;
    private @Nullable Usage result;

    /** @param bytes how much heap memory the scan may take */
    public UsageScan(UsageQuery query, long bytes) {
        this(query, (int) Math.min(bytes / 8 * 5, MAX_SORT_BYTES), STEP_BYTES);
    }

    UsageScan(UsageQuery query, int sortBytes, int stepBytes) {
        KeyRange.union(query.readable()).forEach(range -> readable.put(range.start(), range));
        this.sortBytes = sortBytes;
        this.stepBytes = stepBytes;
        this.ranking = new Ranking(query);
        this.remaining = KeyRange.ofPrefix(query.prefix());
        this.history = new SortedSums(sortBytes);
    }

    /** The result; null until the last step. */
    public @Nullable Usage result() {
        return result;
    }

    /** @param view must be the same for all steps */
    public void step(View view) {
        if (nextChange != null) {
            nextChange = readChanges(view, nextChange);
        } else if (readRecords(view)) {
            rankDeletedKeys(null);
            byte[] end = history.end();
            if (end == null) {
                result = ranking.finish(Meta.state(view).revision(), historyRevision);
            } else {
                remaining = remaining.from(end);
                history = new SortedSums(sortBytes);
                nextChange = Keys.change(0, 0);
            }
        }
    }

    /** Returns where to continue, or null at the end. */
    private byte @Nullable [] readChanges(View view, byte[] from) {
        byte[] first = Keys.change(Meta.state(view).compactedRevision() + 1, 0);
        try (Cursor rows =
                view.uncachedRows(Family.CHANGES, Arrays.compareUnsigned(from, first) < 0 ? first : from, null)) {
            for (int read = 0; rows.hasRow(); rows.next()) {
                if (read >= stepBytes) {
                    return rows.key();
                }
                byte[] row = rows.value();
                read += row.length;
                Change change = Change.decode(row);
                byte[] previous = change.previous();
                if (previous != null && remaining.contains(change.key()) && isReadable(change.key())) {
                    history.add(change.key(), RecordCodec.size(change.key(), previous));
                    historyRevision = Math.max(
                            historyRevision, ByteBuffer.wrap(rows.key()).getLong());
                }
            }
        }
        history.flush();
        return null;
    }

    /** Returns whether it has read the last record of this pass. */
    private boolean readRecords(View view) {
        byte[] end = history.end() == null ? remaining.end() : history.end();
        try (Cursor rows = view.uncachedRows(Family.LATEST, remaining.start(), end)) {
            for (int read = 0; rows.hasRow(); ) {
                byte[] key = rows.key();
                if (read >= stepBytes) {
                    remaining = remaining.from(key);
                    return false;
                } else if (isReadable(key)) {
                    byte[] row = rows.value();
                    read += key.length + row.length;
                    rankDeletedKeys(key);
                    ranking.add(key, new Size(1, RecordCodec.size(key, row), history.take(key)));
                    rows.next();
                } else {
                    byte[] next = readable.higherKey(key);
                    if (next == null) {
                        return true;
                    }
                    rows.seek(next);
                }
            }
            return true;
        }
    }

    /** @param before the exclusive end; null for all remaining keys of this pass */
    private void rankDeletedKeys(byte @Nullable [] before) {
        for (byte[] key = history.firstKey();
                key != null && (before == null || Arrays.compareUnsigned(key, before) < 0);
                key = history.firstKey()) {
            ranking.add(key, new Size(0, 0, history.take(key)));
        }
    }

    private boolean isReadable(byte[] key) {
        Map.Entry<byte[], KeyRange> range = readable.floorEntry(key);
        return range != null && range.getValue().contains(key);
    }
}
