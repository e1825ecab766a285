package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import io.trivet.etcd.LeaseKeepAliveRequest;
import io.trivet.etcd.LeaseKeepAliveResponse;
import io.trivet.server.http.etcd.rpc.GrpcStatus;
import io.trivet.server.http.etcd.rpc.MessageStream;
import io.trivet.server.http.etcd.rpc.OrderedAnswers;
import io.trivet.server.http.etcd.rpc.StreamedCall;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code etcdserverpb.Lease/LeaseKeepAlive}: each message renews a lease. */
final class KeepAliveCall implements StreamedCall<LeaseKeepAliveRequest> {
    private final MessageStream<LeaseKeepAliveRequest> stream;
    private final OrderedAnswers answers;
    private final Function<LeaseKeepAliveRequest, CompletableFuture<LeaseKeepAliveResponse>> renew;
    private boolean isHalfClosed;

    KeepAliveCall(
            MessageStream<LeaseKeepAliveRequest> stream,
            Function<LeaseKeepAliveRequest, CompletableFuture<LeaseKeepAliveResponse>> renew) {
        this.stream = stream;
        this.answers = new OrderedAnswers(stream);
        this.renew = renew;
    }

    @Override
    public void received(LeaseKeepAliveRequest message) {
        answers.add(renew.apply(message));
    }

    @Override
    public void halfClosed() {
        isHalfClosed = true;
        endIfDone();
    }

    @Override
    public @Nullable Message next() {
        Message next = answers.next();
        endIfDone();
        return next;
    }

    private void endIfDone() {
        if (isHalfClosed && answers.isEmpty()) {
            stream.end(GrpcStatus.OK);
        }
    }

    @Override
    public void closed() {
        // renewals in flight still take effect
    }
}
