package io.trivet.statemachine.storage;

import io.trivet.statemachine.cache.ValueRef;
import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.storage.Database.Batch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the values that are stored apart from their rows, in {@code values}. Each is stored once, keyed by
 * the change that wrote it: the modRevision and ordinal in its row. The row moves from {@code latest} to
 * {@code changes} without it, and whatever needs only keys and revisions never reads it. {@link SupersededValues}
 * deletes it. See decision 0030.
 *
 * <p>Short values stay in their rows, and so do those that were written before {@link Level#LONG_VALUES}. All methods take both kinds of
 * rows. An instance that writes belongs to the apply thread.
 */
public final class LongValues {
    /** Values from this length on are stored apart. Part of the format: replicas must agree on it. */
    public static final int MIN_BYTES = 1 << 10;

    private final RowSource rows;

    /** Values that are in a pending batch, and not in the database yet. */
    private final Map<ValueRef, byte[]> unwritten = new LinkedHashMap<>();

    /**
     * @param rows a view, or the database itself on the apply thread, so that no compaction can delete the value of a
     *     row that was read
     */
    public LongValues(RowSource rows) {
        this.rows = rows;
    }

    /** The key in {@code values} of a row's value, if that is stored apart. */
    public static byte[] key(byte[] row) {
        Version version = Version.of(row);
        return Keys.change(version.modRevision(), version.ordinal());
    }

    /** The reference to the value of a row, which must be stored apart. */
    public static ValueRef ref(byte[] row) {
        Version version = Version.of(row);
        return new ValueRef(version.modRevision(), version.ordinal(), RecordCodec.bytesApart(row));
    }

    private static byte[] key(ValueRef ref) {
        return Keys.change(ref.revision(), ref.ordinal());
    }

    /**
     * The record of a row, with its value.
     *
     * @throws StoreException when the value is missing
     */
    public KeyRecord record(byte[] row) {
        spendFor(row);
        return RecordCodec.isValueApart(row) ? record(row, value(ref(row), true)) : RecordCodec.decode(row);
    }

    /** The record of a row whose value was looked up at its {@link #key}. */
    public static KeyRecord record(byte[] row, byte[] value) {
        return RecordCodec.decode(ByteBuffer.wrap(row), checked(ref(row), value));
    }

    /** Decodes a row like {@link #record(byte[])}, but only the fields that a range read needs. */
    public RecordFields fields(byte[] row) {
        spendFor(row);
        RecordFields fields = RecordCodec.fields(row);
        return RecordCodec.isValueApart(row) ? fields.withValue(value(ref(row), true)) : fields;
    }

    /** Counts a row with its value against the thread's {@link ReadBudget}. */
    public static void spendFor(byte[] row) {
        ReadBudget.spend((long) row.length + (RecordCodec.isValueApart(row) ? RecordCodec.bytesApart(row) : 0));
    }

    /**
     * The row with its value inlined; null for null. Watches use it and read a value only once, so the value is not
     * cached.
     */
    public byte @Nullable [] whole(byte @Nullable [] row) {
        return row == null || !RecordCodec.isValueApart(row) ? row : RecordCodec.whole(row, value(ref(row), false));
    }

    /** The change with the value of its superseded row inlined. */
    public Change whole(Change change) {
        byte[] previous = change.previous();
        return previous == null || !RecordCodec.isValueApart(previous)
                ? change
                : new Change(change.kind(), change.key(), whole(previous), change.stamp());
    }

    /**
     * Copies a value into an array at an offset.
     *
     * @throws StoreException when it is missing
     */
    public void read(ValueRef ref, byte[] into, int at) {
        if (!rows.cachedValues().read(ref, into, at)) {
            System.arraycopy(load(ref, true), 0, into, at, ref.length());
        }
    }

    private byte[] value(ValueRef ref, boolean fillsCache) {
        byte[] value = unwritten.isEmpty() ? null : unwritten.get(ref);
        value = value != null ? value : rows.cachedValues().get(ref);
        return value != null ? value : load(ref, fillsCache);
    }

    private byte[] load(ValueRef ref, boolean fillsCache) {
        byte[] value = checked(ref, rows.get(Family.VALUES, key(ref)));
        if (fillsCache) {
            rows.cachedValues().put(ref, value);
        }
        return value;
    }

    private static byte[] checked(ValueRef ref, byte @Nullable [] value) {
        if (value == null || value.length != ref.length()) {
            throw new StoreException("the store has lost the value of revision " + ref.revision());
        }
        return value;
    }

    /** Puts the value of a new whole row into a batch, if it is long. Returns the row to store. */
    public byte[] put(Batch batch, byte[] whole) {
        int valueStart = whole.length < MIN_BYTES
                ? whole.length
                : RecordCodec.fields(whole).valueStart();
        if (whole.length - valueStart < MIN_BYTES) {
            return whole;
        }
        byte[] row = RecordCodec.withValueApart(whole, valueStart);
        put(batch, row, Arrays.copyOfRange(whole, valueStart, whole.length));
        return row;
    }

    /** Puts the value of a new row that has it apart into a batch. */
    public void put(Batch batch, byte[] row, byte[] value) {
        batch.put(Family.VALUES, key(row), value);
        unwritten.put(ref(row), value);
    }

    /** The row to store for a whole row that replaces a stored row of the same change and value. */
    public static byte[] inPlaceOf(byte[] stored, byte[] whole) {
        return RecordCodec.isValueApart(stored)
                ? RecordCodec.withValueApart(whole, whole.length - RecordCodec.bytesApart(stored))
                : whole;
    }

    /** Called once the batch is written to the database. */
    public void written() {
        unwritten.forEach(rows.cachedValues()::put);
        unwritten.clear();
    }
}
