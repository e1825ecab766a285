package io.trivet.statemachine.list;

import io.trivet.statemachine.cache.ValueRef;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A page of a list, or the reason why it cannot be read. */
public sealed interface ListResult {

    /**
     * A part of the list.
     *
     * @param revision the revision at which it was read
     * @param newest the store's revision at that time
     * @param entries in ascending or descending key order
     * @param count how many records and folders were found, including those without an entry
     * @param rest where to continue; null when there is nothing more. A page may be empty and have a rest: its work is
     *     bounded, even if it finds only deleted keys
     */
    record Page(
            long revision,
            long newest,
            List<Entry> entries,
            long count,
            @Nullable KeyRange rest) implements ListResult {}

    /** The revision is compacted; {@code compactedRevision} is the oldest that is readable. */
    record Compacted(long compactedRevision) implements ListResult {}

    /** The revision does not exist yet; {@code revision} is the newest. */
    record Future(long revision) implements ListResult {}

    /** A record or a folder in a list. */
    sealed interface Entry {}

    /** A key that has a record. */
    sealed interface Found extends Entry {
        byte[] key();

        RecordFields fields();

        Found withoutValue();

        /** The length of its value, even if that was not read. */
        default int valueLength() {
            return fields().valueLength();
        }
    }

    /** A key and its record. */
    record Item(byte[] key, KeyRecord record) implements Found {
        @Override
        public RecordFields fields() {
            return RecordFields.of(record);
        }

        @Override
        public Item withoutValue() {
            return new Item(key, record.withoutValue());
        }
    }

    /** A key and its row, which is not decoded. That is much cheaper than an {@link Item}, but has no expiry. */
    record Row(byte[] key, RecordFields fields) implements Found {
        @Override
        public Row withoutValue() {
            return new Row(key, fields.withoutValue());
        }
    }

    /** A {@link Row} whose long value was not read: its fields have an empty one. */
    record Unread(byte[] key, RecordFields fields, ValueRef value) implements Found {
        @Override
        public Row withoutValue() {
            return new Row(key, fields.withoutValue());
        }

        @Override
        public int valueLength() {
            return value.length();
        }
    }

    /** Stands for all keys that begin with {@code prefix}. */
    record Folder(byte[] prefix) implements Entry {}
}
