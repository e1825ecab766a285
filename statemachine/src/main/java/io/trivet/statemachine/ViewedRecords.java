package io.trivet.statemachine;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.list.AppliedOrders;
import io.trivet.statemachine.list.CreationOrder;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.Lister;
import io.trivet.statemachine.list.RangeCounts;
import io.trivet.statemachine.list.ViewedOrders;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.LongValues;
import io.trivet.statemachine.storage.StoreState;
import org.jspecify.annotations.Nullable;

/** The current records of a view, for a read-only transaction. */
record ViewedRecords(View view, StoreState state, ClusterTime time, ViewedOrders orders)
        implements TransactionRun.Records {
    @Override
    public byte @Nullable [] currentRow(byte[] key) {
        return view.get(Family.LATEST, key);
    }

    @Override
    public KeyRecord record(byte[] row) {
        return new LongValues(view).record(row);
    }

    @Override
    public KeyRecord withCurrentExpiry(KeyRecord record) {
        return ExpiryRows.withExpiry(view, time, record);
    }

    @Override
    public ListResult list(ListRequest request) {
        return Lister.list(view, RangeCounts.none(), time, request);
    }

    /** The size is left at 0. Only the apply thread must reject exactly the transactions that a scan would. */
    @Override
    public AppliedOrders.@Nullable Found firstCreated(KeyRange range, RangeFilter filter, int max) {
        CreationOrder.First first = orders.first(view, state, range, filter, max);
        return first == null ? null : new AppliedOrders.Found(first, 0);
    }

    @Override
    public Cursor rows(KeyRange range) {
        return view.rows(Family.LATEST, range.start(), range.end());
    }
}
