package io.trivet.statemachine.storage;

import io.trivet.statemachine.command.StoreException;
import io.trivet.statemachine.disk.ReadBudget;
import io.trivet.statemachine.storage.Database.Batch;
import io.trivet.statemachine.storage.Database.Family;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the values that are stored apart from their rows, in {@code values}. Each is stored once, under the change that wrote
 * it, which its row names by modRevision and ordinal. The row moves from {@code latest} to {@code changes} without it, and whatever needs
 * only keys and revisions never reads it. {@link SupersededValues} deletes it. See decision 0030.
 *
 * <p>Short values stay in their rows, and so do those that were written before {@link Level#SIXTH_RELEASE}. All methods take both kinds of
 * rows. An instance that writes belongs to the apply thread.
 */
public final class LongValues {
    /** Values from this length on are stored apart. Part of the format: replicas must agree on it. */
    public static final int MIN_BYTES = 1 << 10;

    private final RowSource rows;

    /** Values that are in a batch, and not in the database yet. */
    private final Map<ByteBuffer, byte[]> unwritten = new HashMap<>();

    /** @param rows a view, or the database for the apply thread: no compaction may delete the value of a row that was read */
    public LongValues(RowSource rows) {
        this.rows = rows;
    }

    /** Where the value of a row is, if it is stored apart. */
    public static byte[] key(byte[] row) {
        Version version = Version.of(row);
        return Keys.change(version.modRevision(), version.ordinal());
    }

    /**
     * The record of a row, with its value.
     *
     * @throws StoreException when the value is missing
     */
    public KeyRecord record(byte[] row) {
        spendFor(row);
        return RecordCodec.isValueApart(row) ? record(row, value(row)) : RecordCodec.decode(row);
    }

    /** The record of a row whose value was looked up at its {@link #key}. */
    public static KeyRecord record(byte[] row, byte[] value) {
        return RecordCodec.decode(ByteBuffer.wrap(row), checked(row, value));
    }

    /** As {@link #record(byte[])}, but only what a range needs. */
    public RecordFields fields(byte[] row) {
        spendFor(row);
        RecordFields fields = RecordCodec.fields(row);
        return RecordCodec.isValueApart(row) ? fields.withValue(value(row)) : fields;
    }

    /** Counts a row with its value against the thread's {@link ReadBudget}. */
    public static void spendFor(byte[] row) {
        ReadBudget.spend((long) row.length + (RecordCodec.isValueApart(row) ? RecordCodec.bytesApart(row) : 0));
    }

    /** A row with its value in it; null for none. */
    public byte @Nullable [] whole(byte @Nullable [] row) {
        return row == null || !RecordCodec.isValueApart(row) ? row : RecordCodec.whole(row, value(row));
    }

    /** A change with the whole row that it superseded. */
    public Change whole(Change change) {
        byte[] previous = change.previous();
        return previous == null || !RecordCodec.isValueApart(previous)
                ? change
                : new Change(change.kind(), change.key(), whole(previous));
    }

    private byte[] value(byte[] row) {
        byte[] key = key(row);
        byte[] value = unwritten.isEmpty() ? null : unwritten.get(ByteBuffer.wrap(key));
        return checked(row, value != null ? value : rows.get(Family.VALUES, key));
    }

    private static byte[] checked(byte[] row, byte @Nullable [] value) {
        if (value == null || value.length != RecordCodec.bytesApart(row)) {
            throw new StoreException("the store has lost the value of revision "
                    + Version.of(row).modRevision());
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
        byte[] key = key(whole);
        byte[] value = Arrays.copyOfRange(whole, valueStart, whole.length);
        batch.put(Family.VALUES, key, value);
        unwritten.put(ByteBuffer.wrap(key), value);
        return RecordCodec.withValueApart(whole, valueStart);
    }

    /** The row to store for a whole row that takes the place of a stored one with the same change and value. */
    public static byte[] inPlaceOf(byte[] stored, byte[] whole) {
        return RecordCodec.isValueApart(stored)
                ? RecordCodec.withValueApart(whole, whole.length - RecordCodec.bytesApart(stored))
                : whole;
    }

    /** Everything that was put into a batch is in the database now. */
    public void written() {
        unwritten.clear();
    }
}
