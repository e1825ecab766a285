package io.trivet.server.http.etcd;

import io.trivet.etcd.RangeRequest;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.message.Response;
import java.util.concurrent.CompletableFuture;

/**
 * The result of a {@link RangeRequest}: a message in memory, or a {@link LongRange}. Only one of its methods is called,
 * once.
 */
interface RangeResult {
    /** Encodes the result as one gRPC message. */
    CompletableFuture<Response> overGrpc();

    /** Encodes the result as a gRPC stream of one or more messages. */
    Response inMessages();

    Response inJson();

    /** A result that is short enough to be held in memory. */
    record InMemory(RangePart whole) implements RangeResult {
        @Override
        public CompletableFuture<Response> overGrpc() {
            return CompletableFuture.completedFuture(EtcdMethods.overGrpc(whole.overGrpc()));
        }

        @Override
        public Response inMessages() {
            return EtcdMethods.overGrpc(whole.inStream());
        }

        @Override
        public Response inJson() {
            return EtcdMethods.inJson(whole.message());
        }
    }
}
