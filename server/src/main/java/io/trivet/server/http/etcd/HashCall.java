package io.trivet.server.http.etcd;

import io.trivet.etcd.HashKVRequest;
import io.trivet.etcd.HashKVResponse;
import io.trivet.server.flow.FlowLimits;
import io.trivet.server.http.access.Services;
import io.trivet.server.http.etcd.rpc.CompactedRevision;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.LeaderNeed;
import io.trivet.server.http.message.Request;
import io.trivet.server.service.ClusterService;
import io.trivet.server.service.ListService;
import io.trivet.server.service.RangeReader;
import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.statemachine.checkpoint.Sha256;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.RangeFilter;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.storage.RecordFields;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * {@code Maintenance/HashKV}: a checksum of all records at a revision, which equal replicas agree on. It differs from
 * the hash that etcd computes.
 */
final class HashCall {

    private final ListService lists;
    private final ClusterService cluster;
    private final ResponseHeaders headers;

    HashCall(Services services, ResponseHeaders headers) {
        this.lists = services.lists();
        this.cluster = services.cluster();
        this.headers = headers;
    }

    void addTo(EtcdMethods methods) {
        methods.add(
                ClusterCalls.LOCAL_MAINTENANCE.read("HashKV", "hashkv"),
                HashKVRequest.getDefaultInstance(),
                this::hash);
    }

    /** Catches up first if the node can, so that all nodes have the same revision while no client writes. */
    private CompletableFuture<HashKVResponse> hash(Request request, HashKVRequest message) {
        return cluster.readiness().ok()
                ? LeaderNeed.freshIfPossible(request, consistency -> hash(request, message, consistency))
                : hash(request, message, Consistency.STALE);
    }

    private CompletableFuture<HashKVResponse> hash(Request request, HashKVRequest message, Consistency consistency) {
        ReadOptions options = request.readOptions(consistency, Math.max(0, message.getRevision()));
        return lists.read(
                        KeyRange.ALL,
                        RangeFilter.ALL,
                        options,
                        request.executor(),
                        request::beforeWait,
                        reader -> hash(reader, options))
                .thenCompose(Function.identity());
    }

    private CompletableFuture<HashKVResponse> hash(RangeReader reader, ReadOptions options) {
        CompactedRevision.requireReadable(options.revision(), lists);
        long compacted = CompactedRevision.of(lists);
        return reader.sum(
                        lists.parts(),
                        FlowLimits.PAGE_BYTES,
                        options.queueTimeout().time(),
                        part -> part.records().stream()
                                .mapToLong(HashCall::checksum)
                                .sum())
                .whenComplete((sum, failure) -> reader.close())
                .thenApply(sum -> HashKVResponse.newBuilder()
                        .setHeader(headers.at(reader.newest()))
                        .setHash(sum.intValue())
                        .setCompactRevision(compacted)
                        .setHashRevision(options.revision() == 0 ? reader.newest() : options.revision())
                        .build());
    }

    /** A cryptographic checksum of a record. A sum of CRCs would not detect two keys that have swapped their values. */
    private static long checksum(ListResult.Found record) {
        RecordFields fields = record.fields();
        MessageDigest digest = Sha256.digest();
        digest.update(ByteBuffer.allocate(Integer.BYTES + 4 * Long.BYTES)
                .putInt(record.key().length)
                .putLong(fields.createRevision())
                .putLong(fields.modRevision())
                .putLong(fields.version())
                .putLong(fields.lease())
                .flip());
        digest.update(record.key());
        digest.update(fields.bytes(), fields.valueStart(), fields.valueLength());
        return ByteBuffer.wrap(digest.digest()).getInt();
    }
}
