package io.trivet.bench.load.large;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.trivet.bench.load.etcd.EtcdGrpc;
import io.trivet.bench.load.etcd.GrpcCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Calls one member as the API server of Kubernetes does, and checks each response. A future fails with {@link WrongResponseException}, or
 * with gRPC's exception; then the call may be repeated. Belongs to the thread of the channel.
 */
final class PodClient {
    private static final int PAGE = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ManagedChannel channel;
    private final Pods pods;

    /** A response is not what the writes before it have left. */
    static final class WrongResponseException extends RuntimeException {
        WrongResponseException(String message) {
            super(message);
        }
    }

    PodClient(ManagedChannel channel, Pods pods) {
        this.channel = channel;
        this.pods = pods;
    }

    /** Creates some objects, or updates them, in one transaction. */
    CompletableFuture<Void> write(List<Integer> some) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (int each : some) {
            ByteString key = Pods.key(each);
            ByteString value = pods.value(each, pods.version(each) + 1);
            request.addCompare(EtcdGrpc.unchanged(key, pods.revision(each)))
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)));
        }
        int pod = some.get(0);
        int version = pods.version(pod) + 1;
        if (version > 1) {
            request.addFailure(RequestOp.newBuilder().setRequestRange(one(pod)));
        }
        return call(KVGrpc.getTxnMethod(), request.build())
                .thenCompose(response -> response.getSucceeded()
                        ? CompletableFuture.completedFuture(response.getHeader().getRevision())
                        : get(pod, version)) // an attempt that seemed to fail has written it
                .thenAccept(revision -> some.forEach(each -> pods.written(each, revision)));
    }

    /** Reads an object; the result is its revision. */
    CompletableFuture<Long> get(int pod, int version) {
        return call(KVGrpc.getRangeMethod(), one(pod)).thenApply(response -> {
            require(response.getKvsCount() == 1 && pods.is(response.getKvs(0), pod, version), "object " + pod);
            return response.getKvs(0).getModRevision();
        });
    }

    private static RangeRequest one(int pod) {
        return RangeRequest.newBuilder().setKey(Pods.key(pod)).build();
    }

    /**
     * Reads a page, at a revision at which each object has its first version.
     *
     * @param revision 0 for the newest
     */
    CompletableFuture<Void> page(int first, long revision) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(Pods.key(first))
                .setRangeEnd(Pods.END)
                .setLimit(PAGE)
                .setRevision(revision)
                .build();
        return call(KVGrpc.getRangeMethod(), request).thenAccept(response -> {
            int rest = pods.count() - first;
            require(response.getCount() == rest && response.getKvsCount() == Math.min(PAGE, rest), "a page's count");
            for (int i = 0; i < response.getKvsCount(); i++) {
                require(pods.is(response.getKvs(i), first + i, 1), "an object of a page");
            }
        });
    }

    CompletableFuture<Void> count() {
        return counted().thenAccept(count -> require(count == pods.count(), "the count " + count));
    }

    /** How many objects the system has. */
    CompletableFuture<Long> counted() {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(Pods.START)
                .setRangeEnd(Pods.END)
                .setCountOnly(true)
                .build();
        return call(KVGrpc.getRangeMethod(), request).thenApply(RangeResponse::getCount);
    }

    CompletableFuture<?> deleteAll() {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(Pods.START)
                .setRangeEnd(Pods.END)
                .build();
        return call(KVGrpc.getDeleteRangeMethod(), request);
    }

    /** Succeeds also where the revision is compacted already. */
    CompletableFuture<Void> compact(long revision) {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(revision).build();
        return call(KVGrpc.getCompactMethod(), request).handle((response, failure) -> {
            if (failure != null && Status.fromThrowable(failure).getCode() != Status.Code.OUT_OF_RANGE) {
                throw new CompletionException(failure);
            }
            return null;
        });
    }

    private static void require(boolean isRight, String what) {
        if (!isRight) {
            throw new WrongResponseException(what + " is wrong");
        }
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return GrpcCalls.call(channel, method, request, TIMEOUT);
    }
}
