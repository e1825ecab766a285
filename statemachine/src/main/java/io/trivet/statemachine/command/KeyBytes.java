package io.trivet.statemachine.command;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key in a map or a set. A client can choose keys that all have the same hash. A hash map finds these in logarithmic
 * time by their order, which it does not use for a {@code ByteBuffer}.
 */
public final class KeyBytes implements Comparable<KeyBytes> {
    private final byte[] bytes;

    /** @param bytes must not change afterwards */
    public KeyBytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The key itself, which must not be changed. */
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public int compareTo(KeyBytes other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyBytes key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
