package io.trivet.bench.load.etcd;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls over gRPC as futures. */
public final class GrpcCalls {

    private GrpcCalls() {}

    /** Asks a member whether it is the leader, and waits for its response. False if there is none. */
    public static boolean leads(ManagedChannel member, Duration timeout) {
        return call(member, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), timeout)
                .thenApply(status -> status.getLeader() == status.getHeader().getMemberId())
                .exceptionally(failure -> false)
                .join();
    }

    /**
     * Sends one request, also where the method takes a stream of them.
     *
     * @return completes with the response on the channel's thread, or fails with gRPC's exception
     */
    public static <Q, A> CompletableFuture<A> call(
            ManagedChannel channel, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        CompletableFuture<A> response = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, new StreamObserver<A>() {
            @Override
            public void onNext(A message) {
                response.complete(message);
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                if (!response.isDone()) {
                    onError(Status.INTERNAL
                            .withDescription("the call has ended without a response")
                            .asRuntimeException());
                }
            }
        });
        return response;
    }
}
