package io.trivet.statemachine.command;

/**
 * Which records of a range are wanted, and in which order: what the RangeRequest of etcd's API can say.
 *
 * @param limit how many at most; 0 for all
 * @param order {@link Order#NONE} is ascending
 * @param target by what they are sorted; records that are equal in that are in the order of their keys
 * @param minModRevision the lowest modRevision, 0 for any; the other three are alike
 * @param keysOnly whether they come without their values
 * @param countOnly whether only the number of keys in the range is wanted
 */
@SuppressWarnings("EnumOrdinal") // order and target are written by their order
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

    /** The same records without their values. */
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

    /** On the wire by their order, which is etcd's. */
    public enum Order {
        NONE,
        ASCENDING,
        DESCENDING
    }

    /** On the wire by their order, which is etcd's. */
    public enum Target {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    /** Whether it wants the first records, in the order of their keys. */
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
