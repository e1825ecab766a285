package io.trivet.statemachine.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A half-open range of keys, in unsigned byte order. Arrays are not copied.
 *
 * @param start the inclusive start; empty for no lower bound
 * @param end the exclusive end; null for no upper bound
 */
public record KeyRange(byte[] start, byte @Nullable [] end) implements Comparable<KeyRange> {
    public static final KeyRange ALL = new KeyRange(new byte[0], null);

    /** The keys with this prefix; all keys if it is empty. */
    public static KeyRange ofPrefix(byte[] prefix) {
        return new KeyRange(prefix, prefixEnd(prefix));
    }

    /** The range of a single key. */
    public static KeyRange ofKey(byte[] key) {
        return new KeyRange(key, Arrays.copyOf(key, key.length + 1));
    }

    /** The first key after all keys with this prefix; null when there is none. */
    public static byte @Nullable [] prefixEnd(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
            length--;
        }
        if (length == 0) {
            return null;
        }
        byte[] after = Arrays.copyOf(prefix, length);
        after[length - 1]++;
        return after;
    }

    /** Merges ranges into the fewest that cover the same keys, in order. */
    public static List<KeyRange> union(List<KeyRange> ranges) {
        List<KeyRange> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(KeyRange::start, Arrays::compareUnsigned));
        List<KeyRange> merged = new ArrayList<>();
        for (KeyRange next : sorted) {
            KeyRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (last == null || last.endsBefore(next.start)) {
                merged.add(next);
            } else if (next.end == null || last.endsBefore(next.end)) {
                merged.set(merged.size() - 1, new KeyRange(last.start, next.end));
            }
        }
        return merged;
    }

    private boolean endsBefore(byte[] key) {
        return end != null && Arrays.compareUnsigned(end, key) < 0;
    }

    /** Whether it is the range of a single key. */
    public boolean isKey() {
        int length = start.length;
        return end != null && end.length == length + 1 && end[length] == 0 && Arrays.mismatch(start, end) == length;
    }

    /** Whether it is exactly the keys that have its start as their prefix. */
    public boolean isPrefix() {
        return Arrays.equals(end, prefixEnd(start));
    }

    /** Writes what {@link #read} reads. */
    void write(ByteWriter out) {
        out.bytes(start).optionalBytes(end);
    }

    static KeyRange read(ByteReader in) {
        return new KeyRange(in.bytes(), in.bool() ? in.bytes() : null);
    }

    /** The part of the range from a key on. */
    public KeyRange from(byte[] key) {
        return new KeyRange(key, end);
    }

    /** The part of the range up to a key, inclusive. */
    public KeyRange upTo(byte[] key) {
        return new KeyRange(start, Arrays.copyOf(key, key.length + 1));
    }

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(key, start) >= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0);
    }

    /** Whether all keys of another range are in it. */
    public boolean contains(KeyRange other) {
        return Arrays.compareUnsigned(other.start, start) >= 0
                && (end == null || (other.end != null && Arrays.compareUnsigned(other.end, end) <= 0));
    }

    /** Whether no key can be in it. */
    public boolean isEmpty() {
        return end != null && Arrays.compareUnsigned(start, end) >= 0;
    }

    /** The length of both bounds together. */
    public long boundBytes() {
        return (long) start.length + (end == null ? 0 : end.length);
    }

    /** An order by the bounds, which hash maps need for the same reason as that of {@link KeyBytes}. */
    @Override
    public int compareTo(KeyRange other) {
        int byStart = Arrays.compareUnsigned(start, other.start);
        return byStart != 0 ? byStart : Arrays.compareUnsigned(end, other.end);
    }

    /** Compares the bytes of the bounds. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyRange that && Arrays.equals(start, that.start) && Arrays.equals(end, that.end);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(start) + Arrays.hashCode(end);
    }
}
