package io.trivet.statemachine.command;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;

/** One operation of a transaction. It sees the effects of the operations before it. Arrays are not copied. */
@SuppressWarnings("EnumOrdinal") // options are encoded by ordinal
public sealed interface Operation {
    int MIN_BYTES = 2;

    /** A prefix: the written record's lifetime follows, then the operation. */
    int WITH_LIFETIME = 8;

    /** A prefix: {@link Option Options} follow as bits, then the operation. */
    int WITH_OPTIONS = 9;

    /** The options of a write. Encoded by ordinal. */
    enum Option {
        /** A put leaves the value and its content type as they are. The key must have a record, or the transaction is rejected. */
        KEEP_VALUE,
        /** The key of a put must have a record, or the transaction is rejected. */
        MUST_EXIST,
        /** The result has the records that are replaced or deleted. */
        RETURN_PREVIOUS
    }

    /** The keys that it may read or write. */
    KeyRange range();

    /** Whether it may change something. */
    default boolean isWrite() {
        return true;
    }

    /** Whether its result contains records, which may be large. A read's always does; a write's only on request. */
    default boolean returnsRecords() {
        return !isWrite();
    }

    /** Writes what {@link #read} reads: the lifetime and the options, if there are any, the kind, and the fields. */
    void write(ByteWriter out);

    /** Whether it covers a range rather than a single key. */
    default boolean hasRange() {
        return false;
    }

    /** The lifetime of the record that it writes, if it writes one. */
    default Lifetime lifetime() {
        return Lifetime.FOREVER;
    }

    /** The minimum cluster {@link Level} for a transaction with this operation. */
    default int level() {
        return Math.max(Level.TRANSACTIONS, Lifetime.level(lifetime()));
    }

    /** About how many bytes of a log entry the keys and values take. */
    default int expectedBytes() {
        return 0;
    }

    /** This operation, or for a nested transaction the operations that it consists of. */
    default Stream<Operation> steps() {
        return Stream.of(this);
    }

    /** The comparisons of a nested transaction; empty for other operations. */
    default Stream<Comparison> comparisons() {
        return Stream.empty();
    }

    /**
     * Writes a key's record.
     *
     * @param value ignored with {@link Option#KEEP_VALUE}, as is the content type
     */
    record Put(byte[] key, byte[] value, String contentType, Lifetime lifetime, Set<Option> options)
            implements Operation {
        public Put {
            Valid.key(key);
        }

        static final int KIND = 1;

        public Put(byte[] key, byte[] value, String contentType, Lifetime lifetime) {
            this(key, value, contentType, lifetime, Set.of());
        }

        @Override
        public KeyRange range() {
            return KeyRange.ofKey(key);
        }

        @Override
        public boolean returnsRecords() {
            return options.contains(Option.RETURN_PREVIOUS);
        }

        @Override
        public int level() {
            return options.isEmpty() ? Operation.super.level() : Level.ETCD_TRANSACTIONS;
        }

        @Override
        public int expectedBytes() {
            return key.length + value.length;
        }

        @Override
        public void write(ByteWriter out) {
            begin(lifetime, options, out)
                    .unsignedByte(KIND)
                    .bytes(key)
                    .text(contentType)
                    .bytes(value);
        }
    }

    /**
     * Writes a record at a new key: the prefix, followed by the transaction's revision in 20 digits. So a transaction
     * can append only once per prefix.
     */
    record Append(byte[] prefix, byte[] value, String contentType, Lifetime lifetime) implements Operation {
        public Append {
            Valid.key(prefix);
        }

        static final int KIND = 2;

        @Override
        public KeyRange range() {
            return KeyRange.ofPrefix(prefix);
        }

        @Override
        public int expectedBytes() {
            return prefix.length + value.length;
        }

        @Override
        public void write(ByteWriter out) {
            begin(lifetime, Set.of(), out)
                    .unsignedByte(KIND)
                    .bytes(prefix)
                    .text(contentType)
                    .bytes(value);
        }
    }

    /** Adds to a key's value, which must be a decimal integer. An absent key counts as 0. */
    record Add(byte[] key, long by, Lifetime lifetime) implements Operation {
        public Add {
            Valid.key(key);
        }

