package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import io.trivet.etcd.CompactionRequest;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.ResponseHeader;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import io.trivet.server.config.NodeConfig;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.CompactedRevision;
import io.trivet.server.http.etcd.rpc.EtcdErrors;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.etcd.rpc.LeaderNeed;
import io.trivet.server.http.message.AuditSubject;
import io.trivet.server.http.message.PartLimit;
import io.trivet.server.http.message.Request;
import io.trivet.server.http.response.PartMemory;
import io.trivet.server.service.KvRead;
import io.trivet.server.service.ListService;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.server.service.ReadService;
import io.trivet.server.service.StoreAccess;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.command.Permission.Access;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.list.ListResult.Found;
import io.trivet.statemachine.list.ListResult.Item;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.storage.KeyRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** {@code etcdserverpb.KV}. */
final class KvCalls {
    static final String CONTENT_TYPE = "application/octet-stream";

    private final StoreAccess access;
    private final ReadService reads;
    private final ListService lists;
    private final EtcdWrites writes;
    private final ResponseHeaders headers;
    private final LongRange.Context longRanges;

    KvCalls(Services services, EtcdWrites writes, ResponseHeaders headers, NodeConfig config) {
        this.access = services.access();
        this.reads = services.reads();
        this.lists = services.lists();
        this.writes = writes;
        this.headers = headers;
        PartMemory kept = new PartMemory(access.memory().budget().keptPartBytes());
        this.longRanges = new LongRange.Context(
                lists.parts(), kept, headers::at, config.limits().maxTimeout());
    }

    void addTo(EtcdMethods methods, Limits limits) {
        int record = EtcdApi.rangeBytes(limits) + limits.maxValueBytes();
        EtcdService kv = new EtcdService("etcdserverpb.KV", "/v3/kv/", Rule.IN_HANDLER, record);
        methods.add(
                kv.read("Range", "range"),
                RangeRequest.getDefaultInstance(),
                (request, message) -> range(request, message).thenCompose(RangeResult::overGrpc),
                (request, message) -> range(request, message).thenApply(RangeResult::inJson));
        methods.addGrpc(
                kv.read("RangeStream"),
                RangeRequest.getDefaultInstance(),
                (request, message) -> range(request, message).thenApply(RangeResult::inMessages));
        methods.add(kv.write("Put", "put"), PutRequest.getDefaultInstance(), this::put);
        methods.add(kv.write("DeleteRange", "deleterange"), DeleteRangeRequest.getDefaultInstance(), this::delete);
        methods.add(
                kv.withMaxBytes(limits.maxTransactionBytes())
                        .withParts(PartLimit.ofEtcdTransaction(
                                limits, access.memory().budget()))
                        .write("Txn", "txn"),
                TxnRequest.getDefaultInstance(),
                this::transact);
        methods.add(
                kv.withMaxBytes(EtcdApi.REST).write("Compact", "compaction"),
                CompactionRequest.getDefaultInstance(),
                this::compact);
    }

    private CompletableFuture<RangeResult> range(Request request, RangeRequest message) {
        KeyRange range = KeyValues.checkedRange(message.getKey(), message.getRangeEnd());
        RangeFilter filter = RangeFilters.of(message);
        request.setSubjects(() -> List.of(AuditSubject.ofRange(range)));
        request.authorization().require(Access.READ, range);
        ReadOptions options = request.readOptions(
                message.getSerializable() ? Consistency.STALE : Consistency.LINEARIZABLE,
                Math.max(0, message.getRevision()));
        if (message.getRangeEnd().isEmpty() && options.revision() == 0 && RangeFilters.isWholeRecord(filter)) {
            byte[] key = range.start();
            return reads.read(key, options, request.executor())
                    .thenApply(read -> new RangeResult.InMemory(found(key, read)));
        }
        return lists.read(range, filter, options, request.executor(), request::beforeWait, reader -> {
            CompactedRevision.requireReadable(options.revision(), lists);
            return LongRange.read(reader, longRanges);
        });
    }

    private RangePart found(byte[] key, KvRead read) {
        KeyRecord record = read.record();
        List<Found> records = record == null ? List.of() : List.of(new Item(key, record));
        return new RangePart(records, new RangePart.End(headers.at(read.revision()), false, records.size()));
    }

    private CompletableFuture<PutResponse> put(Request request, PutRequest message) {
        Operation.Put put = new Transactions(request).put(message);
        if (put.options().isEmpty()) {
            Command command =
                    new Command.Put(put.key(), put.value(), put.contentType(), Condition.ALWAYS, put.lifetime());
            return writes.write(request, command)
                    .thenApply(outcome -> PutResponse.newBuilder()
                            .setHeader(headers.at(outcome.revision()))
                            .build());
        }
        return transact(
                request, put, (result, header) -> TransactionResponse.put((OperationResult.Put) result, header));
    }

    private CompletableFuture<DeleteRangeResponse> delete(Request request, DeleteRangeRequest message) {
        Operation delete = new Transactions(request).delete(message);
        return transact(
                request,
                delete,
                (result, header) -> TransactionResponse.deleted((OperationResult.Deleted) result, header));
    }

    private <A> CompletableFuture<A> transact(
            Request request, Operation operation, BiFunction<OperationResult, ResponseHeader, A> toResponse) {
        return writes.transact(
                        request,
                        new Command.Transaction(List.of(), List.of(operation), List.of()),
                        Consistency.LINEARIZABLE)
                .thenApply(done -> toResponse.apply(done.results().get(0), headers.at(done.revision())));
    }

    private CompletableFuture<TxnResponse> transact(Request request, TxnRequest message) {
        Command.Transaction transaction = new Transactions(request).transaction(message);
        if (!transaction.isWrite()) {
            request.setOnlyReads();
        }
        Consistency consistency = LeaderNeed.isSerializable(message) ? Consistency.STALE : Consistency.LINEARIZABLE;
        return writes.transact(request, transaction, consistency)
                .thenApply(done -> TransactionResponse.of(done, headers.at(done.revision())));
    }

    private CompletableFuture<Message> compact(Request request, CompactionRequest message) {
        long revision = message.getRevision();
        request.authorization().require(Access.WRITE, KeyRange.ALL);
        ReadOptions options = request.linearizable();
        return access.whenFresh(options, request.executor(), request.executor(), () -> {
                    if (revision <= CompactedRevision.byClients(lists)) {
                        throw EtcdErrors.COMPACTED.exception();
                    } else if (revision > lists.revision()) {
                        throw EtcdErrors.FUTURE_REVISION.exception();
                    }
                    return CompactedRevision.compactTo(revision);
                })
                .thenCompose(compact -> writes.write(request, compact))
                .thenApply(outcome -> headers.aloneAt(outcome.revision()));
    }
}
