package io.trivet.statemachine.command;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads big-endian fields, and checks each against the remaining bytes before it allocates anything. Does not move the
 * position of the source buffer. One thread.
 */
public final class ByteReader {
    private final ByteBuffer data;
    private final String what;

    /** @param what what the bytes are, as the subject of an error message */
    public ByteReader(ByteBuffer data, String what) {
        this.data = data.slice();
        this.what = what;
    }

    public ByteReader(byte[] data, String what) {
        this(ByteBuffer.wrap(data), what);
    }

    /**
     * Reads the format version, which comes first in everything that is stored or sent.
     *
     * @throws NewerFormatException when this build does not know it
     */
    public int version(int newest) {
        int version = unsignedByte();
        if (version > newest) {
            throw new NewerFormatException(what + " has format", version, newest);
        }
        check(version > 0, "format version 0");
        return version;
    }

    public boolean hasMore() {
        return data.hasRemaining();
    }

    public int unsignedByte() {
        need(1);
        return Byte.toUnsignedInt(data.get());
    }

    public boolean bool() {
        int value = unsignedByte();
        check(value <= 1, "a truth value of ", value);
        return value == 1;
    }

    /** Reads an int that must not be negative. */
    public int size() {
        need(Integer.BYTES);
        int value = data.getInt();
        check(value >= 0, "a number of ", value);
        return value;
    }

    /** Reads an int that must be positive. */
    public int positive() {
        need(Integer.BYTES);
        int value = data.getInt();
        check(value > 0, "a number of ", value);
        return value;
    }

    public int count(int bytesEach) {
        need(Integer.BYTES);
        int count = data.getInt();
        check(count >= 0 && count <= data.remaining() / bytesEach, "a length of ", count);
        return count;
    }

    public long number() {
        need(Long.BYTES);
        return data.getLong();
    }

    /** Reads a long that must not be negative. */
    public long counter() {
        long value = number();
        check(value >= 0, "a counter of ", value);
        return value;
    }

    public byte[] bytes() {
        byte[] bytes = new byte[count(1)];
        data.get(bytes);
        return bytes;
    }

    /** Skips what {@link #bytes} or {@link #text} would read, and returns its length. */
    public int skipBytes() {
        int length = count(1);
        data.position(data.position() + length);
        return length;
    }

    /** Reads like {@link #bytes}, but returns a slice without copying, for bytes that have a format of their own. */
    public ByteBuffer part() {
        int length = count(1);
        ByteBuffer part = data.slice(data.position(), length);
        data.position(data.position() + length);
        return part;
    }

    /** Reads an enum constant by its ordinal. */
    public <T> T constant(T[] constants) {
        int ordinal = unsignedByte();
        check(ordinal < constants.length, "a constant of number ", ordinal);
        return constants[ordinal];
    }

    public byte[] key() {
        byte[] key = bytes();
        check(key.length > 0, "an empty key");
        return key;
    }

    /** @param bytesEach the minimum size of an item */
    public <T> List<T> list(int bytesEach, Function<ByteReader, T> read) {
        int count = count(bytesEach);
        List<T> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(read.apply(this));
        }
        return items;
    }

    public String text() {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw malformed("text that is not UTF-8");
        }
    }

    public void end() {
        if (data.hasRemaining()) {
            throw malformed(data.remaining() + " bytes too many");
        }
    }

    public void check(boolean holds, String problem) {
        if (!holds) {
            throw malformed(problem);
        }
    }

    /**
     * Checks a condition whose message ends with a number. Builds the message only on failure, because that takes
     * longer than reading a field.
     */
    public void check(boolean holds, String problem, long number) {
        if (!holds) {
            throw malformed(problem + number);
        }
    }

    public StoreException malformed(String problem) {
        return new StoreException(what + " is malformed: " + problem);
    }

    private void need(int bytes) {
        check(data.remaining() >= bytes, "cut short");
    }
}
