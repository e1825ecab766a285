package io.trivet.server.http.etcd;

import io.trivet.etcd.RangeRequest;
import io.trivet.server.http.etcd.rpc.EtcdMethods;
import io.trivet.server.http.message.Response;
import java.util.concurrent.CompletableFuture;

/** The answer to a {@link RangeRequest}: a message in memory, or a {@link LongRange}. Only one of its methods is called, once. */
interface RangeAnswer {
    /** One message. */
    CompletableFuture<Response> overGrpc();

    /** One message, or several that are its parts. */
    Response inMessages();

    Response inJson();

    /** A short one. */
    record InMemory(RangePart whole) implements RangeAnswer {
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
