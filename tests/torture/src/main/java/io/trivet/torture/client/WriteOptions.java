package io.trivet.torture.client;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options of a write.
 *
 * @param condition {@link #ANY}, {@link #ABSENT}, or the revision the record must have ({@code If-Match})
 * @param timeout the time the server may take, null for its default
 * @param headers additional request headers
 */
public record WriteOptions(long condition, @Nullable Duration timeout, Map<String, String> headers) {

    /** No condition. */
    public static final long ANY = -1;

    /** The key must not exist ({@code If-None-Match: *}). */
    public static final long ABSENT = 0;

    /** No condition, and the server's default timeout. */
    public static final WriteOptions PLAIN = new WriteOptions(ANY, null, Map.of());

    /** A copy with this condition. */
    public WriteOptions when(long newCondition) {
        return new WriteOptions(newCondition, timeout, headers);
    }

    /** A copy with another timeout. */
    public WriteOptions within(Duration newTimeout) {
        return new WriteOptions(condition, newTimeout, headers);
    }

    /** A copy with one more header. */
    public WriteOptions with(String header, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(header, value);
        return new WriteOptions(condition, timeout, all);
    }
}
