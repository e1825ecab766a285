package io.trivet.statemachine.command;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes big-endian fields into an array that grows; the counterpart of {@link ByteReader}. One thread. */
public final class ByteWriter {
    private ByteBuffer data;

    /** @param expectedBytes the initial capacity, not a limit */
    public ByteWriter(int expectedBytes) {
        data = ByteBuffer.allocate(expectedBytes);
    }

    public ByteWriter unsignedByte(int value) {
        room(1).put((byte) value);
        return this;
    }

    public ByteWriter bool(boolean value) {
        return unsignedByte(value ? 1 : 0);
    }

    public ByteWriter count(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    public ByteWriter number(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    /** @throws IllegalArgumentException when it is negative */
    public ByteWriter counter(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("negative: " + value);
        }
        return number(value);
    }

    /** Writes the length, then the bytes. */
    public ByteWriter bytes(byte[] value) {
        return count(value.length).raw(value);
    }

    /** Writes a presence flag, followed by {@link #bytes} if the value is not null. */
    public ByteWriter optionalBytes(byte @Nullable [] value) {
        return value == null ? bool(false) : bool(true).bytes(value);
    }

    /** @throws IllegalArgumentException when it is empty */
    ByteWriter key(byte[] value) {
        Valid.key(value);
        return bytes(value);
    }

    public <T> ByteWriter list(List<T> items, BiConsumer<T, ByteWriter> write) {
        count(items.size());
        items.forEach(item -> write.accept(item, this));
        return this;
    }

    /** Writes a function's output, prefixed with its length. */
    public ByteWriter part(Consumer<ByteWriter> write) {
        count(0);
        int start = data.position();
        write.accept(this);
        data.putInt(start - Integer.BYTES, data.position() - start);
        return this;
    }

    public ByteWriter raw(byte[] value) {
        room(value.length).put(value);
        return this;
    }

    public ByteWriter text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** How many bytes were written. */
    public int size() {
        return data.position();
    }

    public byte[] toBytes() {
        return data.hasRemaining() ? Arrays.copyOf(data.array(), data.position()) : data.array();
    }

    private ByteBuffer room(int bytes) {
        if (data.remaining() < bytes) {
            int size = Math.max(Math.addExact(data.position(), bytes), data.capacity() + (data.capacity() >> 1));
            data = ByteBuffer.wrap(Arrays.copyOf(data.array(), size)).position(data.position());
        }
        return data;
    }
}
