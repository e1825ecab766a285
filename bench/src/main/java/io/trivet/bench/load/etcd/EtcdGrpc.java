package io.trivet.bench.load.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.trivet.bench.load.generator.Connection;
import io.trivet.bench.load.generator.Entry;
import io.trivet.bench.load.generator.ResponseListener;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/**
 * etcd's gRPC interface. It uses jetcd's stubs on gRPC's own Netty transport, because jetcd's client adds a second
 * client stack, and calls back on its own threads.
 */
public class EtcdGrpc implements Connection {

    private final ManagedChannel channel;
    private final boolean linearizable;

    /** The number of the call whose response is awaited. */
    private long current;

    /** @param channel is shared with other clients; its callbacks run on the event loop thread */
    public EtcdGrpc(ManagedChannel channel, boolean linearizable) {
        this.linearizable = linearizable;
        this.channel = channel;
    }

    @Override
    public void get(byte[] key, ResponseListener listener) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(key))
                .setSerializable(!linearizable)
                .build();
        call(KVGrpc.getRangeMethod(), request, listener, EtcdGrpc::found);
    }

    @Override
    public void set(byte[] key, byte[] value, ResponseListener listener) {
        call(KVGrpc.getPutMethod(), put(key, value), listener, EtcdGrpc::written);
    }

    @Override
    public void setAll(List<Entry> records, long revision, ResponseListener listener) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        if (revision != 0) {
            request.addCompare(unchanged(ByteString.copyFrom(records.get(0).key()), revision));
        }
        for (Entry record : records) {
            request.addSuccess(RequestOp.newBuilder().setRequestPut(put(record.key(), record.value())));
        }
        call(KVGrpc.getTxnMethod(), request.build(), listener, EtcdGrpc::compared);
    }

    /** Returns a comparison that holds if a record has this mod revision. A missing record has 0. */
    protected static Compare unchanged(ByteString key, long revision) {
        return Compare.newBuilder()
                .setTarget(Compare.CompareTarget.MOD)
                .setKey(key)
                .setModRevision(revision)
                .build();
    }

    @Override
    public void list(byte[] start, byte[] end, int limit, ResponseListener listener) {
        RangeRequest request =
                range(start, end, limit).setSerializable(!linearizable).build();
        call(KVGrpc.getRangeMethod(), request, listener, EtcdGrpc::listed);
    }

    /** Opens a stream for each renewal, as {@code KeepAliveOnce} in etcd's client does. */
    @Override
    public void renew(long lease, ResponseListener listener) {
        call(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                listener,
                (response, to) -> to.renewed(response.getTTL() > 0 ? response.getID() : 0));
    }

    protected static RangeRequest.Builder range(byte[] start, byte[] end, int limit) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(start))
                .setRangeEnd(ByteString.copyFrom(end))
                .setLimit(limit);
    }

    protected static PutRequest put(byte[] key, byte[] value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFrom(key))
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    /** Reports the result of reading a single key. */
    protected static void found(RangeResponse response, ResponseListener listener) {
        if (response.getKvsCount() == 0) {
            listener.missing();
        } else {
            KeyValue record = response.getKvs(0);
            listener.value(record.getValue().toByteArray(), record.getModRevision());
        }
    }

    private static void listed(RangeResponse response, ResponseListener listener) {
        listener.page(entries(response));
    }

    protected static List<Entry> entries(RangeResponse response) {
        return response.getKvsList().stream()
                .map(record -> new Entry(
                        record.getKey().toByteArray(), record.getValue().toByteArray()))
                .toList();
    }

    private static void written(PutResponse response, ResponseListener listener) {
        listener.written(response.getHeader().getRevision());
    }

    private static void compared(TxnResponse response, ResponseListener listener) {
        if (response.getSucceeded()) {
            listener.written(response.getHeader().getRevision());
        } else {
            listener.conflict();
        }
    }

    /** Makes a call. {@code success} reads its response, and a failure goes to {@link #failed}. */
    protected final <Q, A> void call(
            MethodDescriptor<Q, A> method,
            Q request,
            ResponseListener listener,
            BiConsumer<A, ResponseListener> success) {
        long number = ++current;
        Runnable retry = () -> unlessAbandoned(number, () -> call(method, request, listener, success));
        GrpcCalls.send(
                channel().newCall(method, CallOptions.DEFAULT),
                request,
                response -> unlessAbandoned(number, () -> success.accept(response, listener)),
                status -> unlessAbandoned(number, () -> failed(status, listener, retry)));
    }

    /** Returns the channel for the next call. */
    protected ManagedChannel channel() {
        return channel;
    }

    /** Reports a failed call. A subclass may retry it instead. */
    protected void failed(Status status, ResponseListener listener, Runnable retry) {
        listener.failed(status.getCode().name().toLowerCase(Locale.ROOT));
    }

    private void unlessAbandoned(long number, Runnable step) {
        if (number == current) {
            step.run();
        }
    }

    @Override
    public void abandon() {
        current++;
    }
}
