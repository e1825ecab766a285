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
 * What a revision did to one key, with the record from before and the one from after it. The apply thread makes it of arrays that it has,
 * and only those that ask for a record decode it.
 *
 * @param ordinal the place of the change among those of its revision, from 0
 * @param row the row of the record that it wrote, null when the key has none any more
 */
public record KeyChange(long revision, int ordinal, Change change, byte @Nullable [] row) {

    /** A record that a watch begins with, as if it were new. */
    public static KeyChange created(long revision, int ordinal, byte[] key, KeyRecord record) {
        return new KeyChange(revision, ordinal, new Change(Kind.PUT, key, null), RecordCodec.encode(record));
    }

    /** The same with the values that are stored apart.  */
    public KeyChange whole(LongValues values) {
        return new KeyChange(revision, ordinal, values.whole(change), values.whole(row));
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

    /** As {@link #record}, without a copy of the value. */
    public @Nullable RecordFields fields() {
        return row == null ? null : RecordCodec.fields(row);
    }

    /** As {@link #previous}, without a copy of the value. */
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

    /** The holder of the lock that the key has become; null when it is none. */
    public @Nullable Holder holder() {
        return row == null || !RecordCodec.isLock(row)
                ? null
                : RecordCodec.decodeWithoutValue(row).holder();
    }

    /** How many bytes its key and its records have. */
    public int bytes() {
        return change.key().length + RecordCodec.wholeBytes(change.previous()) + RecordCodec.wholeBytes(row);
    }

    /** The sum of their {@link #bytes()}. */
    public static long totalBytes(List<KeyChange> changes) {
        long bytes = 0;
        for (KeyChange change : changes) {
            bytes += change.bytes();
        }
        return bytes;
    }
}
