package io.trivet.server.http.etcd;

import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.trivet.etcd.LockRequest;
import io.trivet.etcd.LockResponse;
import io.trivet.etcd.UnlockRequest;
import io.trivet.server.config.NodeConfig.Limits;
import io.trivet.server.http.access.Rule;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.etcd.rpc.EtcdService;
import io.trivet.server.http.message.Request;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Condition;
import java.util.concurrent.CompletableFuture;

/** {@code v3lockpb.Lock}. */
final class LockCalls {
    private static final byte[] NO_VALUE = {};

    private final KeyQueue queue;
    private final EtcdWrites writes;
    private final ResponseHeaders headers;

    LockCalls(KeyQueue queue, EtcdWrites writes, ResponseHeaders headers) {
        this.queue = queue;
        this.writes = writes;
        this.headers = headers;
    }

    void addTo(EtcdMethods methods, Limits limits) {
        int key = limits.maxKeyBytes() + EtcdApi.REST;
        EtcdService lock = new EtcdService("v3lockpb.Lock", "/v3/lock/", Rule.IN_HANDLER, key);
        methods.add(lock.write("Lock", "lock"), LockRequest.getDefaultInstance(), this::lock);
        methods.add(lock.write("Unlock", "unlock"), UnlockRequest.getDefaultInstance(), this::unlock);
    }

    private CompletableFuture<LockResponse> lock(Request request, LockRequest message) {
        request.countRanges(message.getName().size());
        return queue.awaitTurn(request, message.getName(), message.getLease(), NO_VALUE)
                .thenApply(entry -> LockResponse.newBuilder()
                        .setHeader(headers.at(entry.revision()))
                        .setKey(UnsafeByteOperations.unsafeWrap(entry.key()))
                        .build());
    }

    private CompletableFuture<Message> unlock(Request request, UnlockRequest message) {
        byte[] key = KeyValues.key(request, message.getKey());
        return writes.write(request, new Command.Delete(key, Condition.ALWAYS))
                .thenApply(outcome -> headers.aloneAt(outcome.revision()));
    }
}
