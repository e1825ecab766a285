package io.trivet.statemachine.quota;

import io.trivet.statemachine.storage.RecordCodec;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the changes of one revision would do to the quotas, by their net effect. It must get all changes before the first of them is
 * written. Confined to the apply thread.
 */
public final class Growth {
    private record Change(Quota before, Quota after) {
        /** A figure that does not grow may stay above its limit. */
        boolean exceedsLimit() {
            return after.bytes() > Math.max(before.bytes(), after.maxBytes())
                    || after.keys() > Math.max(before.keys(), after.maxKeys());
        }
    }

    private final Quotas quotas;
    private final NavigableMap<byte[], Change> changes = new TreeMap<>(Arrays::compareUnsigned);

    public Growth(Quotas quotas) {
        this.quotas = quotas;
    }

    /** Counts a change of a key's row. */
    public Growth add(byte[] key, byte @Nullable [] previous, byte @Nullable [] row) {
        if (!quotas.isEmpty()) {
            long bytes = RecordCodec.size(key, row) - RecordCodec.size(key, previous);
            for (Quota quota : quotas.over(key)) {
                Change change = change(quota);
                changes.put(
                        quota.prefix(),
                        new Change(change.before(), change.after().plus(bytes, Quotas.keyDelta(previous, row))));
            }
        }
        return this;
    }

    private Change change(Quota quota) {
        return changes.getOrDefault(quota.prefix(), new Change(quota, quota));
    }

    /** A quota that the changes would grow beyond a limit, with the usage that it would have; null if there is none. Inner ones come first. */
    public @Nullable Quota exceeded() {
        for (Change change : changes.descendingMap().values()) {
            if (change.exceedsLimit()) {
                return change.after();
            }
        }
        return null;
    }

    /** Counts a further change, which replaces one record with another, if it takes no space beyond a limit. Returns whether it does so. */
    public boolean tryReplace(byte[] key, byte[] previous, byte[] row) {
        long bytes = RecordCodec.size(key, row) - RecordCodec.size(key, previous);
        if (bytes > 0
                && quotas.over(key).stream()
                        .anyMatch(quota -> change(quota).after().bytes() + bytes > quota.maxBytes())) {
            return false;
        }
        add(key, previous, row);
        return true;
    }
}
