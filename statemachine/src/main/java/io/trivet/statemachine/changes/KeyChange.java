package io.trivet.statemachine.changes;

import io.trivet.statemachine.storage.Change;
import io.trivet.statemachine.storage.Change.Kind;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.KeyRecord.Holder;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.RecordCodec;
import io.trivet.statemachine.storage.RecordFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a revision did to one key, with the records before and after. The apply thread builds it from arrays that it
 * already has, and a record is decoded only on demand.
 *
 * @param ordinal the position of the change within its revision, from 0
 * @param row the row of the record that it wrote, null when the key was deleted
 */
public record KeyChange(long revision, int ordinal, Change change, byte @Nullable [] row) {

    /** Presents an existing record as newly created, for the initial state of a watch. */
    public static KeyChange created(long revision, int ordinal, byte[] key, KeyRecord record) {
        return new KeyChange(revision, ordinal, new Change(Kind.PUT, key, null), RecordCodec.encode(record));
    }

    /** Returns a copy whose rows have their long values inlined. */
    public KeyChange whole(LongValues values) {
        return new KeyChange(revision, ordinal, values.whole(change), values.whole(row));
    }

    /** Returns a copy whose new row has its long value inlined. */
    public KeyChange withValue(LongValues values) {
        return new KeyChange(revision, ordinal, change, values.whole(row));
    }

    public byte[] key() {
        return change.key();
    }

    public Kind kind() {
        return change.kind();
    }

    /** Decodes the record that it wrote; null when the key has none any more. */
    public @Nullable KeyRecord record() {
        return row == null ? null : RecordCodec.decode(row);
    }

    /** The fields of {@link #record}, without copying the value. */
    public @Nullable RecordFields fields() {
        return row == null ? null : RecordCodec.fields(row);
    }

    /** The fields of {@link #previous}, without copying the value. */
    public @Nullable RecordFields previousFields() {
        byte[] previous = change.previous();
        return previous == null ? null : RecordCodec.fields(previous);
    }

    /** Whether the key had a record before. */
    public boolean hasPrevious() {
        return change.previous() != null;
    }

    /** Decodes the record that the key had before; null when it had none. */
    public @Nullable KeyRecord previous() {
        byte[] previous = change.previous();
        return previous == null ? null : RecordCodec.decode(previous);
    }

    /** The lock holder of the written record; null when it is not a lock. */
    public @Nullable Holder holder() {
        return row == null || !RecordCodec.isLock(row)
                ? null
                : RecordCodec.decodeWithoutValue(row).holder();
    }

    /** The total size of its key and both records. */
    public int bytes() {
        return change.key().length + RecordCodec.wholeBytes(change.previous()) + RecordCodec.wholeBytes(row);
    }

    public static long totalBytes(List<KeyChange> changes) {
        long bytes = 0;
        for (KeyChange change : changes) {
            bytes += change.bytes();
        }
        return bytes;
    }
}
