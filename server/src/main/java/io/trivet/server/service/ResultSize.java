package io.trivet.server.service;

import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.OperationResult.Item;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the length of the records that a write has returned. It does not read their bytes, so an I/O thread may call it. */
final class ResultSize {
    /** Beside its key and value, a record counts at least this much toward the limit of a response. */
    private static final int RECORD_BYTES = 50;

    private ResultSize() {}

    static long of(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Transacted done -> ofResults(done.results());
            case Outcome.LockHeld held -> ofRecord(held.record());
            case Outcome.Replayed replayed -> of(replayed.before());
            default -> 0;
        };
    }

    private static long ofResults(List<OperationResult> results) {
        return results.stream().mapToLong(ResultSize::ofResult).sum();
    }

    private static long ofResult(OperationResult result) {
        return switch (result) {
            case OperationResult.Put put -> ofItem(put.previous());
            case OperationResult.Got got -> got.key().length + ofRecord(got.record());
            case OperationResult.Deleted deleted -> ofItems(deleted.records());
            case OperationResult.Listed listed -> ofItems(listed.items());
            case OperationResult.Selected selected -> ofItems(selected.items());
            case OperationResult.Nested nested -> ofResults(nested.results());
            case OperationResult.Appended _, OperationResult.Added _ -> 0;
        };
    }

    private static long ofItems(List<Item> items) {
        return items.stream().mapToLong(ResultSize::ofItem).sum();
    }

    private static long ofItem(@Nullable Item item) {
        return item == null ? 0 : item.key().length + ofRecord(item.record());
    }

    private static long ofRecord(@Nullable KeyRecord record) {
        return record == null ? 0 : (long) RECORD_BYTES + record.value().length;
    }
}