        static final int KIND = 3;

        @Override
        public KeyRange range() {
            return KeyRange.ofKey(key);
        }

        @Override
        public void write(ByteWriter out) {
            begin(lifetime, Set.of(), out).unsignedByte(KIND).bytes(key).number(by);
        }
    }

    /** Deletes a key's record, if there is one. */
    record Delete(byte[] key, boolean returnsRecords) implements Operation {
        public Delete {
            Valid.key(key);
        }

        static final int KIND = 4;

        public Delete(byte[] key) {
            this(key, false);
        }

        @Override
        public KeyRange range() {
            return KeyRange.ofKey(key);
        }

        @Override
        public int level() {
            return returnsRecords ? Level.ETCD_TRANSACTIONS : Level.TRANSACTIONS;
        }

        @Override
        public void write(ByteWriter out) {
            begin(Lifetime.FOREVER, previous(returnsRecords), out)
                    .unsignedByte(KIND)
                    .bytes(key);
        }
    }

    /**
     * Deletes all records of a range.
     *
     * @param limit the maximum number to delete, from the start of the range; 0 for no limit
     */
    record DeleteRange(KeyRange range, int limit, boolean returnsRecords) implements Operation {
        public DeleteRange {
            Valid.counters(limit);
        }

        static final int KIND = 5;

        public DeleteRange(KeyRange range, int limit) {
            this(range, limit, false);
        }

        @Override
        public boolean hasRange() {
            return true;
        }

        @Override
        public int level() {
            return returnsRecords ? Level.ETCD_TRANSACTIONS : Level.TRANSACTIONS;
        }

        @Override
        public void write(ByteWriter out) {
            begin(Lifetime.FOREVER, previous(returnsRecords), out).unsignedByte(KIND);
            range.write(out);
            out.count(limit);
        }
    }

    /** Reads a key's record. */
    record Get(byte[] key) implements Operation {
        public Get {
            Valid.key(key);
        }

        static final int KIND = 6;

        @Override
        public KeyRange range() {
            return KeyRange.ofKey(key);
        }

