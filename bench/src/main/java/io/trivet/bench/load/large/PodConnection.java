package io.trivet.bench.load.large;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.trivet.bench.load.generator.Entry;
import io.trivet.bench.load.generator.Ledger;
import io.trivet.bench.load.generator.ResponseListener;
import io.trivet.bench.load.kubernetes.ApiServerConnection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes the calls of Kubernetes' API server. Like etcd's own client, it retries a failed call, and spreads its pages and counts over the members. A
 * call's latency runs from the first attempt.
 */
final class PodConnection extends ApiServerConnection {

    private static final long RETRY_MILLIS = 100;

    private final Context context;
    private int member;

    /**
     * What the clients of a turn share.
     *
     * @param revision at which pages are read; 0 for the newest
     * @param failures counts the failed attempts
     */
    record Context(EventLoop loop, List<ManagedChannel> members, Ledger ledger, long revision, AtomicLong failures) {}

    PodConnection(Context context, int client) {
        super(context.members().get(0), LargeStore.PAGE);
        this.context = context;
        this.member = client;
    }

    @Override
    protected ManagedChannel channel() {
        return context.members().get(member % context.members().size());
    }

    @Override
    protected void failed(Status status, ResponseListener listener, Runnable retry) {
        context.failures().incrementAndGet();
        context.loop().schedule(retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Creates some objects if the revision is 0, or else updates one. */
    @Override
    public void setAll(List<Entry> records, long revision, ResponseListener listener) {
        write(records.stream().map(record -> put(record.key(), record.value())).toList(), revision, listener);
    }

    /** No other client writes the key, so an attempt that seemed to fail must have written it. */
    @Override
    protected void refused(PutRequest put, TxnResponse response, ResponseListener listener) {
        RangeRequest read = RangeRequest.newBuilder().setKey(put.getKey()).build();
        call(KVGrpc.getRangeMethod(), read, listener, (current, to) -> {
            if (current.getKvsCount() == 1 && current.getKvs(0).getValue().equals(put.getValue())) {
                to.written(current.getKvs(0).getModRevision());
            } else {
                context.ledger().violation("a write of " + put.getKey().toStringUtf8() + " was refused");
                to.failed("refused");
            }
        });
    }

    /** Reads the first page of all objects from {@code start} on. The response also counts them. */
    @Override
    public void list(byte[] start, byte[] end, int limit, ResponseListener listener) {
        RangeRequest request = range(start, Pods.END.toByteArray(), limit)
                .setRevision(context.revision())
                .build();
        int first = Integer.parseInt(request.getKey().toStringUtf8().substring(Pods.PREFIX.length()));
        int rest = context.ledger().keyspace().keys() - first;
        member++;
        call(KVGrpc.getRangeMethod(), request, listener, (response, to) -> {
            if (response.getCount() != rest || response.getKvsCount() != limit) {
                context.ledger().violation("a page's count is wrong");
            }
            to.page(entries(response));
        });
    }

    @Override
    public void count(ResponseListener listener) {
        member++;
        call(KVGrpc.getRangeMethod(), Pods.COUNT, listener, (response, to) -> to.counted(response.getCount()));
    }
}
