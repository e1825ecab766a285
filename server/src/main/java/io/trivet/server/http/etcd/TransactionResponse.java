package io.trivet.server.http.etcd;

import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.KeyValue;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.ResponseHeader;
import io.trivet.etcd.ResponseOp;
import io.trivet.etcd.TxnResponse;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.OperationResult.Item;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.statemachine.storage.RecordFields;
import java.util.List;

/** Builds the response to a transaction from its results. One instance per transaction. */
final class TransactionResponse {
    /**
     * The revision that the next operation has read or written: the one before the transaction, until an operation has
     * changed something.
     */
    private long revision;

    private final long last;

    private TransactionResponse(Outcome.Transacted done) {
        last = done.revision();
        revision = hasWritten(done.results()) ? last - 1 : last;
    }

    static TxnResponse of(Outcome.Transacted done, ResponseHeader header) {
        return new TransactionResponse(done)
                .toResponse(done.succeeded(), done.results())
                .setHeader(header)
                .build();
    }

    private static boolean hasWritten(List<OperationResult> results) {
        return results.stream().anyMatch(TransactionResponse::hasWritten);
    }

    private static boolean hasWritten(OperationResult result) {
        return result instanceof OperationResult.Put
                || (result instanceof OperationResult.Deleted deleted && deleted.count() > 0)
                || (result instanceof OperationResult.Nested nested && hasWritten(nested.results()));
    }

    private TxnResponse.Builder toResponse(boolean succeeded, List<OperationResult> results) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
        results.forEach(result -> response.addResponses(toResponse(result)));
        return response;
    }

    private ResponseOp toResponse(OperationResult result) {
        if (result instanceof OperationResult.Nested nested) {
            return ResponseOp.newBuilder()
                    .setResponseTxn(toResponse(nested.succeeded(), nested.results())
                            .setHeader(ResponseHeader.getDefaultInstance()))
                    .build();
        }
        revision = hasWritten(result) ? last : revision;
        ResponseHeader header =
                ResponseHeader.newBuilder().setRevision(revision).build();
        return switch (result) {
            case OperationResult.Put put ->
                ResponseOp.newBuilder().setResponsePut(put(put, header)).build();
            case OperationResult.Deleted deleted ->
                ResponseOp.newBuilder()
                        .setResponseDeleteRange(deleted(deleted, header))
                        .build();
            case OperationResult.Selected selected -> {
                RangeResponse.Builder range = RangeResponse.newBuilder()
                        .setHeader(header)
                        .setMore(selected.more())
                        .setCount(selected.count());
                selected.items().forEach(item -> range.addKvs(record(item)));
                yield ResponseOp.newBuilder().setResponseRange(range).build();
            }
            default -> throw new AssertionError(result);
        };
    }

    static PutResponse put(OperationResult.Put put, ResponseHeader header) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        Item previous = put.previous();
        return (previous == null ? response : response.setPrevKv(record(previous))).build();
    }

    static DeleteRangeResponse deleted(OperationResult.Deleted deleted, ResponseHeader header) {
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(deleted.count());
        deleted.records().forEach(item -> response.addPrevKvs(record(item)));
        return response.build();
    }

    private static KeyValue record(Item item) {
        return KeyValues.of(item.key(), RecordFields.of(item.record()));
    }
}
