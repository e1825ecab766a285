package io.trivet.statemachine.list;

import io.trivet.statemachine.changes.KeyChange;
import io.trivet.statemachine.changes.LastChange;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.CompactedDeletions;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.Meta;
import io.trivet.statemachine.storage.StoreState;
import io.trivet.statemachine.storage.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link LastChange} of a range. A compacted put either has its record at the compacted revision, or was followed by another put
 * or a deletion. So it is enough to scan those records, and to ask {@link CompactedDeletions}.
 *
 * <p>All steps must get the same view. One thread at a time.
 */
public final class LastChangeScan {
    private static final int KEYS_PER_STEP = 10_000;

    private final KeyRange range;
    private final long maxBytes;
    private KeyRange rest;

    /** The highest mod revision so far. {@link #puts} has its records, as far as they fit. */
    private long lastPut;

    private final List<KeyChange> puts = new ArrayList<>();
    private long putBytes;

    /** The range has had no deletion after this revision. Only the record of a single key can prove that. */
    private long undeletedSince = Long.MAX_VALUE;

    private boolean hasRetainedChange;
    private @Nullable LastChange result;

    /** @param maxBytes the limit for {@link LastChange#puts} */
    public LastChangeScan(KeyRange range, long maxBytes) {
        this.range = range;
        this.maxBytes = maxBytes;
        this.rest = range;
    }

    /** The result; null until the last step. */
    public @Nullable LastChange result() {
        return result;
    }

    /** Scans for some milliseconds. */
    public void step(View view) {
        StoreState state = Meta.state(view);
        long compacted = state.compactedRevision();
        ListRequest request = new ListRequest(rest, compacted, false, Detail.WITHOUT_VALUE, Folding.NONE, 1, 1);
        try (RangeWalk walk = new RangeWalk(view, state, request, compacted, KEYS_PER_STEP)) {
            while (walk.next()) {
                hasRetainedChange |= walk.hasChangedSince();
                add(walk.key(), walk.row());
                if (walk.hasExceededSteps()) {
                    rest = rest.from(Arrays.copyOf(walk.key(), walk.key().length + 1));
                    return;
                }
            }
        }
        result = finish(view, state);
    }

    private void add(byte[] key, byte @Nullable [] row) {
        if (row == null) {
            return;
        }
        Version version = Version.of(row);
        if (range.isKey()) {
            undeletedSince = version.createRevision();
        }
        if (version.modRevision() > lastPut) {
            lastPut = version.modRevision();
            puts.clear();
            putBytes = 0;
        }
        if (version.modRevision() == lastPut && putBytes <= maxBytes) {
            KeyChange put = new KeyChange(lastPut, version.ordinal(), new Change(Change.Kind.PUT, key, null), row);
            puts.add(put);
            putBytes += put.bytes();
        }
    }

    private LastChange finish(View view, StoreState state) {
        CompactedDeletions deletions = CompactedDeletions.of(view);
        long unknownUpTo = Math.max(
                Math.max(deletions.since(), Meta.clientCompacted(view)),
                Math.min(deletions.last(range), undeletedSince));
        LongValues values = new LongValues(view);
        List<KeyChange> known = lastPut > unknownUpTo && putBytes <= maxBytes
                ? puts.stream()
                        .sorted(Comparator.comparingInt(KeyChange::ordinal))
                        .map(put -> put.whole(values))
                        .toList()
                : List.of();
        long compacted = state.compactedRevision();
        return new LastChange(
                Math.max(lastPut, unknownUpTo), known, hasRetainedChange ? compacted : state.revision(), compacted);
    }
}
