package io.trivet.bench.load.large;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.trivet.bench.load.etcd.GrpcCalls;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.Optional;

/** The range of keys that holds the objects, and calls on all of it. Each call is retried until it succeeds. */
record Pods(ManagedChannel member) {

    /** A key has 44 bytes with its number. */
    static final String PREFIX = "/registry/pods/namespace-0001/pod-";

    static final ByteString START = ByteString.copyFromUtf8("/registry/pods/");
    static final ByteString END = ByteString.copyFromUtf8("/registry/pods0");
    static final RangeRequest COUNT = RangeRequest.newBuilder()
            .setKey(START)
            .setRangeEnd(END)
            .setCountOnly(true)
            .build();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    boolean isEmpty() {
        return call(KVGrpc.getRangeMethod(), COUNT).getCount() == 0;
    }

    void deleteAll() {
        DeleteRangeRequest.Builder all =
                DeleteRangeRequest.newBuilder().setKey(START).setRangeEnd(END);
        call(KVGrpc.getDeleteRangeMethod(), all.build());
    }

    /** Succeeds also if the revision is compacted already. */
    void compact(long revision) {
        CompactionRequest request =
                CompactionRequest.newBuilder().setRevision(revision).build();
        Poll.until(
                "a compaction",
                () -> GrpcCalls.call(member, KVGrpc.getCompactMethod(), request, TIMEOUT)
                        .handle((response, failure) ->
                                failure == null || Status.fromThrowable(failure).getCode() == Status.Code.OUT_OF_RANGE)
                        .join());
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return Poll.untilPresent(
                method.getFullMethodName(),
                TIMEOUT.multipliedBy(2),
                () -> GrpcCalls.call(member, method, request, TIMEOUT)
                        .handle((response, failure) -> Optional.ofNullable(response))
                        .join());
    }
}
