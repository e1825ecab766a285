package io.trivet.statemachine.outcome;

import io.trivet.statemachine.command.ByteReader;
import io.trivet.statemachine.command.ByteWriter;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.RecordCodec;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of an {@link Operation}. Records with a lease carry the lease's expiry. */
public sealed interface OperationResult {
    int MIN_BYTES = 2;

    /** Writes what {@link #read} reads: the kind, then the fields. */
    void write(ByteWriter out);

    /**
     * @param created whether the key had no record before
     * @param previous the replaced record, null when there was none or it was not requested
     */
    record Put(boolean created, @Nullable Item previous) implements OperationResult {
        static final int KIND = 1;

        /** A result in which the replaced record comes first. */
        static final int KIND_WITH_PREVIOUS = 8;

        public Put(boolean created) {
            this(created, null);
        }

        @Override
        public void write(ByteWriter out) {
            if (previous != null) {
                previous.write(out.unsignedByte(KIND_WITH_PREVIOUS));
                out.bool(created);
            } else {
                out.unsignedByte(KIND).bool(created);
            }
        }
    }

    /** @param key the key that was created */
    record Appended(byte[] key) implements OperationResult {
        static final int KIND = 2;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bytes(key);
        }
    }

    /** @param value the sum */
    record Added(long value) implements OperationResult {
        static final int KIND = 3;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).number(value);
        }
    }

    /**
     * @param count how many records were deleted
     * @param records the deleted records if they were requested, otherwise empty
     */
    record Deleted(long count, List<Item> records) implements OperationResult {
        static final int KIND = 4;

        /** A result with the deleted records, whose number is the count. */
        static final int KIND_WITH_RECORDS = 9;

        public Deleted(long count) {
            this(count, List.of());
        }

        @Override
        public void write(ByteWriter out) {
            if (records.isEmpty()) {
                out.unsignedByte(KIND).number(count);
            } else {
                out.unsignedByte(KIND_WITH_RECORDS).list(records, Item::write);
            }
        }

        private static Deleted of(List<Item> records) {
            return new Deleted(records.size(), records);
        }
    }

    /** @param record null when there is none */
    record Got(byte[] key, @Nullable KeyRecord record) implements OperationResult {
        static final int KIND = 6;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bytes(key).part(row -> {
                if (record != null) {
                    RecordCodec.write(record, row);
                }
            });
        }

        private static Got read(ByteReader in) {
            byte[] key = in.key();
            ByteBuffer row = in.part();
            return new Got(key, row.hasRemaining() ? RecordCodec.decode(row) : null);
        }
    }

    /**
     * @param more whether the range has further records
     * @param values whether the records have their values
     */
    record Listed(List<Item> items, boolean more, boolean values) implements OperationResult {
        static final int KIND = 7;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bool(more).bool(values).list(items, Item::write);
        }

        private static Listed read(ByteReader in) {
            boolean more = in.bool();
            boolean values = in.bool();
            return new Listed(in.list(MIN_BYTES, Item::read), more, values);
        }
    }

    /**
     * What a {@link Operation.Select} found.
     *
     * @param count how many records the range has, selected or not
     * @param more whether the limit has cut off matching records
     */
    record Selected(List<Item> items, long count, boolean more) implements OperationResult {
        static final int KIND = 10;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).list(items, Item::write).counter(count).bool(more);
        }
    }

    /** The result of a nested transaction, with the fields of {@link Outcome.Transacted}. */
    record Nested(boolean succeeded, List<OperationResult> results) implements OperationResult {
        static final int KIND = 11;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bool(succeeded).list(results, OperationResult::write);
        }
    }

    /** @param record has no value if values were not requested */
    record Item(byte[] key, KeyRecord record) {
        private void write(ByteWriter out) {
            out.bytes(key).part(row -> RecordCodec.write(record, row));
        }

        private static Item read(ByteReader in) {
            return new Item(in.key(), RecordCodec.decode(in.part()));
        }
    }

    static OperationResult read(ByteReader in) {
        int kind = in.unsignedByte();
        return switch (kind) {
            case Put.KIND -> new Put(in.bool());
            case Put.KIND_WITH_PREVIOUS -> {
                Item previous = Item.read(in);
                yield new Put(in.bool(), previous);
            }
            case Appended.KIND -> new Appended(in.key());
            case Added.KIND -> new Added(in.number());
            case Deleted.KIND -> new Deleted(in.counter());
            case Deleted.KIND_WITH_RECORDS -> Deleted.of(in.list(MIN_BYTES, Item::read));
            case Got.KIND -> Got.read(in);
            case Listed.KIND -> Listed.read(in);
            case Selected.KIND -> new Selected(in.list(MIN_BYTES, Item::read), in.counter(), in.bool());
            case Nested.KIND -> new Nested(in.bool(), in.list(MIN_BYTES, OperationResult::read));
            default -> throw in.malformed("a result of kind " + kind);
        };
    }
}
