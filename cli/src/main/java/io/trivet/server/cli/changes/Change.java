package io.trivet.server.cli.changes;

import io.trivet.client.Keys;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import org.apache.commons.io.function.IOConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a key has in two states.
 *
 * @param before null if the key is added
 * @param after null if the key is deleted
 */
record Change(String key, @Nullable Entry before, @Nullable Entry after) {
    /** Pairs the entries of two states, which are sorted by the bytes of their keys. Holds only one entry of each. */
    static void forEachKey(Iterator<Entry> before, Iterator<Entry> after, IOConsumer<Change> action)
            throws IOException {
        Entry left = next(before);
        Entry right = next(after);
        while (true) {
            if (left != null && (right == null || order(left.key(), right.key()) < 0)) {
                action.accept(new Change(left.key(), left, null));
                left = next(before);
            } else if (right == null) {
                return;
            } else if (left != null && left.key().equals(right.key())) {
                action.accept(new Change(left.key(), left, right));
                left = next(before);
                right = next(after);
            } else {
                action.accept(new Change(right.key(), null, right));
                right = next(after);
            }
        }
    }

    private static @Nullable Entry next(Iterator<Entry> entries) {
        return entries.hasNext() ? entries.next() : null;
    }

    /** Compares keys as the cluster sorts them. */
    static int order(String key, String other) {
        return Arrays.compareUnsigned(Keys.bytes(key), Keys.bytes(other));
    }

    /** Whether the key is in both states, with the same bytes. */
    boolean keepsValue() {
        return before != null && after != null && Arrays.equals(before.value(), after.value());
    }

    /** Whether the key is in both states, with different content types. */
    boolean changesType() {
        return before != null && after != null && !before.contentType().equals(after.contentType());
    }

    /** Whether the key is a lock, or has a lease or a TTL, in either state. */
    boolean expires() {
        return (before != null && before.expires()) || (after != null && after.expires());
    }

    /** Whether the key is a permanent record in either state. */
    boolean isPermanent() {
        return (before != null && !before.expires()) || (after != null && !after.expires());
    }
}
