package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.etcd.rpc.MessageStream;
import io.trivet.server.http.etcd.rpc.OrderedResponses;
import io.trivet.server.http.etcd.rpc.PendingMemory;
import io.trivet.server.http.etcd.rpc.StreamedCall;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code etcdserverpb.Lease/LeaseKeepAlive}: each message renews a lease. */
final class KeepAliveCall implements StreamedCall<LeaseKeepAliveRequest> {
    private final MessageStream<LeaseKeepAliveRequest> stream;
    private final OrderedResponses responses;
    private final Function<LeaseKeepAliveRequest, CompletableFuture<Supplier<Message>>> renew;
    private boolean isHalfClosed;

    KeepAliveCall(
            MessageStream<LeaseKeepAliveRequest> stream,
            PendingMemory memory,
            Function<LeaseKeepAliveRequest, CompletableFuture<Supplier<Message>>> renew) {
        this.stream = stream;
        this.responses = new OrderedResponses(stream, memory);
        this.renew = renew;
    }

    @Override
    public void received(LeaseKeepAliveRequest message) {
        responses.add(renew.apply(message));
    }

    @Override
    public void halfClosed() {
        isHalfClosed = true;
        endIfDone();
    }

    @Override
    public @Nullable Message next() {
        Message next = responses.next();
        endIfDone();
        return next;
    }

    private void endIfDone() {
        if (isHalfClosed && responses.isEmpty()) {
            stream.end(GrpcStatus.OK);
        }
    }

    @Override
    public void closed() {
        responses.close(); // renewals in flight still take effect
    }
}
