package io.trivet.statemachine.usage;

import io.trivet.statemachine.command.KeyRange;
import java.util.List;

/**
 * Which keys to sum up, and how.
 *
 * @param prefix the prefix of all keys that count; it need not end with a slash
 * @param readable keys outside these ranges are not counted
 * @param depth how many levels of prefixes to report. Each slash after {@code prefix} ends a level, unless the key begins with it
 * @param limit how many prefixes to report, over all levels
 */
public record UsageQuery(byte[] prefix, List<KeyRange> readable, int depth, int limit) {
    /** Deep enough to show {@code /registry/pods/} of a Kubernetes cluster. */
    public static final int DEFAULT_DEPTH = 2;

    public static final int MAX_DEPTH = 20;
    public static final int DEFAULT_LIMIT = 20;
    public static final int MAX_LIMIT = 200;

    /** Whether every key is readable. */
    public boolean readsAll() {
        return KeyRange.union(readable).stream().anyMatch(range -> range.contains(KeyRange.ALL));
    }
}
