package io.trivet.statemachine.command;

/**
 * Selects and orders the records of a range, like the RangeRequest of etcd's API.
 *
 * @param limit the maximum number of records; 0 for no limit
 * @param order {@link Order#NONE} is ascending
 * @param target the field to sort by; ties are in key order
 * @param minModRevision the lowest modRevision, 0 for any; the other three bounds work alike
 * @param keysOnly whether values are omitted
 * @param countOnly whether only the number of keys in the range is wanted
 */
@SuppressWarnings("EnumOrdinal") // order and target are encoded by ordinal
public record RangeFilter(
        long limit,
        Order order,
        Target target,
        long minModRevision,
        long maxModRevision,
        long minCreateRevision,
        long maxCreateRevision,
        boolean keysOnly,
        boolean countOnly) {
    public RangeFilter {
        Valid.counters(limit, minModRevision, maxModRevision, minCreateRevision, maxCreateRevision);
    }

    /** Every record, in the order of the keys. */
    public static final RangeFilter ALL = new RangeFilter(0, Order.NONE, Target.KEY, 0, 0, 0, 0, false, false);

    /** Returns a copy that omits the values. */
    public RangeFilter withKeysOnly() {
        return new RangeFilter(
                limit,
                order,
                target,
                minModRevision,
                maxModRevision,
                minCreateRevision,
                maxCreateRevision,
                true,
                countOnly);
    }

    /** The sort order. Encoded by ordinal, which matches etcd's number. */
    public enum Order {
        NONE,
        ASCENDING,
        DESCENDING
    }

    /** The field to sort by. Encoded by ordinal, which matches etcd's number. */
    public enum Target {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    /** Whether it asks for a plain page: a limited number of records in ascending key order, without filters. */
    public boolean isPage() {
        return limit > 0
                && !countOnly
                && target == Target.KEY
                && order != Order.DESCENDING
                && minModRevision == 0
                && maxModRevision == 0
                && minCreateRevision == 0
                && maxCreateRevision == 0;
    }

    void write(ByteWriter out) {
        out.counter(limit).unsignedByte(order.ordinal()).unsignedByte(target.ordinal());
        out.counter(minModRevision)
                .counter(maxModRevision)
                .counter(minCreateRevision)
                .counter(maxCreateRevision);
        out.bool(keysOnly).bool(countOnly);
    }

    static RangeFilter read(ByteReader in) {
        return new RangeFilter(
                in.counter(),
                in.constant(Order.values()),
                in.constant(Target.values()),
                in.counter(),
                in.counter(),
                in.counter(),
                in.counter(),
                in.bool(),
                in.bool());
    }
}
