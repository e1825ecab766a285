package io.trivet.statemachine;

import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.expiry.ExpiryRows;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.list.Lister;
import io.trivet.statemachine.list.RangeCounts;
import io.trivet.statemachine.storage.ClusterTime;
import io.trivet.statemachine.storage.Cursor;
import io.trivet.statemachine.storage.Database.View;
import io.trivet.statemachine.storage.Family;
import io.trivet.statemachine.storage.KeyRecord;
import io.trivet.statemachine.storage.LongValues;
import org.jspecify.annotations.Nullable;

/** The current records of a view, for a read-only transaction. */
record ViewedRecords(View view, ClusterTime time) implements TransactionRun.Records {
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

    @Override
    public Cursor rows(KeyRange range) {
        return view.rows(Family.LATEST, range.start(), range.end());
    }
}
