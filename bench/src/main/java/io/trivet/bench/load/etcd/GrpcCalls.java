package io.trivet.bench.load.etcd;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.trivet.testing.Poll;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Calls over gRPC with one request and one response. */
public final class GrpcCalls {

    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private GrpcCalls() {}

    /** Waits until one of the members reports that it leads, and returns its number. */
    public static int awaitLeader(List<ManagedChannel> members) {
        return Poll.untilPresent(
                "a member that leads",
                ELECTION_TIMEOUT,
                () -> IntStream.range(0, members.size())
                        .boxed()
                        .filter(member -> leads(members.get(member)))
                        .findFirst());
    }

    private static boolean leads(ManagedChannel member) {
        return call(member, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), STATUS_TIMEOUT)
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
        send(
                channel.newCall(method, options),
                request,
                response::complete,
                status -> response.completeExceptionally(status.asRuntimeException()));
        return response;
    }

    /** Sends the request of a call. When the call closes, one of the two callbacks runs on the channel's thread. */
    static <Q, A> void send(ClientCall<Q, A> call, Q request, Consumer<A> success, Consumer<Status> failure) {
        ClientCall.Listener<A> listener = new ClientCall.Listener<>() {
            private @Nullable A response;

            @Override
            public void onMessage(A message) {
                response = message;
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.isOk() && response != null) {
                    success.accept(response);
                } else {
                    failure.accept(status.isOk() ? Status.INTERNAL.withDescription("there was no response") : status);
                }
            }
        };
        call.start(listener, new Metadata());
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
    }
}
