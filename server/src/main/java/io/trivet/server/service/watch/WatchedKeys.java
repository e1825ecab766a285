package io.trivet.server.service.watch;

import io.trivet.server.flow.FlowLimits;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.command.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a watch covers.
 *
 * @param keys single keys
 * @param prefixes all keys that begin with one of them
 * @param range all keys of a range; null for none
 */
public record WatchedKeys(
        Set<KeyBytes> keys,
        Set<KeyBytes> prefixes,
        @Nullable KeyRange range) {

    /** The keys of a range, in the form that finds its watches fastest. */
    public static WatchedKeys of(KeyRange range) {
        KeyBytes start = new KeyBytes(range.start());
        if (range.isKey()) {
            return new WatchedKeys(Set.of(start), Set.of(), null);
        }
        return range.isPrefix()
                ? new WatchedKeys(Set.of(), Set.of(start), null)
                : new WatchedKeys(Set.of(), Set.of(), range);
    }

    public boolean contains(byte[] key) {
        if (isInRange(key) || keys.contains(new KeyBytes(key))) {
            return true;
        }
        for (KeyBytes prefix : prefixes) {
            int length = prefix.bytes().length;
            if (length <= key.length && Arrays.equals(prefix.bytes(), 0, length, key, 0, length)) {
                return true;
            }
        }
        return false;
    }

    /** The memory of a watch of these keys. */
    public long watchBytes() {
        return FlowLimits.watchBytes(count(), bytes());
    }

    /** The number of keys, prefixes and ranges. */
    private int count() {
        return keys.size() + prefixes.size() + (range == null ? 0 : 1);
    }

    /** The total length of their bounds, even where they overlap. */
    private long bytes() {
        long ofRange = range == null ? 0 : range.boundBytes();
        return ofRange
                + Stream.concat(keys.stream(), prefixes.stream())
                        .mapToLong(key -> 2L * key.bytes().length)
                        .sum();
    }

    boolean isInRange(byte[] key) {
        return range != null && range.contains(key);
    }

    /** Returns these keys as sorted, disjoint ranges. */
    List<KeyRange> ranges() {
        List<KeyRange> all = new ArrayList<>();
        keys.forEach(key -> all.add(KeyRange.ofKey(key.bytes())));
        prefixes.forEach(prefix -> all.add(KeyRange.ofPrefix(prefix.bytes())));
        if (range != null) {
            all.add(range);
        }
        return KeyRange.union(all);
    }
}
