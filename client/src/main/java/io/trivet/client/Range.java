package io.trivet.client;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A contiguous range of keys, which are sorted by their bytes. Immutable.
 *
 * <pre>{@code
 * client.list(Range.prefix("users/"));
 * client.list(Range.between("users/a", "users/b"));
 * client.count(Range.all());
 * }</pre>
 */
public final class Range {
    private static final Range ALL = new Range(null, null, null);

    private final @Nullable String prefix;
    private final @Nullable String start;
    private final @Nullable String end;

    private Range(@Nullable String prefix, @Nullable String start, @Nullable String end) {
        this.prefix = prefix;
        this.start = start;
        this.end = end;
    }

    /** Returns all keys. A deletion refuses this range, to prevent accidents: use {@code from("\0")} to delete everything. */
    public static Range all() {
        return ALL;
    }

    /** Returns the keys with this prefix. */
    public static Range prefix(String prefix) {
        return new Range(Objects.requireNonNull(prefix, "prefix"), null, null);
    }

    /** Returns the keys from this one on. */
    public static Range from(String start) {
        return new Range(null, Objects.requireNonNull(start, "start"), null);
    }

    /** Returns the keys from {@code start}, inclusive, to {@code end}, exclusive. A deletion refuses an empty start. */
    public static Range between(String start, String end) {
        return new Range(null, Objects.requireNonNull(start, "start"), Objects.requireNonNull(end, "end"));
    }

    boolean contains(String key) {
        byte[] bytes = Keys.bytes(key);
        if (prefix != null) {
            byte[] first = Keys.bytes(prefix);
            return bytes.length >= first.length && Arrays.equals(bytes, 0, first.length, first, 0, first.length);
        }
        return (start == null || Arrays.compareUnsigned(bytes, Keys.bytes(start)) >= 0)
                && (end == null || Arrays.compareUnsigned(bytes, Keys.bytes(end)) < 0);
    }

    void forEach(BiConsumer<String, String> bound) {
        if (prefix != null) {
            bound.accept("prefix", prefix);
        }
        if (start != null) {
            bound.accept("start", start);
        }
        if (end != null) {
            bound.accept("end", end);
        }
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("keys");
        forEach((name, bound) -> text.append(' ').append(name).append(' ').append(bound));
        return text.toString();
    }
}
