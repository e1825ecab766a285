package io.trivet.bench.etcd;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A call that stays open, such as that for a client's watches or leases. Fails the test if the call ends. Used by one thread. */
final class OpenStream implements AutoCloseable {
    private static final int LIMIT_MINUTES = 3;

    private final String name;
    private final BlockingClientCall<Message, Message> call;

    OpenStream(Channel client, String name) {
        this.name = name;
        this.call = ClientCalls.blockingBidiStreamingCall(
                client, Rpc.named(name), CallOptions.DEFAULT.withDeadlineAfter(LIMIT_MINUTES, TimeUnit.MINUTES));
    }

    void send(String request) {
        try {
            call.write(Rpc.request(name, request));
        } catch (InterruptedException | StatusException e) {
            throw new AssertionError(name + " has ended", e);
        }
    }

    /** Sends the only message of a call. */
    void sendLast(String request) {
        send(request);
        call.halfClose();
    }

    Message next() {
        try {
            return Objects.requireNonNull(call.read());
        } catch (InterruptedException | StatusException e) {
            throw new AssertionError(name + " has ended", e);
        }
    }

    Message ask(String request) {
        send(request);
        return next();
    }

    @Override
    public void close() {
        call.cancel("the test is over", null);
    }
}
