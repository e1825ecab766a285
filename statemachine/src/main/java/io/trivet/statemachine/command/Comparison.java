package io.trivet.statemachine.command;

import java.util.Arrays;

/** A condition on the records of a range, usually of one key, at the start of a transaction. */
@SuppressWarnings("EnumOrdinal") // fields and relations are encoded by ordinal
public sealed interface Comparison {
    int MIN_BYTES = 2;

    /** A prefix: the range's end follows, if it has one, then the comparison as encoded for its first key. */
    int WITH_RANGE = 4;

    /** The keys that it compares. */
    KeyRange range();

    /** Whether it covers a range rather than a single key. */
    default boolean hasRange() {
        return !range().isKey();
    }

    /** The minimum cluster {@link Level} for a transaction with this comparison. */
    int level();

    /** Writes what {@link #read} reads: the kind, then the fields. */
    void write(ByteWriter out);

    /** The key has a record, or has none. */
    record Exists(byte[] key, boolean exists) implements Comparison {
        public Exists {
            Valid.key(key);
        }

        static final int KIND = 1;

        @Override
        public KeyRange range() {
            return KeyRange.ofKey(key);
        }

        @Override
        public boolean hasRange() {
            return false;
        }

        @Override
        public int level() {
            return Level.TRANSACTIONS;
        }

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bytes(key).bool(exists);
        }
    }

    /**
     * Compares the value of every record in a range with a given value, in byte order. Fails if the range has no
     * record.
     *
     * @param range its start must not be empty
     */
    record ValueIs(KeyRange range, Relation relation, byte[] value) implements Comparison {
        public ValueIs {
            Valid.key(range.start());
        }

        static final int KIND = 2;

        /** The relation comes before the value; without one it is {@link Relation#EQUAL}. */
        static final int KIND_WITH_RELATION = 5;

        /** The key has a record with this value. */
        public ValueIs(byte[] key, byte[] value) {
            this(KeyRange.ofKey(key), Relation.EQUAL, value);
        }

        /** Whether it holds for the value of one record. */
        public boolean holds(byte[] actual) {
            return relation.holds(Arrays.compareUnsigned(actual, value), 0);
        }

        @Override
        public int level() {
            return relation == Relation.EQUAL && range.isKey() ? Level.TRANSACTIONS : Level.ETCD_TRANSACTIONS;
        }

        @Override
        public void write(ByteWriter out) {
            writeRange(range, out);
            out.unsignedByte(relation == Relation.EQUAL ? KIND : KIND_WITH_RELATION);
            out.key(range.start());
            if (relation != Relation.EQUAL) {
                out.unsignedByte(relation.ordinal());
            }
            out.bytes(value);
        }
    }

    /**
     * Compares a numeric field of every record in a range with a given number. If the range has no record, the field
     * counts as 0.
     *
     * @param range its start must not be empty
     */
    record NumberIs(KeyRange range, Field field, Relation relation, long number) implements Comparison {
        public NumberIs {
            Valid.key(range.start());
        }

        static final int KIND = 3;

        /** Compares a number of one key's record. */
        public NumberIs(byte[] key, Field field, Relation relation, long number) {
            this(KeyRange.ofKey(key), field, relation, number);
        }

        @Override
        public int level() {
            return field != Field.LEASE && range.isKey() ? Level.TRANSACTIONS : Level.ETCD_TRANSACTIONS;
        }

        @Override
        public void write(ByteWriter out) {
            writeRange(range, out);
            out.unsignedByte(KIND)
                    .key(range.start())
                    .unsignedByte(field.ordinal())
                    .unsignedByte(relation.ordinal())
                    .number(number);
        }
    }

    /**
     * Compares the number of records in a range with a given number.
     *
     * @param range its start must not be empty
     */
    record CountIs(KeyRange range, Relation relation, long number) implements Comparison {
        public CountIs {
            Valid.key(range.start());
        }

        static final int KIND = 6;

        @Override
        public int level() {
            return Level.COUNT_COMPARISON;
        }

        @Override
        public void write(ByteWriter out) {
            writeRange(range, out);
            out.unsignedByte(KIND)
                    .key(range.start())
                    .unsignedByte(relation.ordinal())
                    .number(number);
        }
    }

    private static void writeRange(KeyRange range, ByteWriter out) {
        if (!range.isKey()) {
            out.unsignedByte(WITH_RANGE).optionalBytes(range.end());
        }
    }

    static Comparison read(ByteReader in) {
        int kind = in.unsignedByte();
        boolean hasRange = kind == WITH_RANGE;
        byte[] end = hasRange && in.bool() ? in.bytes() : null;
        kind = hasRange ? in.unsignedByte() : kind;
        byte[] key = in.key();
        KeyRange range = hasRange ? new KeyRange(key, end) : KeyRange.ofKey(key);
        in.check(!hasRange || kind != Exists.KIND, "a range that exists");
        return switch (kind) {
            case Exists.KIND -> new Exists(key, in.bool());
            case ValueIs.KIND -> new ValueIs(range, Relation.EQUAL, in.bytes());
            case ValueIs.KIND_WITH_RELATION -> new ValueIs(range, in.constant(Relation.values()), in.bytes());
            case NumberIs.KIND ->
                new NumberIs(range, in.constant(Field.values()), in.constant(Relation.values()), in.number());
            case CountIs.KIND -> new CountIs(range, in.constant(Relation.values()), in.number());
            default -> throw in.malformed("a comparison of kind " + kind);
        };
    }

    /** The numeric field to compare. Encoded by ordinal. */
    enum Field {
        MOD_REVISION,
        CREATE_REVISION,
        VERSION,
        /** The id of the record's lease, 0 without one. */
        LEASE
    }

    /** A comparison operator. Encoded by ordinal. */
    enum Relation {
        EQUAL,
        NOT_EQUAL,
        LESS,
        LESS_OR_EQUAL,
        GREATER,
        GREATER_OR_EQUAL;

        public boolean holds(long one, long other) {
            return switch (this) {
                case EQUAL -> one == other;
                case NOT_EQUAL -> one != other;
                case LESS -> one < other;
                case LESS_OR_EQUAL -> one <= other;
                case GREATER -> one > other;
                case GREATER_OR_EQUAL -> one >= other;
            };
        }
    }
}
