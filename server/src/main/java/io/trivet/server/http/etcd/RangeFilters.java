package io.trivet.server.http.etcd;

import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeRequest.SortOrder;
import io.trivet.etcd.RangeRequest.SortTarget;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.command.RangeFilter.Order;
import io.trivet.statemachine.command.RangeFilter.Target;

/** Converts the options of a {@link RangeRequest} to a filter. Stateless. */
final class RangeFilters {
    private RangeFilters() {}

    static RangeFilter of(RangeRequest message) {
        return new RangeFilter(
                Math.max(0, message.getLimit()),
                order(message.getSortOrder()),
                target(message.getSortTarget()),
                Math.max(0, message.getMinModRevision()),
                Math.max(0, message.getMaxModRevision()),
                Math.max(0, message.getMinCreateRevision()),
                Math.max(0, message.getMaxCreateRevision()),
                message.getKeysOnly(),
                message.getCountOnly());
    }

    private static Order order(SortOrder order) {
        return switch (order) {
            case NONE -> Order.NONE;
            case ASCEND -> Order.ASCENDING;
            case DESCEND -> Order.DESCENDING;
            case UNRECOGNIZED -> throw EtcdErrors.INVALID_SORT.exception();
        };
    }

    private static Target target(SortTarget target) {
        return switch (target) {
            case KEY -> Target.KEY;
            case VERSION -> Target.VERSION;
            case CREATE -> Target.CREATE;
            case MOD -> Target.MOD;
            case VALUE -> Target.VALUE;
            case UNRECOGNIZED -> throw EtcdErrors.INVALID_SORT.exception();
        };
    }

    /** Whether the filter returns a single record in full, if it exists. */
    static boolean isWholeRecord(RangeFilter filter) {
        return !filter.keysOnly()
                && !filter.countOnly()
                && filter.minModRevision() == 0
                && filter.maxModRevision() == 0
                && filter.minCreateRevision() == 0
                && filter.maxCreateRevision() == 0;
    }
}
