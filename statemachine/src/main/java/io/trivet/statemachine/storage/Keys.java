package io.trivet.statemachine.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The row keys of {@code history} and {@code changes}; byte order is the order of the rows.
 *
 * <p>In {@code history} the key comes first, except in the {@linkplain #note notes} by revision, which sort before all
 * keys. As a key may hold any bytes and be a prefix of another, a zero in it is written as {@code 00 FF} and its end as
 * {@code 00 00}: no key's rows lie between another's. The revision follows inverted, so that the newest comes first.
 */
public final class Keys {
    private static final byte ESCAPED_ZERO = (byte) 0xFF;

    private Keys() {}

    public static byte[] history(byte[] key, long revision) {
        byte[] prefix = escaped(key, Long.BYTES);
        ByteBuffer.wrap(prefix).putLong(prefix.length - Long.BYTES, ~revision);
        return prefix;
    }

    /** The lowest row key that a key can have in {@code history}. */
    public static byte[] newestHistory(byte[] key) {
        return history(key, Long.MAX_VALUE);
    }

    /**
     * A lower bound for a key's rows in {@code history}. It sorts after the notes by revision, even for an empty key.
     */
    public static byte[] firstHistory(byte[] key) {
        if (key.length == 0) {
            return new byte[] {0, 1};
        }
        return newestHistory(key);
    }

    /** @param ordinal the position of the change within its revision, from 0 */
    public static byte[] change(long revision, int ordinal) {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(revision)
                .putInt(ordinal)
                .array();
    }

    /** Encodes a number as a row's key or value. */
    public static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /**
     * The row key of a note by revision: a row of {@code history} whose value is the key of a noted change. No key's
     * rows have this prefix.
     */
    public static byte[] note(long revision) {
        return note(revision, 0);
    }

    /** @param ordinal the position of the change within its revision; 0 is omitted */
    public static byte[] note(long revision, int ordinal) {
        ByteBuffer row = ByteBuffer.allocate(Short.BYTES + Long.BYTES + (ordinal > 0 ? Integer.BYTES : 0))
                .putShort((short) 0)
                .putLong(revision);
        return ordinal > 0 ? row.putInt(ordinal).array() : row.array();
    }

    /**
     * The row key under which {@code history} notes that a change superseded a {@linkplain LongValues long value}.
     * These rows sort between the notes by revision and the keys, because no revision is negative.
     */
    public static byte[] supersededValue(long revision, int ordinal) {
        return ByteBuffer.allocate(Short.BYTES + Long.BYTES + Integer.BYTES)
                .putShort((short) 0)
                .putLong(revision | Long.MIN_VALUE)
                .putInt(ordinal)
                .array();
    }

    /** @param rowKey the key of a {@link #note} or a {@link #supersededValue} */
    public static long notedRevision(byte[] rowKey) {
        return ByteBuffer.wrap(rowKey).getLong(Short.BYTES) & Long.MAX_VALUE;
    }

    /** @param rowKey the key of a {@link #note} */
    public static int notedOrdinal(byte[] rowKey) {
        int at = Short.BYTES + Long.BYTES;
        return rowKey.length == at ? 0 : ByteBuffer.wrap(rowKey).getInt(at);
    }

    /** @param rowKey a row key of {@code history}, at least 8 bytes long */
    public static long historyRevision(byte[] rowKey) {
        return ~ByteBuffer.wrap(rowKey).getLong(rowKey.length - Long.BYTES);
    }

    /** Extracts the record's key from a row key of {@code history}, which must not be a note by revision. */
    public static byte[] historyKey(byte[] rowKey) {
        int length = rowKey.length - 2 - Long.BYTES;
        byte[] key = new byte[length];
        int size = 0;
        for (int at = 0; at < length; at++) {
            key[size++] = rowKey[at];
            if (rowKey[at] == 0) {
                at++; // the escape
            }
        }
        return Arrays.copyOf(key, size);
    }

    private static byte[] escaped(byte[] key, int spareBytes) {
        int zeros = 0;
        for (byte b : key) {
            zeros += b == 0 ? 1 : 0;
        }
        byte[] escaped = Arrays.copyOf(key, key.length + zeros + 2 + spareBytes);
        if (zeros > 0) {
            escapeInto(escaped, key);
        }
        return escaped;
    }

    private static void escapeInto(byte[] escaped, byte[] key) {
        int at = 0;
        for (byte b : key) {
            escaped[at++] = b;
            if (b == 0) {
                escaped[at++] = ESCAPED_ZERO;
            }
        }
        Arrays.fill(escaped, at, escaped.length, (byte) 0);
    }
}
