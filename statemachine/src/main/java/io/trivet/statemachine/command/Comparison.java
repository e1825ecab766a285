package io.trivet.statemachine.command;

import java.util.Arrays;

/** What must hold of the records in a range, mostly of one key's, at the beginning of a transaction. */
@SuppressWarnings("EnumOrdinal") // fields and relations are written by their order
public sealed interface Comparison {
    int LEAST_BYTES = 2;

    /** The end of the range follows, if it has one, then the same as for its first key alone. */
    int WITH_RANGE = 4;

    /** The keys that it is about. */
    KeyRange range();

    /** Whether it is about a range of keys, and not about one. */
    default boolean hasRange() {
        return !range().isKey();
    }

    /** The {@link Level} that a cluster must have for a transaction with it. */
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
     * The values of all records in a range stand to another in a relation, by the order of their bytes. There must be one.
     *
     * @param range has a first key, which is not empty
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
            return relation == Relation.EQUAL && range.isKey() ? Level.TRANSACTIONS : Level.THIRD_RELEASE;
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
     * A number of all records in a range stands to another in a relation. Where there is no record, the number is 0.
     *
     * @param range has a first key, which is not empty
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
            return field != Field.LEASE && range.isKey() ? Level.TRANSACTIONS : Level.THIRD_RELEASE;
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
            default -> throw in.malformed("a comparison of kind " + kind);
        };
    }

    /** Which number. On the wire by their order. */
    enum Field {
        MOD_REVISION,
        CREATE_REVISION,
        VERSION,
        /** The id of the record's lease, 0 without one. */
        LEASE
    }

    /** How two numbers stand to each other. On the wire by their order. */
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
