package io.trivet.server.cli.training;

import com.google.protobuf.ByteString;
import io.trivet.etcd.DeleteRangeRequest;
import io.trivet.etcd.DeleteRangeResponse;
import io.trivet.etcd.PutRequest;
import io.trivet.etcd.PutResponse;
import io.trivet.etcd.RangeRequest;
import io.trivet.etcd.RangeResponse;
import io.trivet.etcd.RequestOp;
import io.trivet.etcd.TxnRequest;
import io.trivet.etcd.TxnResponse;
import io.trivet.etcd.WatchCreateRequest;
import io.trivet.etcd.WatchRequest;
import java.io.IOException;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.SocketFactory;

/** The plain puts, gets and watches of etcd's other clients. Kubernetes makes only conditional writes. */
final class EtcdWorkload implements Workload {
    private static final int KEYS = 20;
    private static final int LONG_VALUE_BYTES = 6_000;

    private final List<URI> nodes;
    private final String token;

    EtcdWorkload(List<URI> nodes, String token) {
        this.nodes = nodes;
        this.token = token;
    }

    @Override
    public void pass(String prefix) throws IOException {
        for (URI node : nodes) {
            try (GrpcConnection connection = new GrpcConnection(node, SocketFactory.getDefault(), token)) {
                WatchCreateRequest.Builder watch =
                        WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix + 0));
                connection.stream(
                        "Watch/Watch",
                        WatchRequest.newBuilder().setCreateRequest(watch).build());
                for (int i = 0; i < KEYS; i++) {
                    use(connection, prefix + i, i);
                }
                DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
                        .build();
                connection.call("KV/DeleteRange", delete, DeleteRangeResponse.parser());
            }
        }
    }

    private static void use(GrpcConnection connection, String key, int number) throws IOException {
        PutRequest put = put(key, ThreadLocalRandom.current().nextInt(1, 600));
        connection.call("KV/Put", Collections.nCopies(number % 4 == 0 ? 8 : 1, put), PutResponse.parser());
        if (number % 5 == 0) {
            TxnRequest.Builder both = TxnRequest.newBuilder();
            both.addSuccess(RequestOp.newBuilder().setRequestPut(put(key, LONG_VALUE_BYTES)));
            both.addSuccess(RequestOp.newBuilder().setRequestPut(put(key + "/other", LONG_VALUE_BYTES)));
            connection.call("KV/Txn", both.build(), TxnResponse.parser());
        }
        connection.call(
                "KV/Range", RangeRequest.newBuilder().setKey(put.getKey()).build(), RangeResponse.parser());
    }

    private static PutRequest put(String key, int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
    }
}
