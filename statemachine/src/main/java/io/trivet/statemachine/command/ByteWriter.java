package io.trivet.statemachine.command;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes big-endian fields; the counterpart of {@link ByteReader}. An array that does not fit into the buffer is copied only once, by {@link
 * #toBytes}, and must not change until then. One thread.
 */
public final class ByteWriter {
    /** An array that belongs before a position of the buffer. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Deferred(int position, byte[] bytes) {}

    private final List<Deferred> deferred = new ArrayList<>();
    private int deferredBytes;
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
        int lengthAt = data.position();
        int start = count(0).size();
        write.accept(this);
        data.putInt(lengthAt, size() - start);
        return this;
    }

    public ByteWriter raw(byte[] value) {
        if (value.length <= data.remaining()) {
            data.put(value);
        } else {
            deferred.add(new Deferred(data.position(), value));
            deferredBytes = Math.addExact(deferredBytes, value.length);
        }
        return this;
    }

    public ByteWriter text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** How many bytes were written. */
    public int size() {
        return Math.addExact(data.position(), deferredBytes);
    }

    public byte[] toBytes() {
        if (deferred.isEmpty() && !data.hasRemaining()) {
            return data.array();
        }
        ByteBuffer all = ByteBuffer.allocate(size());
        int copied = 0;
        for (Deferred array : deferred) {
            all.put(data.array(), copied, array.position() - copied).put(array.bytes());
            copied = array.position();
        }
        return all.put(data.array(), copied, data.position() - copied).array();
    }

    private ByteBuffer room(int bytes) {
        if (data.remaining() < bytes) {
            int size = Math.max(Math.addExact(data.position(), bytes), data.capacity() + (data.capacity() >> 1));
            data = ByteBuffer.wrap(Arrays.copyOf(data.array(), size)).position(data.position());
        }
        return data;
    }
}
