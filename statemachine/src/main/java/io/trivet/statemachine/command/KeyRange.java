package io.trivet.statemachine.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys from one on and before another, in the order of their bytes. Arrays are not copied.
 *
 * @param start the first key that may be in it; empty for the first of all
 * @param end the first key behind it; null when there is none
 */
public record KeyRange(byte[] start, byte @Nullable [] end) {
    /** Every key. */
    public static final KeyRange ALL = new KeyRange(new byte[0], null);

    /** The keys that begin with these bytes; with none, every key. */
    public static KeyRange ofPrefix(byte[] prefix) {
        return new KeyRange(prefix, behindPrefix(prefix));
    }

    /** One key alone. */
    public static KeyRange ofKey(byte[] key) {
        return new KeyRange(key, Arrays.copyOf(key, key.length + 1));
    }

    /** The first key behind all that begin with these bytes; null when there can be none. */
    public static byte @Nullable [] behindPrefix(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
            length--;
        }
        if (length == 0) {
            return null;
        }
        byte[] behind = Arrays.copyOf(prefix, length);
        behind[length - 1]++;
        return behind;
    }

    /** The keys of several ranges as the fewest ranges, in order. */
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

    /** Whether it is one key alone. */
    public boolean isKey() {
        int length = start.length;
        return end != null && end.length == length + 1 && end[length] == 0 && Arrays.mismatch(start, end) == length;
    }

    /** Whether it has all keys that begin with its start. */
    public boolean isPrefix() {
        return Arrays.equals(end, behindPrefix(start));
    }

    /** Writes what {@link #read} reads. */
    void write(ByteWriter out) {
        out.bytes(start).optionalBytes(end);
    }

    static KeyRange read(ByteReader in) {
        return new KeyRange(in.bytes(), in.bool() ? in.bytes() : null);
    }

    /** What is left of the range from a key on. */
    public KeyRange from(byte[] key) {
        return new KeyRange(key, end);
    }

    /** What is left of the range up to a key, this one included. */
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