        @Override
        public boolean isWrite() {
            return false;
        }

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bytes(key);
        }
    }

    /**
     * Reads the records of a range.
     *
     * @param limit the maximum number of records, at least 1
     * @param values whether the values are wanted
     */
    record ListRange(KeyRange range, int limit, boolean reverse, boolean values) implements Operation {
        public ListRange {
            Valid.counters(limit);
        }

        static final int KIND = 7;

        @Override
        public boolean isWrite() {
            return false;
        }

        @Override
        public boolean hasRange() {
            return true;
        }

        @Override
        public void write(ByteWriter out) {
            range.write(out.unsignedByte(KIND));
            out.count(limit).bool(reverse).bool(values);
        }
    }

    /**
     * Reads records of a range as etcd's clients ask for them.
     *
     * @param revision the revision to read at, which excludes this transaction's changes; 0 for the current state
     */
    record Select(KeyRange range, long revision, RangeFilter filter) implements Operation {
        public Select {
            Valid.counters(revision);
        }

        static final int KIND = 10;

        @Override
        public boolean isWrite() {
            return false;
        }

        @Override
        public boolean hasRange() {
            return true;
        }

        @Override
        public int level() {
            return Level.ETCD_TRANSACTIONS;
        }

        @Override
        public void write(ByteWriter out) {
            range.write(out.unsignedByte(KIND));
            filter.write(out.counter(revision));
        }
    }

    /** A nested transaction. Its comparisons see the state at the start of the outermost transaction. */
    record Nested(Command.Transaction transaction) implements Operation {
        static final int KIND = 11;

        private static final int MAX_DEPTH = 100;

        /**
         * @throws IllegalArgumentException when transactions are nested so deeply that recursion could overflow the
         *     stack
         */
        public Nested {
            if (depth(transaction) > MAX_DEPTH) {
                throw new IllegalArgumentException("more than " + MAX_DEPTH + " transactions within each other");
            }
        }

        private static int depth(Command.Transaction transaction) {
            return 1
                    + Stream.concat(transaction.then().stream(), transaction.otherwise().stream())
                            .mapToInt(step -> step instanceof Nested nested ? depth(nested.transaction) : 0)
                            .max()
                            .orElse(0);
        }

        /** All keys, as an upper bound; {@link #steps} gives the exact ranges. */
        @Override
        public KeyRange range() {
            return KeyRange.ALL;
        }

        @Override
        public boolean isWrite() {
            return transaction.isWrite();
        }

        @Override
        public boolean hasRange() {
            return transaction.hasRange();
        }

        @Override
        public boolean returnsRecords() {
            return steps().anyMatch(Operation::returnsRecords);
        }

        @Override
        public int level() {
            return Level.ETCD_TRANSACTIONS;
        }

        @Override
        public int expectedBytes() {
            return transaction.expectedBytes();
        }

        @Override
        public Stream<Operation> steps() {
            return transaction.operations();
        }

        @Override
        public Stream<Comparison> comparisons() {
            return transaction.comparisons();
        }

        @Override
        public void write(ByteWriter out) {
            transaction.writeFields(out.unsignedByte(KIND));
        }
    }

    private static Set<Option> previous(boolean isWanted) {
        return isWanted ? Set.of(Option.RETURN_PREVIOUS) : Set.of();
    }

    private static ByteWriter begin(Lifetime lifetime, Set<Option> options, ByteWriter out) {
        if (!options.isEmpty()) {
            int bits = 0;
            for (Option option : options) {
                bits |= 1 << option.ordinal();
            }
            out.unsignedByte(WITH_OPTIONS).unsignedByte(bits);
        }
        if (Lifetime.level(lifetime) > Level.OLDEST) {
            Lifetime.write(lifetime, out.unsignedByte(WITH_LIFETIME));
        }
        return out;
    }

    static Operation read(ByteReader in) {
        int kind = in.unsignedByte();
        Set<Option> options = Set.of();
        if (kind == WITH_OPTIONS) {
            options = options(in);
            kind = in.unsignedByte();
            boolean isDeletion = kind == Delete.KIND || kind == DeleteRange.KIND;
            in.check(
                    kind == Put.KIND || kind == WITH_LIFETIME || (isDeletion && options.equals(previous(true))),
                    "options of an operation of kind " + kind);
        }
        Lifetime lifetime = Lifetime.FOREVER;
        if (kind == WITH_LIFETIME) {
            lifetime = Lifetime.read(in);
            kind = in.unsignedByte();
            boolean isPut = kind == Put.KIND;
            in.check(
                    isPut || (options.isEmpty() && (kind == Append.KIND || kind == Add.KIND)),
                    "a lifetime of an operation of kind " + kind);
        }
        return read(kind, lifetime, options, in);
    }

    private static Set<Option> options(ByteReader in) {
        int bits = in.unsignedByte();
        Option[] all = Option.values();
        in.check(bits > 0 && bits < 1 << all.length, "options " + bits);
        EnumSet<Option> options = EnumSet.noneOf(Option.class);
        for (Option option : all) {
            if ((bits & 1 << option.ordinal()) != 0) {
                options.add(option);
            }
        }
        return options;
    }

    private static Operation read(int kind, Lifetime lifetime, Set<Option> options, ByteReader in) {
        return switch (kind) {
            case Put.KIND, Append.KIND -> {
                byte[] key = in.key();
                String contentType = in.text();
                byte[] value = in.bytes();
                yield kind == Put.KIND
                        ? new Put(key, value, contentType, lifetime, options)
                        : new Append(key, value, contentType, lifetime);
            }
            case Add.KIND -> new Add(in.key(), in.number(), lifetime);
            case Delete.KIND -> new Delete(in.key(), !options.isEmpty());
            case DeleteRange.KIND -> new DeleteRange(KeyRange.read(in), in.size(), !options.isEmpty());
            case Get.KIND -> new Get(in.key());
            case ListRange.KIND -> new ListRange(KeyRange.read(in), in.size(), in.bool(), in.bool());
            case Select.KIND -> new Select(KeyRange.read(in), in.counter(), RangeFilter.read(in));
            case Nested.KIND -> new Nested(Command.Transaction.read(in));
            default -> throw in.malformed("an operation of kind " + kind);
        };
    }
}
